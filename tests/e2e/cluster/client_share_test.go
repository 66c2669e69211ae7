package cluster_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
)

const shareLock = 5 * clock.Second

// queue is a cluster whose topic t has one partition with the records of some clients.
type queue struct {
	*clientCluster
	consumers int
}

// queueHost is the node of the share consumers. Its own program does nothing.
const queueHost = engine.NodeID(101)

func newQueue(t *testing.T, clients ...string) *queue {
	s := newClientClusterWith(t, 1, func(cfg *kafka.Config) {
		for key, value := range map[string]string{
			configs.ShareFromEarliest: "true", "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
			"share.coordinator.state.topic.num.partitions": "1", "group.share.min.record.lock.duration.ms": "1000",
			"group.share.record.lock.duration.ms": fmt.Sprint(shareLock.Ms()), "group.share.min.heartbeat.interval.ms": "500", "group.share.heartbeat.interval.ms": "500",
		} {
			cfg.Settings[key] = value
		}
	}, append([]string{"lister start.ms=100000000", "setup"}, clients...)...)
	s.w.Run(8 * clock.Second)
	return &queue{clientCluster: s}
}

func TestAShareConsumerReadsCompressedBatches(t *testing.T) {
	newQueue(t, sixRecords+" codec=zstd").reader(nil).pollAll()
}

// sixRecords writes one batch.
const sixRecords = "producer start.ms=4000 records=6 rate=1000 linger.ms=1000"

type queueReader struct {
	*client.ShareConsumer
	q       *queue
	results []client.ShareResult
}

func (q *queue) reader(change func(*client.ShareConfig)) *queueReader {
	r, cfg := &queueReader{q: q}, client.DefaultShareConfig("g", q.run.Bootstrap...)
	q.consumers++
	cfg.Stream, cfg.Topics, cfg.Explicit = fmt.Sprint("share", q.consumers), []string{"t"}, true
	cfg.OnAcknowledged = func(result client.ShareResult) { r.results = append(r.results, result) }
	cfg.OnError = func(err error, _ bool) { q.t.Errorf("consumer %s: %v", cfg.Stream, err) }
	if change != nil {
		change(&cfg)
	}
	var err error
	if r.ShareConsumer, err = client.NewShareConsumer(q.w.Host(queueHost), cfg); err != nil {
		q.t.Fatal(err)
	}
	return r
}

// poll requires these deliveries, each as offset/count.
func (r *queueReader) poll(timeout clock.Duration, want ...string) (records []*client.ShareRecord) {
	r.q.t.Helper()
	done := false
	if err := r.Poll(timeout, func(got []*client.ShareRecord) { records, done = got, true }); err != nil {
		r.q.t.Fatal(err)
	}
	r.q.w.Until("the poll ends", timeout+clock.Second, func() bool { return done })
	var got []string
	for _, x := range records {
		got = append(got, fmt.Sprint(x.Offset, "/", x.DeliveryCount))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		r.q.t.Fatalf("deliveries (-want +got):\n%s", diff)
	}
	return records
}

func (r *queueReader) pollAll() []*client.ShareRecord {
	r.q.t.Helper()
	return r.poll(20*clock.Second, "0/1", "1/1", "2/1", "3/1", "4/1", "5/1")
}

func (r *queueReader) acknowledge(how client.Acknowledgement, records ...*client.ShareRecord) {
	r.q.t.Helper()
	for _, x := range records {
		if err := r.Acknowledge(x, how); err != nil {
			r.q.t.Fatal(err)
		}
	}
}

// commit requires one result with this error.
func (r *queueReader) commit(want error) {
	r.q.t.Helper()
	var results []client.ShareResult
	done := false
	r.Commit(func(got []client.ShareResult) { results, done = got, true })
	r.q.w.Until("the commit ends", 2*clock.Minute, func() bool { return done })
	if len(results) != 1 || !errors.Is(results[0].Err, want) {
		r.q.t.Fatalf("results %v, want one with the error %v", results, want)
	}
}

func (r *queueReader) close() {
	closed := false
	r.Close(func() { closed = true })
	r.q.w.Until("the consumer has closed", 2*clock.Second, func() bool { return closed })
}

func TestShareConsumerAcknowledgesEachRecord(t *testing.T) {
	r := newQueue(t, sixRecords).reader(nil)
	records := r.pollAll()
	r.acknowledge(client.Accept, records[0], records[1], records[5])
	r.acknowledge(client.Reject, records[2])
	r.acknowledge(client.Release, records[3])
	if err := r.Poll(clock.Second, nil); !errors.Is(err, client.ErrUnacknowledged) {
		t.Fatalf("a poll before all acknowledgements: %v", err)
	}
	r.commit(nil)
	if err := r.Acknowledge(records[0], client.Release); !errors.Is(err, client.ErrNotPolled) {
		t.Fatalf("an acknowledgement after the commit: %v", err)
	}
	r.acknowledge(client.Accept, records[4])
	r.acknowledge(client.Accept, r.poll(clock.Second, "3/2")...)
	r.poll(2 * shareLock)
	if n := len(r.results); n != 3 || r.results[n-1].Err != nil {
		t.Errorf("results %v, want three without an error", r.results)
	}
}

func TestShareConsumerAcceptsImplicitlyExceptWhenItCloses(t *testing.T) {
	q := newQueue(t, sixRecords)
	implicit := func(c *client.ShareConfig) { c.Explicit, c.RecordLimit, c.MaxPollRecords = false, true, 4 }
	r := q.reader(implicit)
	records := r.poll(20*clock.Second, "0/1", "1/1", "2/1", "3/1")
	if err := r.Acknowledge(records[0], client.Accept); !errors.Is(err, client.ErrImplicit) {
		t.Fatalf("an acknowledgement in implicit mode: %v", err)
	}
	r.poll(clock.Second, "4/1", "5/1")
	r.close()
	q.reader(implicit).poll(shareLock/2, "4/2", "5/2")
}

func TestShareConsumerCompletesABatchWithoutTheRecordLimit(t *testing.T) {
	newQueue(t, sixRecords).reader(func(c *client.ShareConfig) { c.MaxPollRecords = 4 }).pollAll()
}

func TestShareConsumerRenewsALock(t *testing.T) {
	q := newQueue(t, sixRecords)
	r := q.reader(nil)
	records := r.pollAll()
	r.acknowledge(client.Accept, records[1:]...)
	for range 3 {
		q.w.Run(shareLock / 2)
		r.acknowledge(client.Renew, records[0])
		r.poll(clock.Second, "0/1")
	}
	r.acknowledge(client.Accept, records[0])
	r.commit(nil)
}

func TestShareConsumerCannotAcknowledgeAfterItsLock(t *testing.T) {
	q := newQueue(t, sixRecords)
	r := q.reader(nil)
	r.acknowledge(client.Accept, r.pollAll()...)
	q.w.Run(shareLock + clock.Second)
	r.commit(kerr.InvalidRecordState)
	r.poll(clock.Second, "0/2", "1/2", "2/2", "3/2", "4/2", "5/2")
}

func TestShareConsumerLosesItsLocksWithTheLeader(t *testing.T) {
	q := newQueue(t, sixRecords)
	r := q.reader(nil)
	r.acknowledge(client.Accept, r.pollAll()...)
	for id := range engine.NodeID(3) {
		q.w.Restart(id + 1)
		q.w.Run(10 * clock.Second)
	}
	r.commit(kerr.NotLeaderForPartition)
	r.pollAll() // acquisitions are not stored, so the counts repeat
}

func TestShareConsumerAcknowledgesMarkersAsGaps(t *testing.T) {
	q := newQueue(t, "transactor txn.id=1 start.ms=4000 until.ms=6000 records=1 every.ms=300")
	r, seen := q.reader(func(c *client.ShareConfig) { c.Explicit = false }), []int64{}
	var poll func([]*client.ShareRecord)
	poll = func(records []*client.ShareRecord) {
		for _, x := range records {
			seen = append(seen, x.Offset)
		}
		_ = r.Poll(clock.Second, poll)
	}
	poll(nil)
	q.w.Run(shareLock - clock.Second)
	admin, err := client.NewAdmin(q.w.Host(queueHost), client.DefaultAdminConfig(q.run.Bootstrap...))
	if err != nil {
		t.Fatal(err)
	}
	lag := int64(-1)
	admin.ShareGroupOffsets("g", func(r client.AdminReply) {
		lag = r.Resp.(*kmsg.DescribeShareGroupOffsetsResponse).Groups[0].Topics[0].Partitions[0].Lag
	})
	q.w.Run(clock.Second / 2)
	if n := len(seen); n < 2 || !slices.IsSorted(seen) || seen[n-1] < int64(n) || lag != 0 {
		t.Fatalf("offsets %v, and the lag %d; want records without markers, and no lag", seen, lag)
	}
}

func TestShareConsumerLeavesWhileItDoesNotPoll(t *testing.T) {
	q := newQueue(t, sixRecords)
	r := q.reader(func(c *client.ShareConfig) { c.MaxPollInterval = clock.Second })
	r.acknowledge(client.Accept, r.pollAll()...)
	q.w.Run(2 * clock.Second)
	if _, epoch := r.Member(); epoch != 0 || len(r.Assignment()) > 0 {
		t.Fatalf("epoch %d with %v after max.poll.interval.ms", epoch, r.Assignment())
	}
	r.poll(2 * shareLock) // it still has its locks
	if _, epoch := r.Member(); epoch == 0 || len(r.Assignment()) != 1 {
		t.Fatalf("epoch %d with %v after the next poll", epoch, r.Assignment())
	}
}
