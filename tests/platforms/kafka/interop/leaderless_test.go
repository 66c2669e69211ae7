package interop

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
)

// The transaction coordinators of Kafka and of Trial skip the marker of a partition that has no
// leader. An aborted record is then delivered to read_committed consumers, together with the next
// transaction of the producer. The setting trial.transaction.markers.awaited prevents this.
func TestMarkersOfAPartitionWithoutLeader(t *testing.T) {
	settings := map[string]string{"broker.session.timeout.ms": "3000", "broker.heartbeat.interval.ms": "400"}
	k := newKafka(t, clusterID, settings, t.TempDir(), t.TempDir(), t.TempDir())
	k.format()
	k.start()
	last, ended := k.running[2], make(chan int, 1)
	theirs := abortWithoutLeader(t, k.addrs, func() { _ = last.Process.Kill() }, func() { k.run(2, ended) })
	k.kill()
	for awaited, want := range map[string][]string{"false": theirs, "true": {"committed"}} {
		settings[markersAwaited] = awaited
		c := ours(t, serve.Config{Brokers: 3, Data: t.TempDir(), Settings: settings})
		got := abortWithoutLeader(t, c.Addrs(), func() {
			if err := c.Kill(3); err != nil {
				t.Error(err)
			}
		}, func() {
			if err := c.StartNode(3); err != nil {
				t.Error(err)
			}
		})
		if !slices.Equal(got, want) {
			t.Errorf("markers awaited %s: read_committed consumers get %q, want %q; of Kafka %q", awaited, got, want, theirs)
		}
		c.KillAll()
	}
	if want := []string{"aborted", "committed"}; !slices.Equal(theirs, want) {
		t.Errorf("read_committed consumers of Kafka get %q, want %q", theirs, want)
	}
}

// abortWithoutLeader aborts a transaction with a record in a partition that only broker 3 has, while
// that broker is down, and commits another one when it is back. It returns the records that a
// read_committed consumer receives.
func abortWithoutLeader(t *testing.T, addrs []string, kill, start func()) (got []string) {
	t.Helper()
	const topic = "solo"
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cl := client(t, addrs[:2], kgo.TransactionalID("x"), kgo.DefaultProduceTopic(topic))
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = 30_000
	req.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{3}}}}}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) { // broker 3 may not be registered yet
		resp, err := req.RequestWith(t.Context(), cl)
		must(err)
		if err = kerr.ErrorForCode(resp.Topics[0].ErrorCode); err == nil || time.Now().After(deadline) {
			must(err)
			break
		}
	}
	must(cl.BeginTransaction())
	must(cl.ProduceSync(t.Context(), kgo.StringRecord("aborted")).FirstErr())
	kill()
	adm := kadm.NewClient(client(t, addrs[:2]))
	leads := func(want int32) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
			m, err := adm.Metadata(t.Context(), topic)
			if p := m.Topics[topic].Partitions[0]; err == nil && len(m.Topics[topic].Partitions) > 0 && p.Leader == want {
				return
			} else if time.Now().After(deadline) {
				t.Fatalf("the leader is %d, want %d: %v", p.Leader, want, err)
			}
		}
	}
	leads(-1)
	must(cl.EndTransaction(t.Context(), kgo.TryAbort))
	time.Sleep(time.Second) // the coordinator needs this time to skip the marker
	start()
	leads(3)
	must(cl.BeginTransaction())
	must(cl.ProduceSync(t.Context(), kgo.StringRecord("committed")).FirstErr())
	must(cl.EndTransaction(t.Context(), kgo.TryCommit))
	reader := client(t, addrs, kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for !strings.Contains(strings.Join(got, " "), "committed") {
		fs := reader.PollFetches(t.Context())
		must(fs.Err0())
		fs.EachRecord(func(r *kgo.Record) { got = append(got, string(r.Value)) })
	}
	return got
}
