package effect

import (
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// watchLoops makes every wait of the run apply the rule against endless redelivery.
func (t *Tracker) watchLoops() {
	if t.w.Spec.AllowsCrashLoops && !t.w.Spec.Promised(promise.NoEndlessRebalancing) {
		return
	}
	isDue := false
	t.w.Witness.WatchLoops(func() { isDue = true })
	t.w.OnTick = append(t.w.OnTick, func() {
		if !isDue {
			return
		}
		isDue = false
		t.Update()
		if f := t.Observe().Loop(); f != nil {
			t.w.Accept(ruling.Ruling{Failure: ruling.OfReplica(f)})
		}
	})
}

// AwaitLoops is sequence.Host.AwaitLoops.
func (t *Tracker) AwaitLoops() {
	if !t.w.RealTime {
		t.host("watching for more redeliveries").AwaitLoops(t.w.Spec.Promised(promise.NoEndlessRebalancing), promise.LongestLoopWatch)
	}
}
