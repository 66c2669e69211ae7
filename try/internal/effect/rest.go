package effect

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// CheckRest checks that the services come to rest without faults. Without such a promise, it ends a wait only if no record gets its
// effect any more.
func (t *Tracker) CheckRest() (v ruling.Ruling) {
	for _, kind := range checker.RestKinds {
		if t.w.Spec.Promised(kind) {
			v.Add(checker.Rest(t.Observe(), kind, t.w.Calmed()))
		} else if !t.Tolerates() {
			v.Add(checker.Rest(t.Observe(), kind, max(t.w.Calmed(), t.progress, t.w.Began(t.w.Round()))))
		}
	}
	return v
}

// podCrashes is enough for six crashes with the longest back-off of the kubelet.
const podCrashes = 30 * time.Minute

// WatchCrashes ends each run that has had crashes. It waits until they have stopped, and fails if they do not. As with redelivery loops,
// they count once the faults have stopped mattering, because a correct service may exit until its dependencies have recovered.
func (t *Tracker) WatchCrashes() (v ruling.Ruling) {
	if t.w.Spec.AllowsCrashLoops || t.lastCrash() < t.w.Began(0) {
		return v
	}
	t.w.TellWait("watching for more crashes")
	limit := longestBacklog + promise.RestTime
	if slices.ContainsFunc(t.w.Spec.Services, (*spec.Service).IsPod) {
		limit += podCrashes
	}
	t.w.Await(limit, func() bool {
		seen := t.Observe()
		v.Add(checker.Rest(seen, promise.NoCrashLoop, max(seen.Log.Recovered(), t.w.Began(0)+world.SettleLimit)))
		return v.Failed() || t.w.Rests() || t.w.Now() > t.lastCrash()+promise.RestTime
	})
	t.w.TellWait("")
	return v
}

// lastCrash returns when a program has last failed by itself, or 0. A pod counts until its back-off and its probe have recovered.
func (t *Tracker) lastCrash() (at time.Duration) {
	at = t.w.Programs.Unsettled()
	for _, c := range t.w.Crashes() {
		at = max(at, c.At)
	}
	return at
}
