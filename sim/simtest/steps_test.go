package simtest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"
)

// handler processes one record. call runs a transaction.
type handler func(call func(func(*Tx)) error, rows *Effects, id string) error

// twoLedgers posts each of 100 payments once, with two instances.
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
		shop.SendEvery(time.Second/10, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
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

var ledgerConfig = Config{Topics: []Topic{{Name: "orders", Partitions: 3}}, Faults: Everywhere}

// aimedRun runs the first seed without its random faults, so that only an aimed fault can fail it.
func aimedRun(t *testing.T, cfg Config, fn func(*Cluster)) *ran {
	x := newRunner(t.Name(), cfg, fn).newExecutor(t)
	x.seeds.Count = 1
	x.planRuns()
	first := x.search.Seeds.Draw(0).Own.(input)
	first.plan.Faults = nil
	o := x.Run(x.ctx, first.planned())
	if a, found := x.aimAfter(o); found {
		o = x.Run(x.ctx, a)
	}
	return ranOf(o)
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
			says(t, got.outcome, row.want)
			if list := got.in.plan.Faults; row.fault != "" && (len(list) != 1 || !strings.Contains(list[0].String(), row.fault)) {
				t.Errorf("faults:\n%v", list)
			}
		})
	}
}
