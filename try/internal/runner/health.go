package runner

import (
	"slices"
	"time"

	"trial/sim/service/promise"
)

// The limits of checkHealth. Two instances that fence each other may need a session timeout for each turn.
const healthEvery, longestHealthCheck = 2 * time.Second, 30 * time.Minute

// checkHealth keeps a run without faults under load for as long as its services crash, fence each other, rebalance or have their
// commits rejected. A healthy run has none of that after its first record, and so takes no longer.
func (r *run) checkHealth() {
	if len(slices.Concat(r.a.Schedule...)) > 0 || r.w.Over() || r.w.RealTime || r.effects.LastTrouble() <= r.firstSent {
		return
	}
	r.w.Enter("watching for recurring crashes and rebalances without faults")
	for end := r.w.Now() + longestHealthCheck; !r.w.Over() && r.w.Now() < min(end, r.effects.LastTrouble()+promise.RestTime); {
		for k, l := range r.w.Spec.Loads {
			if !l.Finite {
				r.traffic.SendOne(k)
			}
		}
		r.effects.Watch(healthEvery)
		r.w.Accept(r.effects.CheckHealth(r.firstSent))
	}
}
