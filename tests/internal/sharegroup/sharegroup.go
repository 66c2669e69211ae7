// Package sharegroup has the steps of tests with share groups on real brokers, Trial's or Kafka's.
//
// Not here: the start of Apache Kafka (tests/platforms/kafka/interop).
package sharegroup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

// Topic has the records that the groups share.
const Topic = "jobs"

const (
	lettersTopic = "dlq.jobs"
	readers      = "readers" // the group of Handover
	stepLimit    = 3 * time.Minute
)

// Await waits for a condition. It ends a test that has failed meanwhile.
func Await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(50 * time.Millisecond) {
		if t.Failed() || time.Since(began) > stepLimit {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

// Configure sets configs, as pairs of name and value. The group starts at the earliest offset.
func Configure(t *testing.T, cl *kgo.Client, group string, pairs ...string) {
	t.Helper()
	r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group}
	for pair := range slices.Chunk(append(pairs, "share.auto.offset.reset", "earliest"), 2) {
		r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: pair[0], Value: &pair[1]})
	}
	req := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{r}}
	if resp, err := req.RequestWith(t.Context(), cl); err != nil || resp.Resources[0].ErrorCode != 0 {
		t.Fatalf("configs of %s: %+v, %v", group, resp, err)
	}
}

// Lag returns the lag of a group in all partitions, or -1 if it is not known.
func Lag(t *testing.T, cl *kgo.Client, group string) (lag int64) {
	req := kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group}}}
	resp, err := req.RequestWith(t.Context(), cl)
	if err != nil || len(resp.Groups) != 1 || len(resp.Groups[0].Topics) != 1 {
		return -1
	}
	for _, p := range resp.Groups[0].Topics[0].Partitions {
		if lag += p.Lag; p.Lag < 0 {
			return -1
		}
	}
	return lag
}

func pollAll(t *testing.T, cl *kgo.Client, n int, f func(*kgo.Record)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), stepLimit)
	defer cancel()
	for n > 0 {
		for _, r := range cl.PollFetches(ctx).Records() {
			f(r)
			n--
		}
		if ctx.Err() != nil {
			t.Fatalf("%d records are missing", n)
		}
	}
}

// shift is the work of one share consumer until kill ends the cluster. It expects records with their delivery counts,
// accepts one, rejects one, and keeps the others. The first shift also releases one.
func shift(t *testing.T, addrs []string, want, accept, reject string, kill func()) {
	t.Helper()
	ctx, crash := context.WithCancel(t.Context()) // the consumer must not reach the next cluster
	defer crash()
	cl := servetest.Connect(t, addrs, kgo.WithContext(ctx), kgo.ShareGroup(readers), kgo.ConsumeTopics(Topic), kgo.FetchMaxWait(100*time.Millisecond))
	var got []string
	pollAll(t, cl, len(strings.Fields(want)), func(r *kgo.Record) {
		word := fmt.Sprintf("%s%d", r.Value, r.DeliveryCount())
		got = append(got, word)
		if status, ok := map[string]kgo.AckStatus{accept: kgo.AckAccept, reject: kgo.AckReject, "b1": kgo.AckRelease}[word]; ok {
			r.Ack(status)
		}
	})
	if err := cl.FlushAcks(t.Context()); err != nil || strings.Join(got, " ") != want {
		t.Fatalf("received %v, want %s: %v", got, want, err)
	}
	Await(t, "the lag", func() bool { return Lag(t, cl, readers) == int64(len(got)-2) })
	kill()
}

// Handover runs three shifts on one directory, and kills the cluster after each. second starts the second cluster.
func Handover(t *testing.T, second func(first *serve.Cluster, cfg serve.Config) (addrs []string, kill func())) {
	settings := map[string]string{
		"log.retention.check.interval.ms": "200", "log.cleaner.backoff.ms": "100", "broker.session.timeout.ms": "6000", "broker.heartbeat.interval.ms": "400",
		"offsets.topic.num.partitions": "3", "share.coordinator.state.topic.num.partitions": "7", "share.coordinator.snapshot.update.records.per.snapshot": "2",
		"group.share.heartbeat.interval.ms": "200", "group.share.min.heartbeat.interval.ms": "200", "group.share.assignment.interval.ms": "0",
	}
	cfg := serve.Config{Brokers: 1, Data: t.TempDir(), Settings: settings}
	c := serve.StartTest(t, cfg)
	cl := servetest.Client(t, c, kgo.DefaultProduceTopic(Topic), kgo.UnknownTopicRetries(-1))
	if _, err := kadm.NewClient(cl).CreateTopics(t.Context(), 1, 1, map[string]*string{"errors.deadletterqueue.group.enable": new("true")}, Topic, lettersTopic); err != nil {
		t.Fatal(err)
	}
	Configure(t, cl, readers, "errors.deadletterqueue.topic.name", lettersTopic, "errors.deadletterqueue.copy.record.enable", "true")
	for _, v := range "abcdefg" {
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord(string(v))).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	shift(t, c.Addrs(), "a1 b1 c1 d1 e1 f1 g1", "a1", "d1", c.KillAll)
	addrs, kill := second(c, cfg)
	shift(t, addrs, "b2 c1 e1 f1 g1", "c1", "f1", kill)
	c = serve.StartTest(t, cfg)
	shift(t, c.Addrs(), "b2 e1 g1", "b2", "g1", func() {})

	offsets := []int{3, 5, 6}
	pollAll(t, servetest.Client(t, c, kgo.ConsumeTopics(lettersTopic)), len(offsets), func(r *kgo.Record) {
		want := fmt.Sprintf("%c [{__dlq.errors.topic jobs} {__dlq.errors.partition 0} {__dlq.errors.offset %d} {__dlq.errors.group %s} "+
			"{__dlq.errors.delivery.count 1} {__dlq.errors.message Offset rejected by client.}]", 'a'+offsets[r.Offset%3], offsets[r.Offset%3], readers)
		if got := fmt.Sprintf("%s %s", r.Value, r.Headers); got != want {
			t.Errorf("dead letter %s, want %s", got, want)
		}
	})
}
