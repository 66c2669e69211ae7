package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/climate"
	"trial/sim/cluster/where"
)

// gap is a line of a plan that its engine cannot run.
type gap struct {
	line, why string
	drop      func() // takes it out of a generated plan; may be nil
}

// mostGaps is the number of lines that an error lists.
const mostGaps = 8

func (p *Plan) validateEngine() error {
	if p.Engine == nil || p.Engine.Driver == nil {
		return nil
	}
	lines := xslices.Map(p.gaps(), func(g gap) string { return fmt.Sprintf("\n  %s: %s", g.line, g.why) })
	if len(lines) > mostGaps {
		lines = append(lines[:mostGaps], fmt.Sprintf("\n  and %d more", len(lines)-mostGaps))
	}
	if len(lines) > 0 {
		return fmt.Errorf("the engine %s cannot run these lines of the plan; remove them, or choose another engine:%s", p.Engine.Name, strings.Join(lines, ""))
	}
	return nil
}

// FitEngine takes out of a generated plan what its engine cannot run, lacks or ignores.
func (p *Plan) FitEngine() {
	p.ELR = p.ELR && p.Engine.hasELR()
	if !p.Engine.hasTxnV2() {
		p.Txn = 0
	}
	p.Buggify = false
	p.fitOffer()
	p.Settings = slices.DeleteFunc(p.Settings, func(s Setting) bool { return p.Engine.ignores(s.Key) })
	p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool { return p.EngineRefuses(&f) != "" })
	for {
		g := xslices.Find(p.gaps(), func(g *gap) bool { return g.drop != nil })
		if g == nil {
			break
		}
		g.drop()
	}
	p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool { // it may name a client that is gone
		return CheckNodes(p, faults.Schedule{f}) != nil
	})
}

func (p *Plan) gaps() (list []gap) {
	e := p.Engine
	add := func(applies bool, line, why string, drop func()) {
		if applies {
			list = append(list, gap{line, why, drop})
		}
	}
	add(e.MaxBrokers > 0 && int32(len(p.Hosts())) > e.MaxBrokers, fmt.Sprint("brokers ", p.Brokers), fmt.Sprint("the engine has at most ", e.MaxBrokers), nil)
	add(p.Mutant != "", "mutant "+p.Mutant, "mutants are bugs in Trial's own engine", nil)
	add(p.Audited() || p.Secured(), "user, acl, quota", "only Trial's own engine runs with users, ACLs and quotas", nil)
	add(p.Start != Start{}, "start "+climate.PrintFields(p.Start.fields()), "only Trial's own engine starts with prepared logs", func() { p.Start = Start{} })
	add(p.KRaft > 0 && (e.Metadata != FromKRaft || !e.Since(3, 9)), "kraft 1", "voters in the log need KRaft of Kafka 3.9", func() { p.KRaft = 0 })
	for _, n := range p.Nodes {
		add(n.Volumes > 1 && e.Metadata == FromKRaft && !e.Since(3, 7), "node "+n.String(), "with KRaft, several volumes need Kafka 3.7", nil)
		add(n.Roles == ControllerOnly && e.Metadata == FromRequests, "node "+n.String(), "the engine has no controllers", nil)
	}
	for i, s := range p.Settings {
		add(ownConfig(s.Key), "set "+s.Key+"="+s.Value, "only Trial's own engine has this config", func() { p.Settings = slices.Delete(p.Settings, i, i+1) })
	}
	for i := range p.Topics {
		t := &p.Topics[i]
		for k, s := range t.Configs {
			add(e.ignores("log."+s.Key) || e.ignores("log.cleaner."+s.Key), "topic "+t.Name+" "+s.Key+"="+s.Value, "the engine is older than this config",
				func() { t.Configs = slices.Delete(t.Configs, k, k+1) })
		}
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		add(c.Recreate != 0, "client "+c.Name+" recreate=1", "the run cannot see when each broker has replaced a topic", func() { c.Recreate = 0 })
		add(c.Reuse != 0 && !e.HasTopicIDs(), "client "+c.Name+" reuse=1", "topics of one name need the topic ids of Kafka 2.8", func() { c.Reuse = 0 })
		for _, need := range c.Needs() {
			why := fmt.Sprintf("%s needs Kafka %d.%d", need.What, need.Major, need.Minor)
			if need.KRaft {
				why += " with KRaft"
			}
			add(!e.Since(need.Major, need.Minor) || need.KRaft && e.Metadata == FromZooKeeper, "client "+c.Name, why, func() {
				if need.Drop == nil {
					p.Clients = slices.Delete(p.Clients, i, i+1)
				} else if need.Drop(&c.Config); c.OldestRelease() == 0 {
					c.Release = 0
				}
			})
		}
	}
	for _, f := range p.Faults {
		if why := p.EngineRefuses(&f); why != "" {
			add(true, f.When()+" "+f.String(), why, nil)
		}
	}
	return slices.Concat(list, p.offerGaps(), p.versionGaps())
}

func ownConfig(key string) bool {
	return strings.HasPrefix(key, "trial.") || key == configs.InternalOffsetsRetention
}

func (e *Engine) has(need catalog.Need) bool {
	switch need {
	case catalog.KRaft:
		return e.Metadata == FromKRaft
	case catalog.Controller:
		return e.Metadata != FromRequests
	case catalog.Proposals:
		return e.Metadata != FromRequests && e.Since(2, 7)
	case catalog.Admin:
		return e.Metadata != FromRequests && e.Since(2, 4)
	case catalog.Clocks:
		return e.Described
	case catalog.Logs:
		return e.KafkaLogs
	}
	return need == catalog.Nothing
}

// EngineRefuses returns why the engine of the plan cannot have a fault; "" if it can.
func (p *Plan) EngineRefuses(f *faults.Fault) (why string) {
	if p.Engine == nil {
		return ""
	}
	if p.Engine.IsEnsemble() {
		return ensembleRefuses(f)
	}
	if p.Engine.Promise() == InMemory && f.Action.Downs() && slices.ContainsFunc(f.Left, func(t faults.Target) bool { return NamesBrokers(p, t) }) {
		return BeyondPromise(p, f.Action)
	}
	needs := []catalog.Need{where.OfAction(catalog.Engines, *f).Need, needFor(f.After.Kind), needFor(f.Before.What)}
	if f.Class != HeartbeatClass || slices.ContainsFunc(f.Left, func(t faults.Target) bool { return NamesBrokers(p, t) }) {
		needs = append(needs, classNeeds(strings.TrimSuffix(f.Class, AnswerSuffix)))
	}
	for _, s := range f.Steps {
		needs = append(needs, needFor(s.Event.What), classNeeds(strings.TrimSuffix(s.Event.Class, AnswerSuffix)))
	}
	if f.Timer.Class != "" {
		needs = append(needs, needFor(where.AtTimer))
	}
	if f.File.Kind != "" {
		needs = append(needs, needFor(where.AtFile))
	}
	if slices.ContainsFunc(slices.Concat(f.Left, f.Right), func(t faults.Target) bool { return t.Node == faults.Controller }) {
		needs = append(needs, catalog.Controller)
	}
	if lacking := xslices.Find(needs, func(need *catalog.Need) bool { return !p.Engine.has(*need) }); lacking != nil {
		return lacking.String()
	}
	return ""
}

// needFor returns what another engine needs for a part of a fault.
func needFor[W where.Word](word W) catalog.Need { return where.Of(catalog.Engines, word).Need }

// classNeeds returns what an engine needs to send the requests of a class.
func classNeeds(name string) catalog.Need {
	c := xslices.Find(HoldClasses, func(c *HoldClass) bool { return c.Name == name })
	switch {
	case name == "alter-partition":
		return catalog.Proposals
	case name == ReplicationClass || name == "markers":
		return catalog.Controller
	case name == QuorumFetchClass || c != nil && c.From == FromBrokers:
		return catalog.KRaft
	}
	return catalog.Nothing
}
