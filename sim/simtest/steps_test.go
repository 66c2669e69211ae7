package simtest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

// handler processes one record. call runs a transaction.
type handler func(call func(func(*Tx)) error, rows *Effects, id string) error

// twoLedgers posts each of 40 payments once, with two instances.
func twoLedgers(handle handler) func(*Cluster) {
	return func(c *Cluster) {
		rows := c.Effects("rows")
		call := func(f func(*Tx)) error {
			return c.Transaction(context.Background(), 5*time.Millisecond, func(tx *Tx) error { f(tx); return nil })
		}
		c.Service("ledger", 2, func(p *Process) error {
			for in := p.GroupConsumer("ledger", "orders", Earliest, ManualCommit); ; in.Commit() {
				for _, r := range in.Poll(time.Second) {
					if err := handle(call, rows, r.Value); err != nil {
						return err
					}
				}
			}
		})
		shop := c.Producer("shop")
		shop.SendEvery(time.Second/10, 40, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.Await(shop.Settled())
		c.Calm()
		rows.Once(c.Acked("orders"))
	}
}

// checkThen looks for a duplicate in one transaction, and posts in another.
func checkThen(post handler) handler {
	return func(call func(func(*Tx)) error, rows *Effects, id string) error {
		done := false
		if err := call(func(tx *Tx) { _, done = tx.Get(id) }); done || err != nil {
			return err
		}
		return post(call, rows, id)
	}
}

func postBlindly(call func(func(*Tx)) error, rows *Effects, id string) error {
	return call(func(tx *Tx) { tx.Set(id, ""); tx.Add(rows, id) })
}

// rareTwoSteps marks a few records as done before it posts it.
func rareTwoSteps(call func(func(*Tx)) error, rows *Effects, id string) error {
	if strings.HasSuffix(id, "7") && id[0]%3 == 0 {
		return keyFirst(0)(call, rows, id)
	}
	return idempotent(call, rows, id)
}

var ledgerConfig = Config{Topics: []Topic{{Name: "orders", Partitions: 3}}, Brokers: 1, Faults: Everywhere, Limit: 2 * time.Minute}

// aimedRun runs the first seed without its random faults, so that only an aimed fault can fail it.
func aimedRun(t *testing.T, cfg Config, fn func(*Cluster)) *driver.Ran {
	x := newRunner(t.Name(), cfg, fn).NewExecutor(t)
	x.Seeds.Count = 1
	x.PlanRuns()
	first := x.Search.Seeds.Draw(0).Own.(driver.Input)
	first.Plan.Faults = nil
	o := x.Run(x.Ctx, first.Planned())
	if a, found := x.AimAfter(o); found {
		o = x.Run(x.Ctx, a)
	}
	return driver.RanOf(o)
}

func TestOneSeedAimsBetweenTheStepsOfAService(t *testing.T) {
	for name, row := range map[string]struct {
		handle      handler
		fault, want string
	}{
		"check, then post":      {checkThen(postBlindly), "pause", "was duplicated"},
		"the post checks again": {checkThen(idempotent), "", ""},
		"a rare branch":         {rareTwoSteps, "before call", "was lost"},
	} {
		t.Run(name, func(t *testing.T) {
			got := aimedRun(t, ledgerConfig, twoLedgers(row.handle))
			says(t, got.Outcome, row.want)
			if list := got.In.Plan.Faults; row.fault != "" && (len(list) != 1 || !strings.Contains(list[0].String(), row.fault)) {
				t.Errorf("faults:\n%v", list)
			}
		})
	}
}

// firstAimedFailure runs the default seeds without their random faults. Those make a seed cost twice as much, which pays for repeats.
func firstAimedFailure(t *testing.T, cfg Config, fn func(*Cluster)) *driver.Ran {
	x := newRunner(t.Name(), cfg, fn).NewExecutor(t)
	x.Seeds.Count = x.Config.Seeds
	x.PlanRuns()
	for i := range x.Seeds.Count {
		in := x.Search.Seeds.Draw(i).Own.(driver.Input)
		in.Plan.Faults = nil
		passed := x.Run(x.Ctx, in.Planned())
		driver.RanOf(passed).Result.Events *= 2
		if a, found := x.AimAfter(passed); found {
			return driver.RanOf(x.Run(x.Ctx, a))
		}
	}
	t.Fatal("no repeat failed")
	return nil
}

func sendSlowly(c *Cluster, shop *Producer, n int) Records {
	shop.SendEvery(time.Second/2, n, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
	c.Await(shop.Settled())
	c.Calm()
	return c.Acked("orders")
}

func TestASecondFaultIsAimedAtRecoveryCode(t *testing.T) {
	got := firstAimedFailure(t, Config{Topics: orders, Brokers: 1, Faults: Crashes, Limit: 2 * time.Minute}, func(c *Cluster) {
		paid, inbox := c.Effects("paid"), map[string]bool{}
		c.Service("pay", 1, func(p *Process) error {
			for _, id := range slices.Sorted(maps.Keys(inbox)) {
				delete(inbox, id) // too early
				paid.Add(id)
			}
			for in := p.GroupConsumer("pay", "orders", Earliest, ManualCommit); ; {
				batch := in.Poll(time.Second)
				for _, r := range batch {
					inbox[r.Value] = true
				}
				in.Commit()
				for _, r := range batch {
					paid.Add(r.Value)
					delete(inbox, r.Value)
				}
			}
		})
		paid.AtLeastOnce(sendSlowly(c, c.Producer("shop"), 20))
	})
	if list := got.In.Plan.Faults; got.Broken == "" || len(list) != 2 {
		t.Errorf("%v with\n%v", got.Fails, list)
	}
}

func TestAPauseIsAimedAfterAPoll(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders", Partitions: 2}, {Name: "bills"}}, Brokers: 1, Faults: Crashes}
	got := firstAimedFailure(t, cfg, func(c *Cluster) {
		c.Service("billing", 2, func(p *Process) error {
			in, out := p.GroupConsumer("billing", "orders", Earliest, ManualCommit, NewProtocol), p.TransactionalProducer(p.Name())
			for {
				if batch := in.Poll(time.Second); len(batch) > 0 {
					out.Begin()
					for _, r := range batch {
						out.Send("bills", "", r.Value)
					}
					out.SendOffsetsUnfenced(in)
					if err := out.Commit().Err(); err != nil {
						return err
					}
				}
			}
		})
		acked := sendSlowly(c, c.Producer("shop"), 30)
		c.Topic("bills", Value).Once(acked)
	})
	says(t, got.Outcome, "duplicated")
}

func TestALongPartitionShowsAStaleRead(t *testing.T) {
	got := firstAimedFailure(t, Config{Topics: []Topic{{Name: "orders"}}, Faults: Everywhere}, func(c *Cluster) {
		shop, part := c.Producer("shop"), TopicPartition{Topic: "orders"}
		c.Service("status", 1, func(p *Process) error {
			for in := p.Consumer(); !c.Holds(shop.Settled()); p.Sleep(time.Second) {
				acked := len(shop.AckedRecords())
				if ends, err := in.EndOffsets(part); err == nil && ends[part] < int64(acked) {
					c.Fatalf("a stale read")
				}
			}
			return nil
		})
		sendSlowly(c, shop, 100)
	})
	says(t, got.Outcome, "a stale read")
}

func TestCalmEndsAlthoughAServiceKeepsSending(t *testing.T) {
	r := newRunner(t.Name(), Config{Topics: orders, Brokers: 1, Faults: Everywhere}, func(c *Cluster) {
		c.Service("ticker", 1, func(p *Process) error {
			for out := p.Producer(); c.Now() < time.Hour; p.Sleep(time.Second) {
				out.Send("orders", "", "tick")
			}
			return nil
		})
		c.Calm()
		c.Check(c.Now() < 20*time.Minute, "the faults went on")
	})
	in := r.InputOf(1)
	must(t, in.ApplyShrunk(testrun.RepeatLine+"; 20s kill service 1 for 20s"))
	says(t, r.Repeat(in.Attempt, ""), "")
}
