package why

import (
	"slices"
	"sort"

	"trial/clock"
	"trial/sim/cluster/run"
)

// grain is how exactly SearchRuns finds a turn between two events.
const grain = clock.Instant(clock.Millisecond)

// SearchRuns finds the turn of a run that no plan describes, such as one with programs. fails reports whether a future fails in
// the same way. Such runs are expensive, so it first tries the times of a few events, which must include the end of the run. It
// searches between two of them only if the failure was inevitable before the later one.
func SearchRuns(events []clock.Instant, fails func(run.Branch) bool, o Options) Turn {
	o.Fails = fails
	s := searchWith(o)
	s.turn.Whole = true
	times := slices.Compact(slices.Sorted(slices.Values(append([]clock.Instant{0}, events...))))
	i := sort.Search(len(times)-1, func(i int) bool { return s.inevitable(times[i]) })
	after := times[i]
	if i > 0 {
		before := times[i-1]
		for next := after - grain; after-before > grain; next = before + (after-before)/2 {
			decided := s.inevitable(next)
			if decided {
				after = next
			} else {
				before = next
			}
		}
		s.turn.Before = s.whole(before)
	}
	s.turn.After = s.whole(after)
	return s.end()
}
