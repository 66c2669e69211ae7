package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/ask"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/situation"
)

// drawForDescribed generates a plan with what the first run of a described engine has found.
func drawForDescribed(seed uint64, o Options) (plan.Plan, error) {
	e := o.Engine
	o.For += e.Delay()
	if e.OwnDesign() && o.Scenario != plan.Fleet {
		o.Brokers = cmp.Or(o.Brokers, plan.DefaultBrokers)
	}
	p, err := draw(seed, o)
	if err != nil {
		return p, err
	}
	if why := lacksSubject(&p, e); why != "" {
		return p, fmt.Errorf("the engine %s cannot run the scenario %s: %s", e.Name, p.Scenario, why)
	}
	if e.OwnDesign() {
		withoutKafkasDesign(&p, &o)
	}
	fitPlan(&p, e)
	s := engine.NewStream(seed, "plan/rounds")
	switch p.Scenario {
	case plan.Comparable: // it keeps its faults
	case Situations:
		lightenSituations(&p)
		drawSituations(&p, s)
	default:
		drawSequence(&p, s)
	}
	drawUpgrade(&p, s)
	err = Override(&p, Options{Set: o.Set}) // what the user has asked for is not dropped, but refused
	return p, err
}

// lightenSituations gives less work to a broker with a store or with replication of its own, because each request costs it several
// calls. A standstill keeps that load up for minutes.
func lightenSituations(p *plan.Plan) {
	if !plan.HasServices(p) && (p.Brokers == 1 || !p.Engine.OwnDesign()) {
		return
	}
	spare := []string{"offsets-2", "offsets-3", "offsets-4", "reader", "acks-one", "bank-2", "early"}
	p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return slices.Contains(spare, c.Name) })
	producers(p, func(c *plan.Client) {
		if c.Name == situation.BurstClient {
			c.Records /= 8
		} else {
			c.Rate, c.Burst = min(c.Rate, 6), min(c.Burst, 3)
		}
	})
}

// subjectFeatures are the features without which a scenario would test something else than its name says.
var subjectFeatures = map[string]string{
	"transactions": plan.Transactions, flawed: plan.Transactions, "pipelines": plan.ExactlyOnce, "groups": plan.Groups, "jbod": plan.DirectoryMoves,
	"reassignment": plan.Reassignments, plan.Fleet: plan.Reassignments, plan.Upkeep: plan.ConfigChanges,
}

// lacksSubject returns why an engine cannot show what the scenario of a plan is about, or "".
func lacksSubject(p *plan.Plan, e *plan.Engine) string {
	switch {
	case p.Scenario == "compaction":
		return e.LacksConfig(plan.CleanupPolicy)
	case e.Promise() == plan.InMemory && slices.ContainsFunc(plan.OwnFaults(p), faults.Action.Downs):
		return "it ends the process of a broker, which has durability: memory"
	case p.Scenario == plan.Access:
		return "only Trial's own engine runs with users, ACLs and quotas"
	case p.Scenario == plan.Fleet && e.MaxBrokers > 0 && p.Brokers > e.MaxBrokers:
		return "it adds a broker beyond max_brokers"
	case (p.Scenario == "voters" || p.Scenario == plan.Comparable) && e.OwnDesign():
		return "it needs Kafka's metadata quorum"
	case p.Scenario == "share" && !e.Since(4, 2):
		return `it needs share groups; if the broker has them, write kafka: "4.2"`
	case p.Scenario == "share":
		return e.Offered().Versions.Lacks(ask.Versions{kmsg.ShareFetch: 1})
	}
	return e.Lacks(subjectFeatures[p.Scenario])
}

// withoutKafkasDesign takes out what tests the inside of Kafka or its exact limits, and what no client of today sends.
func withoutKafkasDesign(p *plan.Plan, o *Options) {
	if slices.ContainsFunc(p.Nodes, func(n plan.Node) bool { return n.Roles != plan.DefaultRoles }) && o.Brokers > 0 {
		p.Brokers, p.Nodes = o.Brokers, nil
	}
	// The rules would rely on these configs, but they may not reach the broker.
	p.Withdraw("log.flush.interval.messages", producerExpiration)
	// One request may need many syncs, or many round trips to a store.
	p.Net.Latency, p.Net.Jitter, p.Disk.Sync = min(p.Net.Latency, 2*clock.Millisecond), min(p.Net.Jitter, clock.Millisecond), min(p.Disk.Sync, 4*clock.Millisecond)
	p.Names = nil
	for i := range p.Topics {
		if t := &p.Topics[i]; freeTopics(o) {
			t.Name = workload.TopicName(i)
			t.Withdraw(plan.SegmentBytes, "message.timestamp.after.max.ms")
		}
	}
	p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool { // it may name a topic by its former name
		return slices.ContainsFunc(slices.Concat(f.Left, f.Right), func(t faults.Target) bool { return t.Of != "" && !slices.Contains(p.PartitionNames(), t.Of) })
	})
	p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool {
		return c.Role == workload.Requester || c.Voters != 0 || c.Role == workload.Compacter && o.Engine.LacksConfig(plan.CleanupPolicy) != ""
	})
	for i := range p.Clients {
		c := &p.Clients[i]
		c.FirstSequence, c.KeepMs, c.Old, c.Describe = 0, 0, 0, 0
		c.Difficult &^= workload.DifficultFarTimes
		if c.Role == workload.Lister {
			c.EveryMs = max(c.EveryMs, 600)
		}
	}
	if p.Scenario == plan.Core {
		focusCore(p, o.Engine)
	}
	if o.Engine.Promise().OnOneNode() {
		p.Minority = plan.Minority{}
	}
}

// focusCore spends the few runs of the default on what most applications use.
func focusCore(p *plan.Plan, e *plan.Engine) {
	classic := p.Seed%4 != 3 // a crash in the protocol of KIP-848 must not end most runs
	for i := range p.Clients {
		switch c := &p.Clients[i]; {
		case c.Role == workload.Producer: // a record is then nearly always in flight or in an open transaction
			c.Burst = 2
		case c.Role == workload.Worker && classic:
			c.Protocol, c.Pattern = client.ClassicProtocol, 0
		case c.Role == workload.Zombie && classic:
			c.Members = 0
		}
	}
	if e.Lacks(plan.ExactlyOnce) != "" { // both groups would do the same
		p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return c.Group == 2 })
	}
}
