package runner

import (
	 "context"
	 "time"

	 "trial/sim/service/promise"
	 "trial/try/internal/report"
)


// The runs without shortcuts may take so much real time, and so many times as long as the run that has failed. A loop without
// progress would keep them busy for hours.
const plainRunsTake, plainRunsFactor = 15 * time.Second, 3

// plainSeeds is the most of these runs. A seed has another run without shortcuts, in which a race may end otherwise.
const plainSeeds = 3

// The notes about them.
const (
	needsShortcuts = "this failure counts, but it depends on timing, such as a rare race or a slow host: it has not repeated with --no-shortcuts, which makes all waits exact"
	plainRunEnded  = "a run with --no-shortcuts has not ended, so it is not known whether the failure repeats there"
)

// withoutShortcuts repeats a failed run without shortcuts, and adds a note unless the same promise is broken there.
func (t *trial) withoutShortcuts(ctx context.Context, o outcome) outcome {
	if o.Failure == nil || o.Verdict() == report.Stuck || t.o.RealTime || t.o.NoShortcuts || ctx.Err() != nil {
		return o
	}
	t.progress(0, "a run has failed; Trial checks whether that depends on timing")
	limited, cancel := context.WithTimeout(ctx, plainRunsTake+plainRunsFactor*o.took)
	defer cancel()
	note := plainRunEnded
	for i := range uint64(plainSeeds) {
		a := o.with(rechecking, o.Schedule)
		a.seed, a.without, a.waiting.Limit = o.Seed+i, shortcuts, limitedWait
		plain := t.execute(limited, a)
		isLoop := o.Failure.Kind == promise.Crashing // with the back-off of a pod, the limited wait for its records ends first
		if ctx.Err() != nil || plain.Failure != nil && (plain.Failure.Promise == o.Failure.Promise || isLoop) {
			return o
		} else if plain.Interrupted || plain.Err != nil {
			break
		}
		note = needsShortcuts
	}
	o.Notes = append(o.Notes, note)
	return o
}
