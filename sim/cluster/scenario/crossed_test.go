package scenario

import (
	"slices"
	"sync"
	"testing"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// crossedPlans are the first plans of a hunt.
var crossedPlans = sync.OnceValues(func() (plans []plan.Plan, err error) {
	plans = make([]plan.Plan, 1500)
	for i := 0; i < len(plans) && err == nil; i++ {
		seed := uint64(i + 1)
		plans[i], err = draw(seed, Options{Scenario: plan.All, Mode: GenericMode(seed), For: 15 * clock.Second})
	}
	return plans, err
})

func hasClient(is func(*plan.Client) bool) func(*plan.Plan) bool {
	return func(p *plan.Plan) bool { return xslices.Find(p.Clients, is) != nil }
}

func hasRole(r workload.Role) func(*plan.Plan) bool {
	return hasClient(func(c *plan.Client) bool { return c.Role == r })
}

func hasNode(is func(plan.Node) bool) func(*plan.Plan) bool {
	return func(p *plan.Plan) bool { return slices.ContainsFunc(p.Nodes, is) }
}

func hasFault(actions ...faults.Action) func(*plan.Plan) bool {
	return func(p *plan.Plan) bool {
		return xslices.Find(p.Faults, func(f *faults.Fault) bool { return slices.Contains(actions, f.Action) }) != nil
	}
}

// contents recognize features in a plan, without the tables that generated it.
var contents = map[string]func(*plan.Plan) bool{
	"transactions":     hasRole(workload.Transactor),
	"classic members":  hasClient(func(c *plan.Client) bool { return c.Role == workload.Worker && c.Protocol == client.ClassicProtocol }),
	"KIP-848 members":  hasClient(func(c *plan.Client) bool { return c.Protocol == client.ConsumerProtocol }),
	"share groups":     hasRole(workload.Sharer),
	"offset changes":   hasRole(workload.Keeper),
	"compacted topics": func(p *plan.Plan) bool { return p.Compacts(&p.Topics[0]) },
	"retention": func(p *plan.Plan) bool {
		return p.Config(&p.Topics[0], "retention.ms")+p.Config(&p.Topics[0], "retention.bytes") != ""
	},
	"flush of each batch": func(p *plan.Plan) bool { return p.Setting("log.flush.interval.messages") == "1" },
	"metadata snapshots":  func(p *plan.Plan) bool { return p.Setting("internal.metadata.log.segment.bytes") != "" },
	"directory moves":     hasRole(workload.Mover),
	"DeleteRecords":       hasRole(workload.Deleter),
	"random requests":     hasRole(workload.Requester),
	"other topics":        hasRole(workload.Admin),
	"config changes":      hasClient(func(c *plan.Client) bool { return c.Role == workload.Operator && c.Configs != 0 }),
	"upkeep":              hasClient(func(c *plan.Client) bool { return c.Upkeep != 0 }),
	"recreation":          (*plan.Plan).Recreates,
	"reassignment": hasClient(func(c *plan.Client) bool {
		return c.Role == workload.Operator && c.Recreate|c.Voters|c.Upkeep|c.Configs == 0
	}),
	"voter changes":        hasClient(func(c *plan.Client) bool { return c.Voters != 0 }),
	"separate controllers": hasNode(func(n plan.Node) bool { return n.Roles == plan.ControllerOnly }),
	"a broker leaves":      hasNode(func(n plan.Node) bool { return n.Until != 0 }),
	"racks":                hasNode(func(n plan.Node) bool { return n.Rack != "" }),
	"security":             (*plan.Plan).Secured,
	"rolling restarts":     hasFault(faults.Roll),
	"kills":                hasFault(faults.Kill),
	"pauses":               hasFault(faults.Pause),
	"power failures":       hasFault(faults.Power),
	"network faults":       hasFault(faults.Cut, faults.Clog, faults.Reset),
	"disk errors":          hasFault(faults.FailAppend, faults.FailSync, faults.FailRead, faults.FullDisk),
	"damaged disks":        hasFault(faults.Rot, faults.Misdirect, faults.LoseDisk),
	"late messages":        hasFault(faults.Late),
}

// rarePairs are the exceptions, each with its reason.
var rarePairs = map[[2]string]string{
	{"config changes", "flush of each batch"}: "the operator changes flush.messages, which ends the guarantee that these plans check",
	{"separate controllers", "voter changes"}: "alternatives of the quorum: the operator takes new voters from the brokers",
}

func TestEveryPairOfFeaturesMeets(t *testing.T) {
	plans, err := crossedPlans()
	if err != nil {
		t.Fatal(err)
	}
	has := map[string][]bool{}
	for name, in := range contents {
		for i := range plans {
			has[name] = append(has[name], in(&plans[i]))
		}
	}
	for a, withA := range has {
		for b, withB := range has {
			n := 0
			for i := range plans {
				if withA[i] && withB[i] {
					n++
				}
			}
			if why := rarePairs[[2]string{a, b}]; a < b && (n < len(plans)*2/100) != (why != "") {
				t.Errorf("%q and %q meet in %d of %d plans; a pair needs either 2 %% or an exception (%s)", a, b, n, len(plans), why)
			}
		}
	}
}

func TestCrossedPlansKeepTheOptions(t *testing.T) {
	single := &plan.Engine{Name: "single", Release: [2]int{3, 0}, Metadata: plan.FromRequests, MaxBrokers: 1, Driver: true}
	early := &plan.Engine{Name: "early", Release: [2]int{3, 3}, Metadata: plan.FromKRaft, KafkaLogs: true, Driver: true}
	for i, o := range []Options{
		{Brokers: 1}, {Brokers: 3}, {Brokers: 7}, {NoClients: true}, {For: clock.Second}, {Acks: "1"},
		{Topics: []plan.Topic{{Name: "orders", Partitions: 2, Replicas: 3}}},
		{Set: []plan.Setting{{Key: "replica.lag.time.max.ms", Value: "7777"}, {Key: "log.index.interval.bytes", Value: "77"}}},
		{Engine: single, For: Rounds(1)}, {Engine: early, For: Rounds(1)}, {Engine: oldest, For: Rounds(1)}, {Engine: newest, For: Rounds(1)},
	} {
		for seed := range uint64(sweep.Runs(t, 10)) {
			o.Scenario, o.Mode = plan.All, GenericMode(seed)
			p, err := Draw(seed, o)
			if err != nil {
				t.Errorf("options %d, seed %d: %v", i, seed, err)
				break
			}
			p = p.Updated()
			changed := slices.ContainsFunc(o.Set, func(s plan.Setting) bool { return p.Setting(s.Key) != s.Value })
			if changed || o.Brokers != 0 && p.Brokers != o.Brokers || o.Topics != nil && len(p.Topics) != 1 || o.NoClients && len(p.Clients) > 0 {
				t.Fatalf("options %d, seed %d:\n%s", i, seed, p)
			}
		}
	}
}
