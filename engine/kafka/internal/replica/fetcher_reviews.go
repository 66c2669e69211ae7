package replica

import (
	"slices"

	"trial/clock"
	"trial/internal/kafka/wire"
)

// reviewSkips lets an idle fetcher with many partitions leave out most of its periodic reviews (Fetcher.collect), and still
// send the same requests. All that such a review would change is the rotation of the partitions.
type reviewSkips struct {
	left     int  // before the next real review
	done     int  // since the last real one; by so many places the order of Fetcher.items is behind
	inFlight bool // the current round has skipped its review
}

func (f *Fetcher) maySkipReview() bool {
	return f.skips.left > 0 && f.reviewAt != 0 && len(f.active) == 0
}

func (f *Fetcher) skipReview() {
	f.skips = reviewSkips{left: f.skips.left - 1, done: f.skips.done + 1, inFlight: true}
	f.nextFirst++
	f.reviewAt = f.h.Now().Add(clock.Ms(wire.ReviewMs))
}

// inRotatedOrder reorders ascending indexes of items as the skipped reviews would have.
func (f *Fetcher) inRotatedOrder(indexes []int) []int {
	if f.skips.done == 0 {
		return indexes
	}
	first, _ := slices.BinarySearch(indexes, f.skips.done%len(f.items))
	return slices.Concat(indexes[first:], indexes[:first])
}

// needsReview is called when a follower changes for a reason other than a fetch response.
func (p *Partition) needsReview() {
	f := p.fetcher
	if f == nil {
		return
	}
	if f.skips.left = 0; f.skips.inFlight { // the response to a review is applied to all partitions
		f.skips.inFlight = false
		for i, item := range f.items {
			f.active = append(f.active, i)
			if item.it.p.fetcher == f {
				item.it.p.inRound = true
			}
		}
	}
}
