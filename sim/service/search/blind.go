package search

import (
	"context"

	"trial/clock"
)

// negligible is the Outcome.Blind below which a further run isn't worth its cost.
const negligible = 0.01

// watchShifts are seconds apart, so that a client with long pauses also has other operations around the loss.
var watchShifts = []clock.Duration{4370 * clock.Millisecond, 9650 * clock.Millisecond, 16100 * clock.Millisecond}

// watched runs an attempt. A scenario that has passed, but may have missed a loss by chance, runs again with shifted fault times. The
// first run that doesn't pass decides. The few shifts bound the cost for a client that rarely reads, which has the gap writes-not-read.
func watched(ctx context.Context, a Attempt, run func(context.Context, Attempt) *Outcome) *Outcome {
	first := run(ctx, a)
	if first.Result != Pass || a.Situation == nil {
		return first
	}
	a.Confirms, a.HandsOver = true, false
	for i, blind := 0, first.Blind; i < len(watchShifts) && blind >= negligible; i++ {
		other := run(ctx, a.shifted(watchShifts[i]))
		if other.Result != Pass || len(other.Met.Accepted) > 0 {
			return other
		}
		blind *= other.Blind
	}
	return first
}
