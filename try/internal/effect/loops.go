package effect

import (
	"time"

	"trial/internal/service/promise"
	"trial/internal/service/spec"
	"trial/try/internal/ruling"
)

// watchLoops makes every wait of the run apply the rule against endless redelivery.
func (t *Tracker) watchLoops() {
	if t.w.Spec.AllowsCrashLoops && !t.w.Spec.Promised(promise.NoEndlessRebalancing) {
		return
	}
	isDue := false
	t.w.Witness.WatchLoops(func() { isDue = true })
	t.w.OnTick = func() {
		if !isDue {
			return
		}
		isDue = false
		t.Update()
		if f := t.loops().Check(); f != nil {
			t.w.Accept(ruling.Ruling{Failure: ruling.OfReplica(f)})
		}
	}
}

func (t *Tracker) loops() promise.Loops {
	var allowed time.Duration
	for _, f := range t.flows {
		allowed = max(allowed, f.Within)
	}
	return promise.Loops{Witness: t.w.Witness, Now: t.w.Now(), Allowed: allowed, Recovered: t.w.Recovered(), Surroundings: t.Observe().Surroundings, Exits: t.w.Exits(), Name: spec.Name,
		NewResult: func(string) time.Duration { return t.progress },
		Effects: func() (all []promise.Effect) {
			for _, log := range t.Logs() {
				all = append(all, log.Effects...)
			}
			return all
		},
	}
}

// AwaitLoops waits until a loop that may have begun has either ended or failed the run.
func (t *Tracker) AwaitLoops() {
	thorough := t.w.Spec.Promised(promise.NoEndlessRebalancing)
	for end := t.w.Now() + promise.LongestLoopWatch; !t.w.Over() && !t.w.RealTime && t.w.Now() < end && t.loops().Unresolved(thorough); {
		t.w.TellWait("watching for more redeliveries")
		t.Watch(time.Second)
	}
	t.w.TellWait("")
}
