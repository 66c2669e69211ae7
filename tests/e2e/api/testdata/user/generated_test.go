package shop

import (
	"flag"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster"
	"trial/sim/simtest"
	"trial/sim/simtest/gen"
)

func FuzzRun(f *testing.F) {
	var runs atomic.Int64
	simtest.Fuzz(f, small(), func(c *simtest.Cluster) {
		placeOrders(c, 1)
		runs.Add(1)
	})
	equal(f, "the function has run", runs.Load() > 0, true)
}

// pings runs in another process, so the test that runs go test looks for its line.
func pings(caller string) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		client := newClient(c)
		defer client.Close()
		c.Must(client.Ping(c.Context()))
		c.Logf("%s has reached a broker", caller)
	}
}

func FuzzLive(f *testing.F) { simtest.Fuzz(f, idle(), pings("Fuzz")) }

func fewCases(t *testing.T) {
	for name, value := range map[string]string{"rapid.checks": "5", "rapid.steps": "10", "rapid.seed": "1", "rapid.v": "true"} {
		equal(t, name, flag.Set(name, value), nil)
	}
}

func TestAPropertyOfLive(t *testing.T) {
	fewCases(t)
	rapid.Check(t, func(t *rapid.T) { gen.Run(t, idle(), pings("gen.Run")) })
}

func TestAStateMachine(t *testing.T) {
	fewCases(t)
	delivered, spent := 0, time.Duration(0)
	rapid.Check(t, func(t *rapid.T) {
		gen.Run(t, small(), func(c *simtest.Cluster) {
			shop, in := c.Producer("shop"), c.GroupConsumer("a", "g", "orders", simtest.Earliest, simtest.ManualPoll)
			actions := gen.Actions(c, shop, "orders", in)
			actions["send"](t)
			c.Await(shop.Settled(), in.GroupStable())
			actions["poll"](t)
			delivered += len(in.Records())
			began := c.Now()
			t.Repeat(actions)
			spent += c.Now() - began
		})
	})
	equal(t, "the actions have delivered records", delivered > 0, true)
	equal(t, "Repeat has let time pass", spent > 0, true)
}

func TestGenerators(t *testing.T) {
	plan := gen.Plan(gen.Options{Mode: cluster.Budget}).Example(1)
	equal(t, "the plan", []any{plan.Validate(), plan.Mode}, []any{nil, cluster.Budget})
	scope := gen.ScopeOf(&plan)
	equal(t, "the brokers", scope.Brokers, plan.BrokerNames())
	scope.From, scope.Until, scope.Most = 2*clock.Second, 8*clock.Second, 2
	var lengths []int
	keys, values, faults := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i := range 30 {
		keys[string(gen.Key().Example(i))], values[string(gen.Value().Example(i))] = true, true
		faults[gen.Fault(scope).Example(i).String()] = true
		plan.Faults = gen.Schedule(scope).Example(i)
		equal(t, "a plan with the schedule", plan.Validate(), nil)
		lengths = append(lengths, len(plan.Faults))
	}
	equal(t, "the longest schedule", slices.Max(lengths), scope.Most)
	equal(t, "the examples differ", min(len(keys), len(values), len(faults)) > 5, true)
}

// A broker in another module can name the events that Trial's broker emits.
var _ engine.Fact = view.ACLAdded{}

func TestAnEngineInGo(t *testing.T) {
	var starts atomic.Int64
	mine := simtest.GoEngine{Name: "mine", KRaft: true, MaxBrokers: 1, New: func(n simtest.Node) engine.Program {
		starts.Add(1)
		return n.TrialBroker()
	}}
	loaded, err := mine.Load()
	if err != nil || loaded.Name != "mine" {
		t.Fatalf("Load returns %v, %v", loaded, err)
	}
	ofLoad := starts.Swap(0)
	t.Setenv("SIM_SEED", "3")
	simtest.CheckEngine(t, simtest.Config{Engine: mine, FaultsFor: 5 * time.Second})
	equal(t, "CheckEngine has run a plan on the engine", starts.Load() > ofLoad, true)
}
