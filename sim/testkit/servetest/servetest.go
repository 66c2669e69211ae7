// Package servetest (internal) has the steps that tests of real brokers share, in host/serve and in the suites.
//
// Not here: the start of a cluster (serve.StartTest).
package servetest

import (
	"context"
	"errors"
	"flag"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.uber.org/goleak"

	"trial/engine/kafka"
)

// Cluster is the part of serve.Cluster that these steps use.
type Cluster interface {
	Addrs() []string
	IDs() []int32
	Do(id int32, f func(*kafka.Broker)) error
	StartNode(id int32) error
	Stop(ctx context.Context) error
}

// Main runs more tests in parallel than there are processors, because each test has its own
// cluster and waits most of the time. A goroutine that is left fails the tests.
func Main(m *testing.M) {
	flag.Parse()
	if n := flag.Lookup("test.parallel"); n.Value.String() == n.DefValue {
		_ = flag.Set("test.parallel", "8")
	}
	goleak.VerifyTestMain(m)
}

// FastFailureDetection has settings with which the cluster recovers quickly from the crash of a broker or of the
// active controller. Groups do not wait for more members. On a loaded machine all brokers may be
// fenced temporarily, so transactions wait until their markers are written.
var FastFailureDetection = map[string]string{"broker.session.timeout.ms": "1500", "broker.heartbeat.interval.ms": "300",
	"controller.quorum.fetch.timeout.ms": "1000", "controller.quorum.election.timeout.ms": "500", "group.initial.rebalance.delay.ms": "0",
	"group.consumer.min.heartbeat.interval.ms": "200", "group.consumer.heartbeat.interval.ms": "200",
	"offsets.topic.num.partitions": "5", "transaction.state.log.num.partitions": "5",
	"trial.transaction.markers.awaited": "true"}

// Restart starts a broker again. It retries, because a client connection may have used the broker's
// port in the meantime.
func Restart(t testing.TB, c Cluster, id int32) {
	t.Helper()
	err := c.StartNode(id)
	for end := time.Now().Add(30 * time.Second); errors.Is(err, syscall.EADDRINUSE) && time.Now().Before(end); err = c.StartNode(id) {
		time.Sleep(10 * time.Millisecond)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Stop shuts a cluster down cleanly.
func Stop(t testing.TB, c Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	if err := c.Stop(ctx); err != nil {
		t.Fatal(err)
	}
}

// Client returns a client that is closed at the end of the test.
func Client(t testing.TB, c Cluster, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	return Connect(t, c.Addrs(), opts...)
}

// Connect is Client for any brokers.
func Connect(t testing.TB, addrs []string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(addrs...), kgo.MetadataMinAge(100 * time.Millisecond), kgo.DisableClientMetrics(),
	}, opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// Create creates a topic.
func Create(t testing.TB, cl *kgo.Client, topic string, partitions int32, replicas int16) {
	t.Helper()
	resp, err := kadm.NewClient(cl).CreateTopic(t.Context(), partitions, replicas, nil, topic)
	if err == nil {
		err = resp.Err
	}
	if err != nil {
		t.Fatal(err)
	}
}

// InSync reports whether all replicas are in sync.
func InSync(t *testing.T, c Cluster) bool {
	lacking := 0
	for _, id := range c.IDs() {
		if err := c.Do(id, func(b *kafka.Broker) { lacking += b.Metrics().UnderReplicatedPartitions }); err != nil {
			t.Errorf("broker %d: %v", id, err)
		}
	}
	return lacking == 0
}

// Must returns the result of a call, and panics if the call has failed.
func Must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
