package search

import "context"

// negligible is the Outcome.Blind below which a further run isn't worth its cost.
const negligible = 0.01

// watched runs an attempt. A scenario that has passed, but may have missed a loss by chance, runs again with shifted fault times. The
// first run that doesn't pass decides. The few shifts bound the cost for a client that rarely reads, which has the gap writes-not-read.
func watched(ctx context.Context, a Attempt, run func(context.Context, Attempt) *Outcome) *Outcome {
	first := run(ctx, a)
	if first.Result != Pass || a.Situation == nil {
		return first
	}
	a.Confirms, a.HandsOver = true, false
	for i, blind := 0, first.Blind; i < len(shifts) && blind >= negligible; i++ {
		other := run(ctx, a.shifted(shifts[i]))
		if other.Result != Pass || len(other.Met.Accepted) > 0 {
			return other
		}
		blind *= other.Blind
	}
	return first
}
