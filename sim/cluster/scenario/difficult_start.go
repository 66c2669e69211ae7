package scenario

import (
	"math"
	"slices"

	"trial/engine"
	"trial/sim/cluster/plan"
)

// drawStart makes one in six plans start with numbers near a limit, as a cluster has after years.
func drawStart(p *plan.Plan, s *engine.Stream) {
	if !s.Chance(1, 6) {
		return
	}
	near := func(limits ...int64) int64 { return limits[s.Pick(len(limits))] - s.N(30) }
	for p.Start == (plan.Start{}) {
		if s.Chance(1, 2) {
			p.Start.LeaderEpoch = int32(near(1<<8, 1<<15, 1<<16, plan.MaxStart))
		}
		if s.Chance(1, 2) {
			p.Start.ProducerID = near(1<<31, 1<<32, 1<<53, math.MaxInt64-1<<30)
		}
		if p.Txn == 2 && p.Transacts() && s.Chance(1, 2) {
			p.Start.ProducerEpoch = int32(near(1<<8, math.MaxInt16-1, math.MaxInt16-1))
		}
		if p.Transacts() && s.Chance(1, 2) {
			p.Start.Generation = int32(near(1<<8, 1<<15, 1<<16, plan.MaxStart))
		}
		if s.Chance(1, 2) {
			p.Start.Offset = near(1<<31, 1<<32, 1<<53, plan.MaxStartOffset)
		}
	}
}

// fitStart keeps a plan from having no records. A prepared cluster begins without leaders, and a change of
// min.insync.replicas at that time would leave all partitions offline (case U).
func fitStart(p *plan.Plan) {
	if p.Start != (plan.Start{}) && slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Upkeep > 0 }) && !isRepaired(p) {
		p.Start = plan.Start{}
	}
}
