package simtest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/client"
	"trial/clock"
	"trial/sim/cluster/scripted"
	"trial/sim/simtest/internal/testrun"
)

// passes runs a function once and reports its failures.
func passes(t *testing.T, cfg Config, fn func(*Cluster)) testrun.Outcome {
	t.Helper()
	_, _, o := try(t, cfg, func(c *Cluster) error { fn(c); return nil })
	for _, f := range o.Fails {
		t.Error(f)
	}
	return o
}

func sendOrders(c *Cluster, n int) *Producer {
	shop := c.Producer("shop")
	shop.SendEvery(20*time.Millisecond, n, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	return shop
}

func shortSession(cfg *GroupConfig) {
	cfg.SessionTimeout, cfg.HeartbeatInterval = 6*clock.Second, clock.Second
}

func TestSessionTimesAreRefusedWithTheConsumerProtocol(t *testing.T) {
	text := failureOf(t, func(c *Cluster) { c.GroupConsumer("billing-1", "billing", "orders", NewProtocol, shortSession) })
	if !strings.Contains(text, "group.consumer.session.timeout.ms") {
		t.Errorf("the failure is %q", text)
	}
}

// A member is killed, and the other one takes over. After a restart it continues at the committed offsets.
func TestAGroupSharesATopic(t *testing.T) {
	for _, protocol := range []func(*GroupConfig){shortSession, NewProtocol} {
		passes(t, Config{Topics: orders, Set: map[string]string{"group.consumer.session.timeout.ms": "45000"}}, func(c *Cluster) {
			a := c.GroupConsumer("billing-1", "billing", "orders", Earliest, protocol)
			b := c.GroupConsumer("billing-2", "billing", "orders", Earliest, protocol)
			c.Await(a.GroupStable(), That("a partition for each member", func() bool { return len(a.Assignment()) == 1 && len(b.Assignment()) == 1 }))
			shop := sendOrders(c, 100)
			c.Await(a.Delivered(20), b.Delivered(20))
			committed := b.Commit()
			c.Await(committed.Settled())
			c.Must(committed.Err())
			before := len(b.Records())
			c.Kill("billing-2")
			c.Await(a.GroupStable())
			c.Check(slices.Equal(a.Assignment(), []string{"orders-0", "orders-1"}), "%v", a.Assignment())
			c.Start("billing-2")
			c.Await(shop.Settled(), a.HasAllOf(shop), a.GroupStable())
			twice := len(a.Records()) + len(b.Records()) - 100
			c.Check(twice >= 0 && twice <= before, "%d records were delivered twice", twice)
		})
	}
}

// With Kafka's defaults, a new group starts at the end of the log. The failure says so.
func TestANewGroupStartsAtTheEnd(t *testing.T) {
	_, _, o := try(t, Config{Topics: orders}, func(c *Cluster) error {
		shop := sendOrders(c, 10)
		c.Await(shop.Settled())
		late := c.GroupConsumer("late", "late", "orders")
		c.AwaitWithin(time.Minute, late.HasAllOf(shop))
		return nil
	})
	if len(o.Fails) == 0 || !strings.Contains(o.Fails[0].Text, "10 are missing; late skipped the first records of orders-") || !strings.Contains(o.Fails[0].Text, "auto.offset.reset is latest") {
		t.Errorf("the failures are %v", o.Fails)
	}
}

// While the function works on its records, a rebalance waits for it, for at most max.poll.interval.ms.
func TestARebalanceWaitsForThePoll(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		slow := func(cfg *GroupConfig) { cfg.MaxPollInterval = 20 * clock.Second }
		a := c.GroupConsumer("a", "g", "orders", Earliest, ManualPoll, ManualCommit, slow)
		shop := sendOrders(c, 50)
		c.Await(shop.Settled())
		got := a.Poll(time.Minute)
		c.Check(len(got) > 0 && len(a.Records()) == len(got), "%d records, %d in all", len(got), len(a.Records()))
		b := c.GroupConsumer("b", "g", "orders", Earliest)
		c.RunFor(10 * time.Second)
		c.Check(len(a.Assignment()) == 2 && len(b.Assignment()) == 0, "before the poll: %v %v", a.Assignment(), b.Assignment())
		commit := a.Commit()
		c.Await(commit.Settled())
		c.Must(commit.Err())
		a.Poll(5 * time.Second)
		c.Await(a.GroupStable())
		c.Check(len(b.Assignment()) == 1, "after the poll: %v %v", a.Assignment(), b.Assignment())
		c.RunFor(30 * time.Second) // longer than max.poll.interval.ms
		c.Check(len(b.Assignment()) == 2, "a has not polled, but b has only %v", b.Assignment())
		commit = a.Commit()
		c.Await(commit.Settled())
		c.Check(errors.Is(commit.Err(), scripted.ErrNotInGroup), "a removed consumer got %v", commit.Err())
		a.Poll(10 * time.Second)
		c.Await(a.GroupStable())
	})
}

func TestAFencedProducerGetsKafkasError(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		first := c.TransactionalProducer("first", "payments")
		first.Begin()
		lost := first.Send("orders", "", "by the first")
		c.Await(That("the record", lost.Acked))
		second := c.TransactionalProducer("second", "payments")
		second.Begin()
		kept := second.Send("orders", "", "by the second")
		commit := second.Commit()
		c.Await(commit.Settled())
		c.Must(commit.Err())
		fenced := first.Commit()
		c.Await(fenced.Settled())
		c.Check(errors.Is(fenced.Err(), kerr.ProducerFenced) || errors.Is(fenced.Err(), kerr.InvalidProducerEpoch), "the fenced producer got %v", fenced.Err())
		c.Check(slices.Equal(second.Committed(), []*Sent{kept}) && len(first.Committed()) == 0, "%v %v", first.Committed(), second.Committed())
		first.Restart() // it fences the second one
		first.Begin()
		first.Send("orders", "", "aborted")
		abort := first.Abort()
		c.Await(abort.Settled())
		c.Must(abort.Err())
		audit := c.GroupConsumer("audit", "audit", "orders", Earliest, ReadCommitted)
		c.Await(audit.HasAllOf(second), audit.GroupStable())
		c.RunFor(time.Second)
		c.Check(len(audit.Records()) == 1, "%v", audit.Records())
	})
}

// A program that commits its offsets before it writes loses records when it is killed.
func TestAWrongOrderLosesRecords(t *testing.T) {
	passes(t, Config{Topics: []Topic{{Name: "orders"}, {Name: "bills"}}}, func(c *Cluster) {
		shop := sendOrders(c, 20)
		in := c.GroupConsumer("in", "g", "orders", Earliest, ManualPoll, ManualCommit, StaticMember("in"))
		out := c.Producer("out", func(cfg *client.ProducerConfig) { cfg.Linger = clock.Second })
		c.Await(shop.Settled())
		batch := in.Poll(time.Minute)
		c.Await(in.Commit().Settled())
		out.Send("bills", "", batch[0].Value)
		c.Kill("in, out")
		c.Start("in, out")
		for range 10 {
			for _, r := range in.Poll(2 * time.Second) {
				out.Send("bills", "", r.Value)
			}
		}
		c.Check(len(out.AckedRecords()) == 20-len(batch), "%d of %d records were written, %d were in the first batch", len(out.AckedRecords()), 20, len(batch))
	})
}

func TestWrongUseOfGroupsAndTransactions(t *testing.T) {
	for want, fn := range map[string]func(*Cluster){
		`there is no topic bills`:           func(c *Cluster) { c.GroupConsumer("a", "g", "bills") },
		`polls by itself.*ManualPoll`:       func(c *Cluster) { c.GroupConsumer("a", "g", "orders").Poll(time.Second) },
		`Send of a: no transaction is open`: func(c *Cluster) { c.TransactionalProducer("a", "t").Send("orders", "", "v") },
	} {
		_, _, o := try(t, Config{Topics: orders, Idle: true}, func(c *Cluster) error { fn(c); return nil })
		if len(o.Fails) == 0 || !regexp.MustCompile(`^groups_test.go:\d+: .*`+want).MatchString(o.Fails[0].Text) {
			t.Errorf("the failures are %v, want %s", o.Fails, want)
		}
	}
}

// Reports of checkers have the names of the test, not numbers.
func TestReportsNameClientsAndGroups(t *testing.T) {
	passes(t, Config{Topics: orders, Idle: true}, func(c *Cluster) {
		c.GroupConsumer("billing-1", "billing", "orders")
		got := checks.Say("%v committed offset 3 for %v, %v did not", checks.Client(501), checks.Group(1001), checks.Client(777)).With(c.nameOf)
		c.Check(got == "client billing-1 committed offset 3 for group billing, client 777 did not", "%s", got)
	})
}

// Kafka's defaults for the internal topics need three brokers. A new consumer gets uncommitted records again.
func TestGroupsAndTransactionsOnOneBroker(t *testing.T) {
	passes(t, Config{Topics: []Topic{{Name: "orders"}}, Brokers: 1}, func(c *Cluster) {
		in := c.GroupConsumer("in", "g", "orders", Earliest, ManualPoll, ManualCommit)
		p := c.TransactionalProducer("p", "t")
		for i := range 2 {
			p.Begin()
			p.Send("orders", "", "x")
			p.SendOffsets(in)
			op := p.Commit()
			c.Await(op.Settled())
			c.Must(op.Err())
			c.Check(len(in.Poll(time.Minute)) == 1, "no record in poll %d", i)
			in.Restart()
			c.Check(len(in.Poll(time.Minute)) == 1, "no record in poll %d of another consumer", i)
		}
		c.Check(c.Now() < 30*time.Second, "it took %v", c.Now())
	})
}
