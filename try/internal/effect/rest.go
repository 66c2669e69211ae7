package effect

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/try/internal/spec"
	"trial/try/internal/world"
)

// CheckRest checks that the services come to rest without faults. Without such a promise, it ends a wait only if no record gets its
// effect any more.
func (t *Tracker) CheckRest() {
	for _, kind := range []promise.Kind{promise.NoCrashLoop, promise.NoEndlessRebalancing} {
		if t.Spec.Promised(kind) {
			t.checkRest(kind, t.Calmed)
		} else if !t.tolerates() {
			t.checkRest(kind, max(t.Calmed, t.Progress, t.Begins[len(t.Begins)-1]))
		}
	}
}

// podCrashes is enough for six crashes with the longest back-off of the kubelet.
const podCrashes = 30 * time.Minute

// WatchCrashes ends each run that has had crashes. It waits until they have stopped, and fails if they do not. Crashes in the first
// minute after the faults do not count, because a correct service may exit until its dependencies have recovered.
func (t *Tracker) WatchCrashes() {
	if t.Spec.AllowsCrashLoops || t.lastCrash() < t.Begins[0] {
		return
	}
	t.Waits = "watches for further crashes"
	limit := longestBacklog + promise.RestTime
	if slices.ContainsFunc(t.Spec.Services, (*spec.Service).IsPod) {
		limit += podCrashes
	}
	t.Await(limit, func() bool {
		t.checkRest(promise.NoCrashLoop, max(t.Calmed, t.Begins[0])+world.SettleLimit)
		return t.Rests() || t.Now() > t.lastCrash()+promise.RestTime
	})
	t.Waits = ""
}

// lastCrash returns when a program has last failed by itself, or 0. A pod counts until its back-off and its probe have recovered.
func (t *Tracker) lastCrash() (at time.Duration) {
	at = t.Programs.Unsettled()
	for _, c := range t.Crashes() {
		at = max(at, c.At)
	}
	return at
}

func (t *Tracker) checkRest(kind promise.Kind, since time.Duration) {
	var f *promise.Failure
	if kind == promise.NoEndlessRebalancing {
		f = t.Witness.EndlessRebalancing(spec.Name(kind), since, len(t.Machines))
	} else if !t.Spec.AllowsCrashLoops {
		f = promise.CrashLoop(spec.Name(kind), t.Crashes(), since)
	}
	if f == nil || t.Over() {
		return
	}
	if repeated := t.Witness.RepeatedError([]string{f.Replica}, since); repeated != "" {
		f.Facts = append(f.Facts, repeated)
	}
	if kind == promise.NoCrashLoop && !t.Spec.Promised(kind) {
		t.Note("each trial checks for crash loops; no-crash-loop: false in the promises of a file, or --promise no-crash-loop=false, turns that off")
	}
	t.FailReplica(f)
}
