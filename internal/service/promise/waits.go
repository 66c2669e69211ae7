package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/service/ledger"
	"trial/internal/wiretap"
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
	commits := map[wiretap.Partition][]*ledger.ClientEvent{} // with rising offsets
	for _, e := range w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.CommitInvoked }) {
		if own := commits[e.In]; e.Done > 0 && (len(own) == 0 || e.Offset > own[len(own)-1].Offset) {
			commits[e.In] = append(own, e)
		}
	}
	var waits []wait
	for _, r := range records {
		done, own := first[r.ID()], commits[wiretap.Partition{Topic: r.Topic, Number: r.Partition}]
		i, _ := slices.BinarySearchFunc(own, r.Offset+1, func(e *ledger.ClientEvent, next int64) int { return cmp.Compare(e.Offset, next) })
		if i < len(own) {
			done = min(own[i].Done, cmp.Or(done, own[i].Done))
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
