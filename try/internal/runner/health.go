package runner

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/search"
)

// The limits of watchHealth. Two instances that fence each other may need a session timeout for each turn.
const healthEvery, longestHealthCheck = 2 * time.Second, 30 * time.Minute

// checkHealth follows the warm-up. A healthy run has no trouble after its first record, and so takes no longer.
func (r *run) checkHealth() {
	if r.w.Over() || r.w.RealTime {
		return
	}
	_, trouble := r.effects.CheckHealth(r.firstSent)
	if trouble > 0 && (len(slices.Concat(r.a.Schedule...)) == 0 || r.isUnhealthyWithoutFaults()) {
		r.watchHealth()
	}
}

// isUnhealthyWithoutFaults makes the fault-free run that hand-written faults lack. Watching this run instead would move its faults
// even if the services are healthy. A replay must show the failure that it was printed for.
func (r *run) isUnhealthyWithoutFaults() bool {
	if t := r.trial; t.spec.Schedule == nil || t.o.Replays || t.o.Reruns || len(r.a.Schedule.Shape()) > 0 {
		return false
	}
	fails, _ := observe(r.w.Ctx, r.trial, attempt{Attempt: search.Attempt{Purpose: pacing, Seed: r.a.Seed}}, func(calm *run) bool {
		calm.warmUp()
		calm.watchHealth()
		return calm.w.Outcome().Failure != nil
	})
	return fails
}

// watchHealth keeps the services under load for as long as they crash, fence each other, rebalance or have their commits rejected.
func (r *run) watchHealth() {
	r.w.Enter("watching for recurring crashes and rebalances without faults")
	end := r.w.Now() + longestHealthCheck
	r.trickleWhile(func() bool {
		v, trouble := r.effects.CheckHealth(r.firstSent)
		r.w.Accept(v)
		return r.w.Now() < min(end, trouble+promise.RestTime)
	}, func() { r.effects.Watch(healthEvery) })
}
