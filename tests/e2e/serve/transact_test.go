package serve_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

// transact writes records in a transaction, to the partitions in turn, and ends it.
func transact(t *testing.T, cl *kgo.Client, end kgo.TransactionEndTry, values ...string) {
	t.Helper()
	begin(t, cl, values...)
	if err := cl.EndTransaction(t.Context(), end); err != nil {
		t.Fatal(err)
	}
}

func begin(t *testing.T, cl *kgo.Client, values ...string) {
	t.Helper()
	if err := cl.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	for i, v := range values {
		if err := cl.ProduceSync(t.Context(), &kgo.Record{Partition: int32(i % 2), Value: []byte(v)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}

// reader reads a topic of two partitions from its start.
type reader struct {
	t    *testing.T
	cl   *kgo.Client
	seen []string // sorted
}

// awaitValues waits until the reader has read exactly these records from both partitions.
func (r *reader) awaitValues(values ...string) {
	r.t.Helper()
	slices.Sort(values)
	ctx, cancel := context.WithTimeout(r.t.Context(), 2*time.Minute)
	defer cancel()
	for len(r.seen) < len(values) {
		fetches := r.cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			r.t.Fatalf("read %q, want %q: %v", r.seen, values, err)
		}
		fetches.EachRecord(func(rec *kgo.Record) {
			r.seen = append(r.seen, string(rec.Value))
		})
	}
	slices.Sort(r.seen)
	if !slices.Equal(r.seen, values) {
		r.t.Fatalf("read %q, want %q", r.seen, values)
	}
}

// A read_committed consumer gets the records of committed transactions, none of an aborted one, and
// none after an open one until that has ended. This also holds if all brokers crash in between. A
// producer with the same transactional id ends the open transaction of the first one, which then
// gets an error.
func TestFranzCommitsAndAborts(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Brokers: 3, Data: t.TempDir(), Settings: servetest.FastFailureDetection}
	c := start(t, cfg)
	create(t, client(t, c), "t", 2, 3)
	producer := func(id string) *kgo.Client {
		return client(t, c, kgo.TransactionalID(id), kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	}
	readFrom := func(c *serve.Cluster, level kgo.IsolationLevel) *reader {
		return &reader{t: t, cl: client(t, c, kgo.ConsumeTopics("t"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(level), kgo.FetchMaxWait(100*time.Millisecond))}
	}
	committed, all := readFrom(c, kgo.ReadCommitted()), readFrom(c, kgo.ReadUncommitted())

	a, b := producer("a"), producer("b")
	transact(t, a, kgo.TryCommit, "a1", "a2")
	transact(t, b, kgo.TryAbort, "b1", "b2")
	transact(t, a, kgo.TryCommit, "a3", "a4")
	committed.awaitValues("a1", "a2", "a3", "a4")
	all.awaitValues("a1", "a2", "a3", "a4", "b1", "b2")

	begin(t, b, "b3") // only in partition 0
	transact(t, a, kgo.TryCommit, "a5", "a6")
	committed.awaitValues("a1", "a2", "a3", "a4", "a6")
	all.awaitValues("a1", "a2", "a3", "a4", "a5", "a6", "b1", "b2", "b3")
	if err := b.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
		t.Fatal(err)
	}
	committed.awaitValues("a1", "a2", "a3", "a4", "a5", "a6", "b3")

	begin(t, b, "b4", "b5")
	heir := producer("b")
	transact(t, heir, kgo.TryCommit, "b6", "b7")
	err := b.ProduceSync(t.Context(), &kgo.Record{Value: []byte("b8")}).FirstErr()
	if !errors.Is(err, kerr.InvalidProducerEpoch) && !errors.Is(err, kerr.ProducerFenced) {
		t.Errorf("the first producer of a transactional id goes on with %v", err)
	}
	want := []string{"a1", "a2", "a3", "a4", "a5", "a6", "b3", "b6", "b7"}
	committed.awaitValues(want...)

	c.KillAll()
	c = start(t, cfg)
	transact(t, producer("b"), kgo.TryCommit, "b9")
	readFrom(c, kgo.ReadCommitted()).awaitValues(append(want, "b9")...)
	readFrom(c, kgo.ReadUncommitted()).awaitValues(append(want, "b1", "b2", "b4", "b5", "b9")...)
	stop(t, c)
}
