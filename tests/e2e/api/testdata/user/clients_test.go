package shop

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/sim/simtest"
)

func TestProducersAndConsumers(t *testing.T) {
	both(t, small(), func(c *simtest.Cluster) {
		shop, audit := placeOrders(c, 3), c.Consumer("audit", "orders")
		c.Await(audit.HasAllOf(shop))
		audit.Seek("orders", 0, 1)
		c.Await(audit.Delivered(5))
		equal(c, "the records", values(audit.Records()), "01212")

		sent := shop.SendTo("invoices", 1, "", "invoice")
		equal(c, "done at once", sent.Done() || sent.Acked(), false)
		shop.Close()
		equal(c, "after Close", []any{sent.Done(), sent.Acked(), sent.Unknown(), sent.Partition(), sent.Offset()}, []any{true, true, false, 1, int64(0)})
		equal(c, "refused after Close", shop.Send("orders", "", "late").Refused(), true)
		equal(c, "sent and acknowledged", []int{len(shop.Sent()), len(shop.AckedRecords())}, []int{5, 4})

		equal(c, "the offset with acks=0", send(c, c.Producer("hasty", simtest.Acks("0")), "orders", "x").Offset(), -1)
	})
}

func TestCallsWithoutAResponseAreUnknown(t *testing.T) {
	simtest.Run(t, small(), func(c *simtest.Cluster) {
		shop, in := placeOrders(c, 1), c.GroupConsumer("a", "g", "orders", simtest.Earliest, simtest.ManualCommit)
		c.Await(in.Delivered(1))
		c.Pause("n1")
		sent, commit := shop.Send("orders", "", "x"), in.Commit()
		equal(c, "done at once", commit.Done(), false)
		c.Await(shop.Settled(), commit.Settled())
		c.Check(sent.Unknown() && !sent.Refused(), "the send ends with %v", sent.Err())
		c.Check(commit.Unknown() && !commit.OK() && commit.Err() != nil, "the commit ends with %v", commit.Err())
		c.Calm()
	})
}

func TestAMemberContinuesAtItsCommit(t *testing.T) {
	both(t, small(), func(c *simtest.Cluster) {
		shop := placeOrders(c, 1)
		in := c.GroupConsumer("a", "g", "orders", simtest.Earliest, simtest.ManualPoll, simtest.ManualCommit)
		equal(c, "the first poll", values(in.Poll(time.Minute)), "0")
		finish(c, in.Commit())
		send(c, shop, "orders", "1")
		equal(c, "the second poll", values(in.Poll(time.Minute)), "1")
		equal(c, "a poll that is long enough for an automatic commit", values(in.Poll(10*time.Second)), "")
		finish(c, in.SeekToCommitted())
		equal(c, "after the seek", values(in.Poll(time.Minute)), "1")
		in.Restart()
		equal(c, "after the restart", values(in.Poll(2*time.Minute)), "1")
		in.Close()
		next := c.GroupConsumer("b", "g", "orders")
		c.AwaitWithin(30*time.Second, next.Delivered(1))
		equal(c, "the successor", next.Name()+values(next.Records()), "b1")
	})
}

func TestOptionsOfMembers(t *testing.T) {
	allToOne := simtest.Assignor(func(members []client.Subscriber, all []client.TopicPartition) map[string][]client.TopicPartition {
		return map[string][]client.TopicPartition{members[0].ID: all}
	})
	simtest.Run(t, idle(), func(c *simtest.Cluster) {
		a, b := c.GroupConsumer("a", "g", "invoices", allToOne), c.GroupConsumer("b", "g", "invoices", allToOne)
		c.Await(a.GroupStable())
		equal(c, "the partitions of one member", max(len(a.Assignment()), len(b.Assignment())), 2)

		// With the classic protocol the second member would replace the first.
		first := c.GroupConsumer("first", "h", "orders", simtest.NewProtocol, simtest.StaticMember("pod"), func(cfg *simtest.GroupConfig) {
			c.Check(cfg.Validate() == nil && simtest.GroupConfig{}.Validate() != nil, "only an empty config is wrong")
		})
		c.Await(first.GroupStable())
		second := c.GroupConsumer("second", "h", "orders", simtest.NewProtocol, simtest.StaticMember("pod"))
		c.Await(simtest.That("a refused member", func() bool { return errors.Is(second.Err(), kerr.UnreleasedInstanceID) }))
	})
}

func TestOnlyCommittedRecordsAreRead(t *testing.T) {
	both(t, small(), func(c *simtest.Cluster) {
		out := c.TransactionalProducer("billing", "billing")
		write := func(value string) {
			out.Begin()
			c.Await(simtest.That("a written record", out.Send("orders", "", value).Acked))
		}
		write("a")
		finish(c, out.Abort())
		write("b")
		out.Restart()
		write("c")
		finish(c, out.Commit())
		equal(c, "committed records", len(out.Committed()), 1)
		in := c.GroupConsumer("audit", "audit", "orders", simtest.Earliest, simtest.ReadCommitted)
		c.Await(in.HasAllOf(out))
		equal(c, "after the commit", values(in.Records()), "c")
		write("d")
		out.Close()
		placeOrders(c, 1)
		c.AwaitWithin(20*time.Second, in.Delivered(2)) // an open transaction would hold it back for a minute
		equal(c, "after Close", values(in.Records()), "c0")
	})
}

func TestAServiceOnSimulatedClients(t *testing.T) {
	simtest.Run(t, small(), func(c *simtest.Cluster) {
		c.Service("billing", 1, func(p *simtest.Process) error {
			in, out := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit), p.TransactionalProducer(p.Name())
			for {
				batch := in.Poll(time.Second)
				if len(batch) == 0 {
					continue
				}
				out.Begin()
				for _, order := range batch {
					out.Send("invoices", "", order.Value)
				}
				out.SendOffsets(in)
				c.Must(out.Commit().Err())
			}
		})
		invoices := c.Topic("invoices", simtest.Value)
		placeOrders(c, 3)
		invoices.Once(c.Acked("orders"))
		c.Fault("kill billing-1 for 1s")
		began := c.Now()
		c.Service("cron", 1, func(p *simtest.Process) error {
			p.Sleep(5 * time.Second)
			return send(c, p.Producer(), "orders", p.Name()).Err()
		})
		c.Await(simtest.That("the invoice of cron-1", func() bool { return invoices.Count("cron-1") == 1 }))
		c.Check(c.Acked("orders")[3].At >= began+5*time.Second, "Sleep has not waited")
		invoices.Once(c.Acked("orders"))
	})
}
