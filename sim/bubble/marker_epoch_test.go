package bubble_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/bubble"
	"trial/sim/cluster/run"
)

// A franz-go consumer reports lost records although none are lost, as docs/reference/go.md describes. Its
// position has the offset after the last batch, but the leader epoch of the last record that it
// returned. Here the batches in between, an aborted record and its marker, have a later leader epoch.
// The Java client takes the epoch of the last batch (CompletedFetch.nextFetchedRecord). If this test
// fails with a new version of franz-go, remove it and the paragraph in docs/reference/go.md.
func TestFranzReportsLossAfterSkippedBatches(t *testing.T) {
	p := quick(t, 1)
	p.Topics[0].Partitions, p.Topics[0].Replicas, p.Txn = 1, 3, 2
	p.Set("auto.leader.rebalance.enable", "false") // it would change the leader, too
	res := bubble.Run(t, bubble.Config{Plan: p}, func(t *testing.T, c *bubble.Cluster) {
		writer := newClient(t, c, kgo.DefaultProduceTopic("t"), kgo.TransactionalID("writer"))
		defer writer.Close()
		reader := newClient(t, c, kgo.ConsumeTopics("t"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
			kgo.MetadataMinAge(100*time.Millisecond)) // it soon follows a new leader
		defer reader.Close()

		writeInTxn(t, c, writer, "a", kgo.TryCommit) // offsets 0 and 1, leader epoch 0
		if got, losses := pollFor(t, c, reader, 3*time.Second); !slices.Equal(got, []string{"a"}) || len(losses) != 0 {
			t.Fatalf("read %q, %v", got, losses)
		}
		changeLeader(t, c)
		writeInTxn(t, c, writer, "b", kgo.TryAbort) // offsets 2 and 3, a later leader epoch
		if got, losses := pollFor(t, c, reader, 3*time.Second); len(got)+len(losses) != 0 {
			t.Fatalf("read %q, %v", got, losses)
		}
		changeLeader(t, c)
		writeInTxn(t, c, writer, "c", kgo.TryCommit)
		got, losses := pollFor(t, c, reader, 10*time.Second)
		if !slices.Equal(got, []string{"c"}) {
			t.Errorf("read %q, want c", got)
		}
		if len(losses) != 1 || losses[0].ConsumedTo != 4 || losses[0].ResetTo != 2 {
			t.Errorf("franz-go reported %v, want a loss from offset 2 to 4", losses)
		}
	})
	if res.Verdict != run.Pass {
		t.Error(res.Sentence())
	}
}

func writeInTxn(t *testing.T, c *bubble.Cluster, cl *kgo.Client, value string, end kgo.TransactionEndTry) {
	t.Helper()
	err := cl.BeginTransaction()
	if err == nil {
		err = cl.ProduceSync(c.Context(), kgo.StringRecord(value)).FirstErr()
	}
	if err == nil {
		err = cl.EndTransaction(c.Context(), end)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// pollFor reads for a period of virtual time. It returns the records and the reported losses.
func pollFor(t *testing.T, c *bubble.Cluster, cl *kgo.Client, period time.Duration) (values []string, losses []*kgo.ErrDataLoss) {
	t.Helper()
	ctx, cancel := context.WithTimeout(c.Context(), period)
	defer cancel()
	for ctx.Err() == nil {
		fs := cl.PollFetches(ctx)
		fs.EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
		fs.EachError(func(_ string, _ int32, err error) {
			if loss, ok := errors.AsType[*kgo.ErrDataLoss](err); ok {
				losses = append(losses, loss)
			} else if ctx.Err() == nil {
				t.Fatal(err)
			}
		})
	}
	return values, losses
}

// changeLeader kills the leader of t-0 and waits until another broker leads.
func changeLeader(t *testing.T, c *bubble.Cluster) {
	t.Helper()
	old, err := c.Resolve("leader of t-0")
	if err == nil {
		err = c.Strike("kill " + old + " for 2s")
	}
	if err != nil {
		t.Fatal(err)
	}
	for {
		if now, err := c.Resolve("leader of t-0"); err == nil && now != old {
			return
		}
		select {
		case <-c.Context().Done():
			t.Fatal(context.Cause(c.Context()))
		case <-time.After(100 * time.Millisecond):
		}
	}
}
