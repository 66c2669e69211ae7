package prefetch

import (
	"slices"
	"testing"
)

func TestPrefetchChangesNothingAndAcceptsAnyEnd(t *testing.T) {
	list := append(make([]int, 0, 4), 1, 2)
	for i := range 6 {
		At(list, i)
		After(list[:min(i, cap(list))])
	}
	At([]int(nil), 0)
	After([]int(nil))
	if !slices.Equal(list[:4], []int{1, 2, 0, 0}) {
		t.Errorf("the list is %v", list[:4])
	}
}
