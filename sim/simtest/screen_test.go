package simtest

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"trial/sim/cluster/run"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

var screenedConfig = Config{Topics: []Topic{{Name: "orders", Partitions: 3}}, Set: map[string]string{"min.insync.replicas": "2"}, Faults: Everywhere, Lossless: true}

// billOrders is the README's test.
func billOrders(c *Cluster) {
	shop, billed := c.Producer("shop", Acks("all")), c.Effects("billed")
	c.Service("billing", 2, func(p *Process) error {
		in := p.GroupConsumer("billing", "orders", Earliest)
		for {
			for _, order := range in.Poll(time.Second) {
				billed.Add(order.Value)
			}
		}
	})
	shop.SendEvery(time.Second/10, 200, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
	c.Await(shop.Settled())
	c.Calm()
	billed.AtLeastOnce(c.Acked("orders"))
}

// Without parking, a run has about 21,000 events and 150,000 allocations. tests/benchmarks/seeds measures the time.
func TestASeedHasFewEventsAndAllocations(t *testing.T) {
	const seeds = 8
	r := newRunner(t.Name(), screenedConfig, billOrders)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	var events uint64
	for seed := range uint64(seeds) {
		a := r.InputOf(seed).Attempt
		a.Screened = true
		o := r.Repeat(a, "")
		if events += uint64(o.Result.Events); o.Key() != "" {
			t.Fatal(o.Fails[0].Text)
		}
	}
	runtime.ReadMemStats(&after)
	if events, allocations := events/seeds, (after.Mallocs-before.Mallocs)/seeds; events > 11_000 || allocations > 110_000 {
		t.Errorf("a seed has %d events and %d allocations", events, allocations)
	}
}

func TestScreeningSkipsOnlyTheRulesAboutBrokers(t *testing.T) {
	r := newRunner(t.Name(), screenedConfig, billOrders)
	a := r.InputOf(1).Attempt
	full := r.Repeat(a, "")
	a.Screened = true
	screened := r.Repeat(a, "")
	if why := testrun.Differ(&full, &screened); why != "" {
		t.Error(why)
	}
	evaluated := func(o *testrun.Outcome) map[string]int64 {
		counts := map[string]int64{}
		for _, e := range o.Result.Evaluations {
			counts[e.Rule] = e.Evaluated
		}
		return counts
	}
	all, few := evaluated(&full), evaluated(&screened)
	for rule, n := range all {
		if rule[0] == 'L' && (few[rule] > 0) != (n > 0) {
			t.Errorf("rule %s was evaluated %d times, and %d times without screening", rule, few[rule], n)
		}
	}
	if all["L1"] == 0 || all["W4"] == 0 || few["W4"] > 0 {
		t.Errorf("all rules: %v; screened: %v", all, few)
	}
}

func TestASuspiciousSeedIsRepeatedWithAllRules(t *testing.T) {
	for name, x := range map[string]struct {
		end  func(*Cluster)
		runs int
	}{
		"pass":    {func(*Cluster) {}, 1},
		"failure": {func(c *Cluster) { c.Fatalf("no") }, 2},
	} {
		runs := 0
		e := newRunner(t.Name(), Config{Topics: orders}, func(c *Cluster) {
			runs++
			send(c)
			x.end(c)
		}).NewExecutor(t)
		got := &driver.Ran{In: e.InputOf(1)}
		e.RunAndCompare(got, got.In.Attempt)
		if runs != x.runs || got.Screened != (runs == 1) || got.Differs != "" {
			t.Errorf("%s: %d runs, screened: %v %s", name, runs, got.Screened, got.Differs)
		}
	}
}

func TestEffectsNeedNoEvents(t *testing.T) {
	try(t, Config{Topics: orders}, withError(func(c *Cluster) {
		effects, world := c.Effects("e"), run.NetworkOf(c.stage)
		before := world.Events()
		c.Service("s", 1, func(*Process) error {
			for i := range 5000 {
				effects.Add(fmt.Sprint(i))
			}
			return nil
		})
		c.Await(That("all effects", func() bool { return effects.Count("4999") > 0 }))
		if n := world.Events() - before; n > 500 {
			t.Errorf("5,000 effects took %d events", n)
		}
	}))
}

func TestTheRunWithoutFaultsIsNotCountedAmongThePasses(t *testing.T) {
	r := newRunner(t.Name(), Config{Topics: orders, Faults: Everywhere, Seeds: 2}, func(c *Cluster) {
		send(c)
		c.RunFor(time.Minute)
	})
	r.Screening.Repeated.Store(100) // no run is screened
	x := r.NewExecutor(t)
	if x.RunAll(); x.Passes == 0 || x.Complete != x.Passes {
		t.Errorf("%d passes, %d with all rules", x.Passes, x.Complete)
	}
}
