package interop

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

const (
	handed  = "handed"   // the topic of a handover, of one partition
	readers = "my-group" // its hash code is negative, which matters for the partition of its coordinator
)

// A data directory passes from Trial to Kafka and back. Each cluster must find the committed
// offsets of a group and an open transaction that the other one has left. Records after the
// open transaction stay hidden from read_committed consumers until its producer restarts,
// which aborts the transaction. TestOursServesKafkasDirectory has a directory that Kafka made.
func TestGroupsAndTransactionsChangeHands(t *testing.T) {
	settings := maps.Clone(busy)
	settings["offsets.topic.num.partitions"], settings["transaction.state.log.num.partitions"] = "3", "3"
	cfg := serve.Config{Brokers: 1, Data: t.TempDir(), Settings: settings}
	c := ours(t, cfg)
	if r, err := kadm.NewClient(client(t, c.Addrs())).CreateTopic(t.Context(), 1, 1, nil, handed); err != nil && !errors.Is(r.Err, kerr.TopicAlreadyExists) {
		t.Fatal(err) // the topic exists already if the client has sent the request twice
	}
	h := &handover{t: t}
	h.leave(c.Addrs(), "ours")
	c.KillAll() // in a clean shutdown the client would abort the transaction

	k := newKafka(t, c.ClusterID(), patient(busy), c.Dirs(1)...)
	k.start()
	h.find(k.addrs)
	h.leave(k.addrs, "kafka")
	k.kill()

	c = ours(t, cfg)
	h.find(c.Addrs())
	stop(t, c)
}

// patient returns settings with a session timeout that is long enough for a busy machine.
// Kafka's coordinator leaves out the marker of a partition that has no leader at the moment
// (TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue). If the only broker is fenced
// for a moment, the transaction therefore stays open in the partition.
func patient(settings map[string]string) map[string]string {
	settings = maps.Clone(settings)
	settings["broker.session.timeout.ms"] = "6000"
	return settings
}

// handover is the expected state that the previous cluster has left.
type handover struct {
	t         *testing.T
	committed []string // records of committed transactions
	hidden    []string // records of committed transactions after an open one
	at        int64    // committed offset of the group
	note      string   // its metadata
}

func (h *handover) produce(cl *kgo.Client, value string) {
	h.t.Helper()
	if err := cl.ProduceSync(h.t.Context(), kgo.StringRecord(value)).FirstErr(); err != nil {
		h.t.Fatal(err)
	}
}

func (h *handover) end(cl *kgo.Client, how kgo.TransactionEndTry) {
	h.t.Helper()
	if err := cl.EndTransaction(h.t.Context(), how); err != nil {
		h.t.Fatal(err)
	}
}

func (h *handover) begin(cl *kgo.Client, value string) {
	h.t.Helper()
	if err := cl.BeginTransaction(); err != nil {
		h.t.Fatal(err)
	}
	h.produce(cl, value)
}

// leave commits a transaction, aborts one, and leaves one open. After the open one it
// commits another transaction. It also commits an offset.
func (h *handover) leave(addrs []string, who string) {
	h.t.Helper()
	one := client(h.t, addrs, kgo.TransactionalID("one"), kgo.DefaultProduceTopic(handed))
	two := client(h.t, addrs, kgo.TransactionalID("two"), kgo.DefaultProduceTopic(handed))
	h.begin(one, who+" commits")
	h.end(one, kgo.TryCommit)
	h.begin(one, who+" aborts")
	h.end(one, kgo.TryAbort)
	h.begin(two, who+" leaves this open")
	h.begin(one, who+" commits behind it")
	h.end(one, kgo.TryCommit)
	adm := kadm.NewClient(client(h.t, addrs))
	h.completed(adm, "one")
	h.committed = append(h.committed, who+" commits")
	h.hidden = append(h.hidden, who+" commits behind it")

	h.at, h.note = h.at+3, who
	offsets := kadm.Offsets{}
	offsets.Add(kadm.Offset{Topic: handed, At: h.at, LeaderEpoch: -1, Metadata: who})
	if err := adm.CommitAllOffsets(h.t.Context(), readers, offsets); err != nil {
		h.t.Fatal(err)
	}
}

// completed waits until the markers of a transaction are written. The response to EndTxn
// arrives before that.
func (h *handover) completed(adm *kadm.Client, id string) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), loadLimit)
	defer cancel()
	for {
		txns, err := adm.DescribeTransactions(ctx, id)
		if err == nil && txns[id].State == "CompleteCommit" {
			return
		}
		select {
		case <-ctx.Done():
			h.t.Fatalf("transaction %s is not complete: %+v: %v", id, txns[id], err)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// find checks the state that the previous cluster has left, and ends the open transaction.
func (h *handover) find(addrs []string) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), loadLimit)
	defer cancel()
	offsets, err := kadm.NewClient(client(h.t, addrs)).FetchOffsets(ctx, readers)
	if o, _ := offsets.Lookup(handed, 0); err != nil || o.At != h.at || o.Metadata != h.note {
		h.t.Errorf("the group has committed %d %q, want %d %q: %v", o.At, o.Metadata, h.at, h.note, err)
	}
	h.reads(ctx, addrs, h.committed)
	two := client(h.t, addrs, kgo.TransactionalID("two"), kgo.DefaultProduceTopic(handed))
	h.begin(two, "the end of "+h.note)
	h.end(two, kgo.TryCommit)
	h.committed = append(append(h.committed, h.hidden...), "the end of "+h.note)
	h.hidden = nil
	h.reads(ctx, addrs, h.committed)
}

// reads compares the records that a read_committed consumer receives with want. It reads
// until no more records arrive.
func (h *handover) reads(ctx context.Context, addrs []string, want []string) {
	h.t.Helper()
	cl := client(h.t, addrs, kgo.ConsumeTopics(handed), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(100*time.Millisecond))
	defer cl.Close()
	var got []string
	for quiet := false; !quiet || len(got) < len(want); {
		few, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		fetches := cl.PollFetches(few)
		cancel()
		if ctx.Err() != nil {
			break
		}
		fetches.EachRecord(func(r *kgo.Record) { got = append(got, string(r.Value)) })
		quiet = fetches.NumRecords() == 0
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		h.t.Errorf("committed records are\n%q\nwant\n%q\n%s", got, want, offsetsAndProducers(h.t, addrs))
	}
}

// offsetsAndProducers describes the state that can delay read_committed consumers: the
// offsets of the partition, its producers, and all transactions.
func offsetsAndProducers(t *testing.T, addrs []string) string {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	adm := kadm.NewClient(client(t, addrs))
	stable, err1 := adm.ListCommittedOffsets(ctx, handed)
	end, err2 := adm.ListEndOffsets(ctx, handed)
	producers, err3 := adm.DescribeProducers(ctx, kadm.TopicsSet{handed: {0: {}}})
	txns, err4 := adm.DescribeTransactions(ctx)
	return fmt.Sprintf("last stable offset %+v\nhigh watermark %+v\nproducers %+v\ntransactions %+v\n%v", stable[handed], end[handed], producers, txns, errors.Join(err1, err2, err3, err4))
}
