package scenario

import (
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// separateControllers puts the controllers on separate nodes if there are enough, so that a killed leader is
// never the active controller. Preferred leader elections are disabled, because they could end the
// time without a leader early.
func separateControllers(p *plan.Plan, _ *engine.Stream) {
	p.Offer("auto.leader.rebalance.enable", "false")
	if p.Brokers == plan.DefaultBrokers {
		p.Brokers = 2 * plan.DefaultBrokers
	}
	controllers := int32(3)
	if p.Brokers < 2*plan.DefaultBrokers {
		controllers = p.Brokers - plan.DefaultBrokers
	}
	for id := int32(1); id <= p.Brokers && controllers > 0; id++ {
		n := nodeOf(p, id)
		if n.Roles = plan.BrokerOnly; id <= controllers {
			n.Roles = plan.ControllerOnly
		}
	}
}

// leaderKills kills a leader and restarts it long after a new leader was elected. When the cluster
// has recovered, it kills the next leader.
func leaderKills(p *plan.Plan, s *engine.Stream) {
	_, greatest := p.RecoveryBounds()
	for at := plan.FaultsFrom + clock.Ms(s.Between(1000, 4000)); len(p.Faults) == 0 || at+greatest < p.For; at += greatest + clock.Ms(s.Between(6000, 12_000)) {
		t := p.Topics[s.Pick(len(p.Topics))]
		of := plan.PartitionName(t.Name, int32(s.Pick(int(t.Partitions))))
		p.Faults = append(p.Faults, faults.Fault{
			At: clock.Instant(at), Action: faults.Kill, For: greatest + clock.Second, Left: []faults.Target{{Node: faults.Leader, Of: of}},
		})
	}
}
