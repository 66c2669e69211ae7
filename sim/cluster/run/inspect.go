package run

import (
	"trial/engine"
	"trial/engine/kafka"
	"trial/sim"
)

// inconsistent inspects the memory of one broker, each in its turn, and ends the run if it breaks an invariant.
func (r *run) inconsistent() bool {
	if !r.Plan.Inspect || r.o.BlackBox || !r.panel.KnowsMetadata() {
		return false
	}
	id := 1 + int32(int64(r.Now())/int64(slice)%int64(r.Plan.Brokers))
	b := r.Broker(id)
	if b == nil {
		return false
	}
	why := kafka.Inconsistency(b)
	if why != "" {
		r.Fail(sim.Violation{Rule: "ASSERT", Node: engine.NodeID(id), Reason: "broken invariant: " + why})
	}
	return why != ""
}
