package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/climate"
	"trial/sim/cluster/plan"
)

// ensembleScenarios are those that name no feature of Kafka.
var ensembleScenarios = []string{plan.Core, plan.Mixed, plan.All, Situations}

// drawEnsemble generates a plan for ZooKeeper alone.
func drawEnsemble(seed uint64, o Options) (plan.Plan, error) {
	p := plan.Plan{
		Seed: seed, Scenario: cmp.Or(o.Scenario, plan.Mixed), Mode: cmp.Or(o.Mode, plan.Budget), For: cmp.Or(o.For, Rounds(DefaultRounds)),
		Brokers: cmp.Or(o.Brokers, plan.DefaultBrokers), Mutant: o.Mutant, Topics: o.Topics,
	}
	if !slices.Contains(ensembleScenarios, p.Scenario) {
		return p, fmt.Errorf("the engine %s has no scenario %q; leave it out", o.Engine.Name, p.Scenario)
	}
	if err := p.CheckSize(); err != nil {
		return p, err
	}
	p.SetEngine(o.Engine)
	s := engine.NewStream(seed, "plan/ensemble")
	p.Net, p.Disk = climate.DrawNet(s), climate.DrawDisk(s)
	drawZNodeLoad(&p, s)
	if p.Scenario == Situations {
		quickenEnsemble(&p, s)
	}
	err := Override(&p, Options{Set: o.Set, Acks: o.Acks}) // before the faults, whose lengths follow from the timeouts
	if err != nil {
		return p, err
	}
	drawEnsembleFaults(&p, engine.NewStream(seed, "plan/faults"))
	return p, p.Validate()
}

// quickenEnsemble lets servers and clients give up on a silent server within a second.
func quickenEnsemble(p *plan.Plan, s *engine.Stream) {
	p.Net = plan.Net{Latency: clock.Ms(s.Between(1, 4)), Jitter: clock.Millisecond, BytesPerMs: 100_000, TCPTimeout: 5 * clock.Second}
	p.Disk = plan.Disk{Latency: 50 * clock.Microsecond, Sync: clock.Ms(s.Between(1, 20)), BytesPerMs: 500_000}
	for _, c := range settingsOf("tickTime=200 syncLimit=3 initLimit=5 cnxTimeout=500") {
		p.Offer(c.Key, c.Value)
	}
	for i := range p.Clients {
		p.Clients[i].SessionMs, p.Clients[i].EveryMs = 1200, 200
	}
}

// overrideEnsemble applies Set, whose keys are those of zoo.cfg.
func overrideEnsemble(p *plan.Plan, o Options) error {
	if o.Acks != "" {
		return fmt.Errorf("the engine %s has no producers; leave out acks", p.Engine.Name)
	}
	for _, s := range o.Set {
		p.Set(s.Key, s.Value)
	}
	return nil
}

// drawZNodeLoad adds a client for each server, and limits that this light load reaches.
func drawZNodeLoad(p *plan.Plan, s *engine.Stream) {
	keys := int(s.Between(1, 3))
	for i := range max(p.Brokers, 2) {
		c := workload.Default(workload.ZNodes)
		c.Keys, c.EveryMs, c.SessionMs = keys, int(s.Between(150, 600)), int(s.Between(2000, 8000))
		p.Clients = append(p.Clients, plan.Client{Name: fmt.Sprint("c", i+1), Config: c})
	}
	if s.Chance(1, 2) {
		p.Offer("snapCount", strconv.FormatInt(s.Between(20, 200), 10))
	}
	if s.Chance(1, 4) { // a follower would have to miss 500 transactions for that
		p.Offer("forceSnapshotSync", "true")
	}
}

// drawEnsembleFaults generates rounds of faults, which may hit all servers at once: ZooKeeper syncs before it acknowledges.
func drawEnsembleFaults(p *plan.Plan, s *engine.Stream) {
	scope := faults.Scope{
		Brokers: p.BrokerNames(), Clients: p.ClientNames(), Files: plan.EnsembleFiles, FileDraw: engine.NewStream(p.Seed, "plan/files"),
		From: clock.Instant(min(firstRound, p.For/4)), Until: clock.Instant(p.For), Hard: true,
	}
	p.Faults = xslices.Filter(faults.Draw(s, faults.DrawClimate(s, scope), scope), func(f faults.Fault) bool {
		return slices.Contains(zooKeeperFaults, f.Action) || f.Action == faults.SlowDisk
	})
	drawRounds(p, s)
}
