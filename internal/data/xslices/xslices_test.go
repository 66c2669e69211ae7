package xslices

import (
	"slices"
	"strconv"
	"testing"
)

func odd(n int) bool { return n%2 == 1 }

func TestOrderIsKeptAndEmptyResultsAreNil(t *testing.T) {
	if got := Map(Filter([]int{3, 2, 1}, odd), strconv.Itoa); !slices.Equal(got, []string{"3", "1"}) {
		t.Errorf("got %q", got)
	}
	if n := Count([]int{3, 2, 1}, odd); n != 2 {
		t.Errorf("counted %d", n)
	}
	if Map([]int{}, strconv.Itoa) != nil || Filter([]int{2}, odd) != nil {
		t.Error("an empty result is not nil")
	}
}

func TestNothingIsAddedTwice(t *testing.T) {
	s, isOdd := []int{2}, func(n *int) bool { return odd(*n) }
	if Find(s, isOdd) != nil {
		t.Error("found an odd number")
	}
	*FindOrAdd(&s, 1, isOdd) += 2
	*FindOrAdd(&s, 1, isOdd) += 2
	if s = AppendNew(AppendNew(s, 5), 7); !slices.Equal(s, []int{2, 5, 7}) {
		t.Errorf("got %v", s)
	}
}

func TestElementsAreIndexedByTheirKeys(t *testing.T) {
	s := []int{3, 2, 1}
	if groups, counts, keys := GroupBy(s, odd), CountBy(s, odd), Keys(s[:1], odd); !slices.Equal(groups[true], []int{3, 1}) || counts[true] != 2 || !keys[true] || keys[false] {
		t.Error(groups, counts, keys)
	}
}

func TestALongSliceDoubles(t *testing.T) {
	const n = 1 << 17
	allocs := testing.AllocsPerRun(1, func() {
		var s []int
		for i := range n {
			s = AppendLong(s, i)
		}
	})
	if allocs > 18 {
		t.Errorf("%v allocations for %d elements", allocs, n)
	}
}
