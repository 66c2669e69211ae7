package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/sim/service/ledger"
)

// wait is the time from the acknowledgement of a record to its first effect, or to the first commit that passes it.
type wait struct{ from, to time.Duration }

// LongestStandstill returns the longest time after since in which the oldest waiting record got neither its effect nor a commit.
// A record that never gets either does not count.
func (w *Witness) LongestStandstill(since time.Duration, records Records, effects []Effect) time.Duration {
	first := map[string]time.Duration{}
	for _, x := range ledger.Attribute(effects, w.Sent()) { // Trial's reader meets the faults too, and may see an effect late
		first[x.ID] = min(x.At, cmp.Or(first[x.ID], x.At))
	}
	commitOf := w.EventsOf(history.CommitInvoked).FirstCommits()
	var waits []wait
	for _, r := range records {
		done := first[r.ID()]
		if c := commitOf(r); c != nil {
			done = min(c.Done, cmp.Or(done, c.Done))
		}
		if done > since {
			waits = append(waits, wait{max(r.At, since), done})
		}
	}
	return longestAsOldest(waits)
}

// longestAsOldest returns the longest time for which one wait was the oldest. So a backlog that shrinks is no standstill. The result
// is 0 only without waits.
func longestAsOldest(waits []wait) (longest time.Duration) {
	slices.SortStableFunc(waits, func(a, b wait) int { return cmp.Compare(a.from, b.from) })
	var earlier time.Duration // when all older waits had ended
	for _, x := range waits {
		longest, earlier = max(longest, x.to-max(x.from, earlier), time.Microsecond), max(earlier, x.to)
	}
	return longest
}
