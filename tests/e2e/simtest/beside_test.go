package simtest_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// Simulated clients and clients of the user exchange records: a simulated process copies what an unmodified
// client has sent, and another unmodified client reads the copies.
func TestSimulatedClientsWorkBesideTheUsers(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}, {Name: "bills"}}, Seeds: 1}, func(c *simtest.LiveCluster) {
		in := c.GroupConsumer("copier-in", "copiers", "orders", simtest.Earliest, simtest.ManualPoll, simtest.ManualCommit)
		out := c.TransactionalProducer("copier-out", "copier-1")
		reader := newClient(c, kgo.ConsumeTopics("bills"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		defer reader.Close()
		c.Must(reader.ProduceSync(c.Context(), &kgo.Record{Topic: "orders", Key: []byte("k"), Value: []byte("order 1")}).FirstErr())
		batch := in.Poll(time.Minute)
		for _, commit := range []bool{false, true} {
			out.Begin()
			for _, r := range batch {
				out.Send("bills", r.Key, "bill of "+r.Value)
			}
			out.SendOffsets(in)
			end := out.Abort
			if commit {
				end = out.Commit
			}
			op := end()
			c.Await(op.Settled())
			c.Must(op.Err())
		}
		rs := reader.PollFetches(c.Context()).Records()
		c.Check(len(rs) == 1 && string(rs[0].Key) == "k" && string(rs[0].Value) == "bill of order 1" && len(rs[0].Headers) == 0, "the reader got %v", rs)
		acked := c.Acked("bills")
		c.Check(len(acked) == 1 && acked[0].Value == "bill of order 1", "acknowledged: %v", acked)
	})
}
