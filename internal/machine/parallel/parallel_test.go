package parallel

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
)

// After the first Ctrl-C, a command must report its results so far.
func TestAnInterruptedCommandReportsItsResults(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var got []int
	work := func(i int) int {
		if i > 5 {
			<-ctx.Done()
		}
		return i
	}
	whole := InOrder(ctx, 1000, 1, work, func(i int) {
		if got = append(got, i); i == 5 {
			cancel()
		}
	})
	if whole || len(got) < 6 || len(got) > 10 {
		t.Errorf("whole %v, reported %v", whole, got)
	}
}

// Memory must not grow with the number of seeds, nor while one of them takes long.
func TestOnlyAFewResultsWaitForAnEarlierOne(t *testing.T) {
	var begun atomic.Int64
	next, most := 0, int64(0)
	whole := InOrder(t.Context(), 10_000, 2, func(i int) int {
		if begun.Add(1); i == 0 {
			for begun.Load() < runAhead { // the other job continues
				runtime.Gosched()
			}
		}
		return i
	}, func(i int) {
		if i != next {
			t.Fatalf("result %d was reported after %d", i, next-1)
		}
		most = max(most, begun.Load()-int64(next))
		next++
	})
	if limit := int64(2*runAhead + 4); !whole || next != 10_000 || most > limit {
		t.Errorf("whole %v, %d results, up to %d calls began before the report of an earlier one, want at most %d", whole, next, most, limit)
	}
}
