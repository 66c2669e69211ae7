package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

func sendFor(c *Cluster, shop *Producer, topic string, d time.Duration) {
	shop.SendEvery(time.Second/2, int(2*d/time.Second), topic, func(i int) (key, value string) { return "", fmt.Sprint(i) })
	c.Await(shop.Settled())
}

func TestBrokerFaultsFollowTheWork(t *testing.T) {
	cfg := lossless()
	cfg.Topics = append(cfg.Topics, Topic{Name: "unsafe", Set: map[string]string{plan.MinISR: "1"}})
	for name, before := range map[string]func(*Cluster, *Producer){
		"late":         func(c *Cluster, _ *Producer) { c.RunFor(40 * time.Second) },
		"second burst": func(c *Cluster, shop *Producer) { sendFor(c, shop, "orders", 20*time.Second); c.RunFor(time.Minute) },
		"second topic": func(c *Cluster, shop *Producer) { sendFor(c, shop, "orders", 40*time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			x, found := firstFailure(t, cfg, func(c *Cluster) {
				shop := c.Producer("shop")
				before(c, shop)
				sendFor(c, shop, "unsafe", 20*time.Second)
			})
			failed := driver.RanOf(found)
			replay := x.InputOf(failed.In.Plan.Seed).Attempt
			must(t, replay.ApplyShrunk(failed.In.Shrunk()))
			if again := x.Repeat(replay, ""); failed.Key() != testrun.LosslessKey || testrun.Differ(&failed.Outcome, &again) != "" {
				t.Fatalf("failures %v, in the replay %v", failed.Fails, again.Fails)
			}
		})
	}
}

func TestShrinkingKeepsOnlyTheRepetitionThatFails(t *testing.T) {
	x := newRunner(t.Name(), Config{Topics: orders, Faults: Everywhere}, func(c *Cluster) {
		c.RunFor(time.Minute)
		c.Producer("shop").Send("orders", "", "")
		c.RunFor(4 * time.Second)
		c.Check(len(c.ISR("orders", 0)) == 3, "a broker is missing")
	}).NewExecutor(t)
	in := x.InputOf(1)
	must(t, in.ApplyShrunk(testrun.RepeatLine+"; 5s stop n1 for 5s"))
	small, _, _ := x.Shrink(x.Run(x.Ctx, in.Planned()), x.RepeatWhole)
	if list := small.Plan.Faults; small.RepeatsFaults || len(list) != 1 || time.Duration(list[0].At) < time.Minute {
		t.Errorf("shrunk to %s", small.Shrunk())
	}
}

// sendLate sends for 20 s after two minutes.
func sendLate(c *Cluster) {
	c.RunFor(2 * time.Minute)
	sendFor(c, c.Producer("shop"), "orders", 20*time.Second)
}

func hasLateFault(o testrun.Outcome, action string) bool {
	return slices.ContainsFunc(o.Script.Story, func(f promise.Fault) bool {
		return f.Own == 0 && time.Duration(f.At) > 2*time.Minute && strings.HasPrefix(f.String(), action)
	})
}

func TestWhichFaultsKeepTheirTimes(t *testing.T) {
	stop, err := faults.ParseFault("5s stop n1 for 1s")
	must(t, err)
	for name, row := range map[string]struct {
		cfg     Config
		change  func(*testrun.Attempt)
		repeats bool
	}{
		"a seed":            {repeats: true},
		"other Plan fields": {cfg: Config{Plan: func(p *plan.Plan) { p.Buggify = false }}, repeats: true},
		"FaultsFor":         {cfg: Config{FaultsFor: 30 * time.Second}},
		"written faults":    {cfg: Config{Plan: func(p *plan.Plan) { p.Faults = faults.Schedule{stop} }}},
		"a replay":          {change: func(a *testrun.Attempt) { must(t, a.ApplyShrunk(service.WithTime(stop))) }},
		"a stored plan":     {change: func(a *testrun.Attempt) { *a, _ = testrun.ParsePlan(a.Plan.String()) }},
	} {
		row.cfg.Topics, row.cfg.Faults = orders, Everywhere
		r := newRunner(t.Name(), row.cfg, sendLate)
		a := r.InputOf(1).Attempt
		if row.change != nil {
			row.change(&a)
		}
		if o := r.Repeat(a, ""); hasLateFault(o, "") != row.repeats {
			t.Errorf("%s: faults %v", name, o.Script.Story)
		}
	}
}

func TestFaultsFollowLateConsumersSteadyInputAndBursts(t *testing.T) {
	consume := func(p *Process) error {
		for in := p.GroupConsumer("g", "orders", Earliest); ; {
			in.Poll(time.Second)
		}
	}
	for fault, fn := range map[string]func(*Cluster){
		"5s stop n1 for 1s": func(c *Cluster) {
			sendFor(c, c.Producer("shop"), "orders", time.Second)
			c.RunFor(2 * time.Minute)
			c.Service("app", 1, consume)
			c.RunFor(20 * time.Second)
		},
		"6s stop n1 for 1s": func(c *Cluster) { sendFor(c, c.Producer("shop"), "orders", 4*time.Minute) },
		"0s stop service 1 after fetch for 1s": func(c *Cluster) {
			c.Service("app", 1, consume)
			sendFor(c, c.Producer("early"), "orders", time.Second)
			sendLate(c)
		},
	} {
		r := newRunner(t.Name(), Config{Topics: orders, Faults: Everywhere}, fn)
		a := r.InputOf(1).Attempt
		must(t, a.ApplyShrunk(testrun.RepeatLine+"; "+fault))
		if o := r.Repeat(a, ""); !hasLateFault(o, "stop") {
			t.Errorf("%s: faults %v", fault, o.Script.Story)
		}
	}
}

func TestFaultsFollowARealClient(t *testing.T) {
	r := newRunner(t.Name(), Config{Topics: orders, Faults: Brokers}, func(c *LiveCluster) {
		time.Sleep(2 * time.Minute)
		shop := newClient(c)
		defer shop.Close()
		shop.ProduceSync(c.Context(), &kgo.Record{Topic: "orders"})
		time.Sleep(10 * time.Second)
	})
	a := r.InputOf(1).Attempt
	must(t, a.ApplyShrunk(testrun.RepeatLine+"; 5s stop n1 for 1s"))
	var o testrun.Outcome
	r.Function.Play(t, r.Test, a, testrun.Hooks{Done: func(done testrun.Outcome) { o = done }})
	if !hasLateFault(o, "stop") {
		t.Errorf("faults %v, failures %v", o.Script.Story, o.Fails)
	}
}

func TestFaultsForConfinesTheFaultsOfServices(t *testing.T) {
	r := newRunner(t.Name(), Config{Topics: orders, Brokers: 1, Faults: Crashes, FaultsFor: 5 * time.Second}, func(c *Cluster) {
		c.Service("app", 1, func(p *Process) error {
			c.RunFor(3 * time.Minute)
			p.Sleep(time.Second)
			return nil
		})
		c.RunFor(5 * time.Minute)
	})
	in := r.InputOf(1)
	must(t, in.ApplyShrunk("1s kill service 1 before call for 1s"))
	if o := r.Repeat(in.Attempt, ""); len(o.Struck()) != 1 || hasLateFault(o, "kill") {
		t.Errorf("faults: %v", o.Struck())
	}
}
