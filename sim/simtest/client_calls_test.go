package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
)

func TestCloseOfAProducerFinishesItsSends(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		closed := 0
		use := func(out *Producer) {
			before := out.Send("orders", "", "before")
			out.Close()
			out.Close()
			after := out.Send("orders", "", "after")
			c.Check(before.Acked() && after.Refused(), "before Close: %v; after it: %v", before.Err(), after.Err())
			closed++
		}
		use(c.Producer("shop"))
		c.Service("app", 1, func(p *Process) error {
			use(p.Producer())
			use(p.Producer())
			return nil
		})
		c.Await(That("three closed producers", func() bool { return closed == 3 }))
	})
}

func TestACommitOfTheTestFunctionWaitsForItsSeek(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		shop := sendOrders(c, 10)
		in := c.GroupConsumer("a", "g", "orders", Earliest, ManualPoll, ManualCommit)
		c.Await(shop.Settled(), in.GroupStable())
		records := in.Poll(time.Minute)
		in.SeekToCommitted()
		commit := in.Commit()
		c.Await(commit.Settled())
		c.Check(len(records) > 0 && commit.OK(), "%d records, %v", len(records), commit.Err())
		in.Close()
		c.Await(c.GroupConsumer("b", "g", "orders", Earliest).HasAllOf(shop))
	})
}

func TestAServiceMayAwaitItsGroupBeforeItPolls(t *testing.T) {
	passes(t, Config{Topics: orders, Idle: true}, func(c *Cluster) {
		stable := false
		c.Service("app", 1, func(p *Process) error {
			c.Await(p.GroupConsumer("g", "orders").GroupStable())
			stable = true
			return nil
		})
		c.Await(That("a stable group", func() bool { return stable }))
	})
}

func TestPollNamesAMissingACL(t *testing.T) {
	for acl, want := range map[string]error{
		"allow app-1 read group g":      kerr.TopicAuthorizationFailed,
		"allow app-1 read topic orders": kerr.GroupAuthorizationFailed,
	} {
		passes(t, Config{Topics: orders, Idle: true, Users: []User{{Name: "app-1", Password: "secret"}}, ACLs: []string{acl}}, func(c *Cluster) {
			denials := 0
			c.Service("app", 1, func(p *Process) error {
				for in := p.GroupConsumer("g", "orders"); denials < 3; denials++ {
					in.Poll(time.Minute)
					c.Check(errors.Is(in.Err(), want), "with only %q, Poll has the error %v", acl, in.Err())
				}
				return nil
			})
			c.AwaitWithin(30*time.Second, That("three denied polls", func() bool { return denials == 3 }))
		})
	}
}

func TestSendOffsetsReportsTheFailedSend(t *testing.T) {
	_, _, o := try(t, Config{Topics: []Topic{{Name: "orders"}, {Name: "bills"}}, Brokers: 1}, func(c *Cluster) error {
		err := errors.New("the service has not sent its offsets")
		c.Service("app", 1, func(p *Process) error {
			in, out := p.GroupConsumer("g", "orders", Earliest, ManualCommit), p.TransactionalProducer("t")
			for len(in.Poll(time.Second)) == 0 {
			}
			c.Fault("deny write to app-1 for 5s")
			p.Sleep(time.Second)
			out.Begin()
			out.Send("bills", "", "v")
			out.Flush()
			err = out.SendOffsets(in).Err()
			return nil
		})
		send(c)
		c.RunFor(time.Minute)
		c.Check(errors.Is(err, client.ErrMustAbort) && errors.Is(err, kerr.TopicAuthorizationFailed), "SendOffsets: %v", err)
		return nil
	})
	says(t, o, "")
}
