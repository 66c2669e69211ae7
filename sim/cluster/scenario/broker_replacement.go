package scenario

import (
	"strconv"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// fleet has three nodes with both roles, and several brokers. During the fault phase one broker
// joins and another one leaves.
func fleet(p *plan.Plan, s *engine.Stream) {
	quick(p, s)
	if p.Brokers == plan.DefaultBrokers {
		p.Brokers = int32(s.Between(5, 7))
	}
	joinAndLeave(p, s, plan.DefaultBrokers+1)
	if half := p.For.Ms() / 2; s.Chance(1, 2) {
		at := clock.Instant(clock.Ms(s.Between(half/4, half)))
		p.Updates = append(p.Updates,
			plan.Update{At: at, Setting: plan.Setting{Key: "replica.lag.time.max.ms", Value: strconv.FormatInt(s.Between(1500, 5000), 10)}},
			plan.Update{At: at, Setting: plan.Setting{Key: "log.index.interval.bytes", Value: strconv.FormatInt(s.Between(0, 8192), 10)}})
	}
}

// replaceBroker adds two brokers to any cluster: one joins during the fault phase, and the other one leaves.
func replaceBroker(p *plan.Plan, s *engine.Stream) {
	p.Brokers += 2
	joinAndLeave(p, s, p.Brokers-1)
}

// joinAndLeave makes the nodes from first on brokers only. The first of them leaves, and the last one joins.
func joinAndLeave(p *plan.Plan, s *engine.Stream, first int32) {
	half := p.For.Ms() / 2
	for id := first; id <= p.Brokers; id++ {
		n := plan.Node{ID: id, Roles: plan.BrokerOnly}
		switch id {
		case first:
			n.Until = clock.Instant(clock.Ms(s.Between(half/2, half*3/2)))
		case p.Brokers:
			n.From = clock.Instant(clock.Ms(s.Between(half/4, half)))
		}
		p.Nodes = append(p.Nodes, n)
	}
}

// drawReplacement adds a permanent failure of the leaving broker in one of two plans. Then the
// joining broker replaces it under another id.
func drawReplacement(p *plan.Plan, s *engine.Stream) {
	leaving := xslices.Find(p.Nodes, func(n *plan.Node) bool { return n.Until != 0 })
	if leaving == nil || !s.Chance(1, 2) {
		return
	}
	p.Faults = append(p.Faults, faults.Fault{
		At: max(0, leaving.Until.Add(-clock.Ms(s.Between(100, 3000)))), Action: faults.Lose, For: p.For, Left: []faults.Target{{Node: plan.NodeName(leaving.ID)}},
	}).Sorted()
}
