package simtest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"trial/checks"
	"trial/engine/kafka/weakness"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

func lossless(set ...string) Config {
	cfg := Config{Topics: []Topic{{Name: "orders"}}, Set: map[string]string{plan.MinISR: "2"}, Faults: Everywhere, Lossless: true}
	for i := 0; i < len(set); i += 2 {
		cfg.Set[set[i]] = set[i+1]
	}
	return cfg
}

func produce(acks string) func(*Cluster) {
	return func(c *Cluster) {
		shop := c.Producer("shop", Acks(acks))
		shop.SendEvery(500*time.Millisecond, 40, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.Await(shop.Settled())
	}
}

// firstFailure runs seeds as Run does, and returns the first one that fails.
func firstFailure(t *testing.T, cfg Config, fn func(*Cluster)) (*driver.Executor, *search.Outcome) {
	t.Helper()
	x := newRunner(t.Name(), cfg, fn).NewExecutor(t)
	for seed := range uint64(20) {
		in := x.InputOf(seed)
		in.Aims = true
		if o := x.Run(x.Ctx, in.Planned()); o.Failed() {
			return x, o
		}
	}
	t.Fatal("20 seeds pass")
	return nil, nil
}

func TestUnsafeSettingsLoseRecordsWithFewFaults(t *testing.T) {
	for _, row := range []struct {
		risk  string
		cfg   Config
		acks  string
		needs []string
		most  int // faults
	}{
		{"acks=1", lossless(), "1", []string{}, 2},
		{"min.insync.replicas=1", lossless(plan.MinISR, "1"), "all", []string{}, 4},
		{plan.ELRFeature + "=0", lossless(plan.ELRFeature, "0"), "all", []string{plan.ELRFeature}, 4},
	} {
		t.Run(row.risk, func(t *testing.T) {
			x, found := firstFailure(t, row.cfg, produce(row.acks))
			small, _, how := x.Shrink(found, x.RepeatWhole)
			o := x.Repeat(small, "")
			if o.Key() != testrun.LosslessKey || len(o.Durability.Risks) != 1 || o.Durability.Risks[0].Setting != row.risk || how.Note != "" {
				t.Fatalf("failures %v, risks %v, %+v", o.Fails, o.Durability.Risks, how)
			}
			if diff := cmp.Diff(row.needs, small.Needs); diff != "" || len(small.Plan.Faults) > row.most {
				t.Errorf("settings: %s\nfaults:\n%v", diff, small.Plan.Faults)
			}
			for i, f := range small.Plan.Faults {
				less := small
				less.Plan.Faults = slices.Delete(slices.Clone(small.Plan.Faults), i, i+1)
				if o := x.Repeat(less, ""); o.Key() == testrun.LosslessKey {
					t.Errorf("it also fails without %v", f)
				}
			}
		})
	}
}

func TestAPassStatesItsMarginOrTheLossesThatItAllows(t *testing.T) {
	pass := func(cfg Config) driver.DurabilityTotals {
		cfg.Seeds = 2
		r := newRunner(t.Name(), cfg, produce("all"))
		r.NewExecutor(t).RunAll()
		return r.Durability
	}
	if got := pass(lossless()); got.Copies < 2 || got.Aimed != 2 || got.Risks != nil {
		t.Errorf("a safe configuration has %+v", got)
	}
	budget := lossless(plan.MinISR, "1")
	budget.Lossless = false
	if got := pass(budget); got.Aimed != 0 || len(got.Risks) != 1 || got.Risks[0].Fix != "min.insync.replicas=2" {
		t.Errorf("without Lossless, an unsafe configuration has %+v", got)
	}
}

func TestNoSeedTurnsOffAFeature(t *testing.T) {
	for seed := range uint64(60) {
		p, err := Config{Topics: orders, Faults: []Faults{NoFaults, Budget, Unbounded}[seed%3]}.ofRun().PlanOf(seed)
		if err != nil || !p.ELR || p.Txn != 2 || slices.ContainsFunc(p.Settings, func(s plan.Setting) bool { return plan.ChangesGuarantees(s.Key) }) {
			t.Fatalf("%v:\n%v", err, p)
		}
	}
}

// The test kills the eligible replica while the leader is down, so the leader returns without its records.
func TestACrashOfTheTestBesideARandomOneIsNoFalseAlarm(t *testing.T) {
	run := func(drawn string, own ...string) testrun.Outcome {
		cfg := lossless()
		cfg.Plan = func(p *plan.Plan) {
			p.Seed = 1
			p.Faults, _ = faults.Parse("4s stop n2 for 25s\n6s hold replication from n3 for 25s\n" + drawn)
		}
		_, _, o := try(t, cfg, func(c *Cluster) error {
			shop := c.Producer("shop")
			shop.SendEvery(50*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
			c.RunFor(8*time.Second - c.Now())
			for _, f := range own {
				c.Fault(f)
			}
			c.RunFor(time.Minute)
			return nil
		})
		return o
	}
	const power, other = "power n1 for 1s", "power n3 for 1s"
	if o := run("7.9s "+power, other); o.Key() != "" || !o.Result.OutsideModel {
		t.Errorf("with one random crash: %v, %d records lost", o.Fails, o.Result.Lost)
	}
	if o := run("", power, other); o.Key() != testrun.LosslessKey {
		t.Errorf("with both crashes from the test: %v, %d records lost", o.Fails, o.Result.Lost)
	}
}

// n2 can't read its clean-shutdown file, so it leaves the ELR. Then n1 must not lose power.
func TestADiskErrorDuringAStartCountsAsACrash(t *testing.T) {
	cfg := lossless()
	cfg.Plan = func(p *plan.Plan) {
		p.Seed, p.Brokers = 1, 4
		p.Nodes = []plan.Node{{ID: 1, Roles: plan.BrokerOnly}, {ID: 2, Roles: plan.BrokerOnly}, {ID: 3, Roles: plan.BrokerOnly}, {ID: 4, Roles: plan.ControllerOnly}}
		p.Faults, _ = faults.Parse("4s stop n3 for 22s\n5s stop n2 for 15s\n8s failread kafka_cleanshutdown of n2 for 0.01s\n20.3s power n1 for 1s")
	}
	_, _, o := try(t, cfg, func(c *Cluster) error {
		c.Producer("shop").SendEvery(50*time.Millisecond, 60, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.RunFor(time.Minute)
		return nil
	})
	if o.Key() != "" || o.Result.Lost > 0 || o.Result.Blackouts > 0 {
		t.Errorf("%v, %d records lost in %d power failures", o.Fails, o.Result.Lost, o.Result.Blackouts)
	}
}

// n2 is stopped again while it waits for its old session to expire. Then n1 loses power.
func TestAStopDuringAStartCountsAsACrash(t *testing.T) {
	steps := []string{"4.5s stop n3 for 22s", "5s stop n2 for 0.5s", "11s stop n2 for 0.5s", "12s power n1 for 1s"}
	run := func(drawn, own []string) testrun.Outcome {
		cfg := lossless()
		cfg.Plan = func(p *plan.Plan) {
			p.Seed, p.Brokers = 1, 4
			p.Nodes = []plan.Node{{ID: 1, Roles: plan.BrokerOnly}, {ID: 2, Roles: plan.BrokerOnly}, {ID: 3, Roles: plan.BrokerOnly}, {ID: 4, Roles: plan.ControllerOnly}}
			p.Faults, _ = faults.Parse(strings.Join(drawn, "\n"))
		}
		_, _, o := try(t, cfg, func(c *Cluster) error {
			c.Producer("shop").SendEvery(50*time.Millisecond, 60, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
			for _, step := range own {
				when, f, _ := strings.Cut(step, " ")
				at, _ := time.ParseDuration(when)
				c.RunFor(at - c.Now())
				c.Fault(f)
			}
			c.RunFor(time.Minute)
			return nil
		})
		return o
	}
	if o := run(steps, nil); o.Key() != "" || o.Result.Lost > 0 || o.Result.Blackouts > 0 {
		t.Errorf("random faults: %v, %d records lost in %d power failures", o.Fails, o.Result.Lost, o.Result.Blackouts)
	}
	o := run(nil, steps)
	if o.Key() != testrun.LosslessKey || strings.Contains(o.Fails[0].Text, testrun.PermittedLoss) {
		t.Fatalf("the test's own faults: %v", o.Fails)
	}
	if w := o.Result.Weaknesses; len(w) == 0 || w[0].Kind != weakness.InterruptedStart || w[0].Ranges == nil {
		t.Errorf("weaknesses: %+v", w)
	}
	var got []checks.Reason
	for _, c := range o.Result.AllowedLosses[0].Copies {
		got = append(got, c.Left.Why)
	}
	if want := []checks.Reason{checks.LostPower, checks.StoppedDuringStart, checks.NotNeeded}; !slices.Equal(got, want) || o.Result.AllowedLosses[0].Settings != "" {
		t.Errorf("reasons %v, want %v and no setting: %v", got, want, o.Result.AllowedLosses[0])
	}
}

func TestParallelSeedsGiveTheSameResultsAndRepeatASample(t *testing.T) {
	results := func(parallel bool) (runs map[uint64]int, text string) {
		var mu sync.Mutex
		runs = map[uint64]int{}
		r := newRunner("TestParallel", Config{Topics: orders, Faults: Brokers, Seeds: 12, Parallel: parallel}, func(c *Cluster) {
			mu.Lock()
			runs[c.Seed()]++
			mu.Unlock()
			send(c)
			c.RunFor(5 * time.Second)
		})
		x := r.NewExecutor(t)
		if parallel {
			x.Search.Jobs = 3
		}
		x.RunAll()
		return runs, x.PassText()
	}
	runs, text := results(false)
	total := 0
	for _, n := range runs {
		total += n
	}
	if again, other := results(true); !cmp.Equal(runs, again) || text != other || total <= 12+2+1 || total > 3*12 || !strings.HasPrefix(text, "12 runs passed") {
		t.Errorf("one job: %v\n%s\nthree jobs: %v\n%s", runs, text, again, other)
	}
}

func TestALaterChangeOfTheTopicHidesNothing(t *testing.T) {
	_, found := firstFailure(t, lossless(plan.MinISR, "1"), func(c *Cluster) {
		produce("all")(c)
		c.Calm()
		c.Must(c.DeleteTopic("orders"))
	})
	if o := driver.RanOf(found); o.Key() != testrun.LosslessKey || len(o.Durability.Risks) != 1 {
		t.Errorf("with a deleted topic: %v, risks %v", o.Fails, o.Durability.Risks)
	}
	_, _, o := try(t, Config{Topics: []Topic{{Name: "orders"}}}, func(c *Cluster) error {
		send(c)
		return c.SetTopicConfig("orders", plan.MinISR, "2")
	})
	if o.Key() != "" || len(o.Durability.Risks) != 1 {
		t.Errorf("with a raised min.insync.replicas: %v, risks %v", o.Fails, o.Durability.Risks)
	}
}

func TestTheCheckersFollowALoweredMinISR(t *testing.T) {
	Run(t, Config{Topics: []Topic{{Name: "orders", Set: map[string]string{plan.MinISR: "3"}}}, Seeds: 1}, func(c *Cluster) {
		c.Must(c.SetTopicConfig("orders", plan.MinISR, "2"))
		c.Stop("follower of orders-0")
		c.RunFor(2 * time.Second)
		send(c)
	})
}

func TestOnlyTheCauseOfALossIsWanted(t *testing.T) {
	x, found := firstFailure(t, lossless(plan.ELRFeature, "0"), func(c *Cluster) {
		shop := c.Producer("shop", Acks("1"))
		shop.Send("orders", "", "order")
		c.Await(shop.Settled())
	})
	for text, want := range map[string]bool{"acks=1": true, plan.ELRFeature: false} {
		if x.Config.WantFailure = text; (&driver.RanOf(found).Outcome).IsWanted(x.Config) != want {
			t.Errorf("%q is wanted: %t, in %v", text, !want, driver.RanOf(found).Fails)
		}
	}
}

func TestLostOffsetCommitsFail(t *testing.T) {
	cfg := lossless(plan.MinISR, "1")
	cfg.Topics[0].Set = map[string]string{plan.MinISR: "2"}
	_, found := firstFailure(t, cfg, func(c *Cluster) {
		c.Service("billing", 1, func(p *Process) error {
			for in := p.GroupConsumer("billing", "orders", Earliest, ManualCommit); ; {
				in.Poll(time.Second)
				in.Commit()
			}
		})
		produce("all")(c)
	})
	o := driver.RanOf(found)
	if risks := o.Durability.Risks; o.Key() != testrun.LosslessKey || len(risks) != 1 || !slices.Equal(risks[0].Topics, []string{"__consumer_offsets"}) {
		t.Errorf("failures %v, risks %v", o.Fails, risks)
	}
}

func TestTheOnlyReplicaIsNotBlamedOnMinISR(t *testing.T) {
	cfg := lossless()
	cfg.Topics[0].Replicas = 1
	x, found := firstFailure(t, cfg, produce("all"))
	story := x.Traced(t, driver.RanOf(found).In.Attempt, testrun.Artifacts{Story: true}).Story
	if !strings.Contains(story, "replication factor of 1") || strings.Contains(story, plan.MinISR) {
		t.Error(story)
	}
}
