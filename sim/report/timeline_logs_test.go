package report_test

import (
	"slices"
	"testing"

	"trial/sim/report/timeline"
)

func TestLargeRunsKeepTheirSizeAndTheirValues(t *testing.T) {
	var ts, vs []int64
	for i := range int64(100) {
		ts, vs = append(ts, i*70), append(vs, i)
	}
	ts, vs = timeline.Thin(ts, vs, 1000)
	if !slices.Equal(ts, []int64{0, 1000, 2000, 3000, 4000, 5000, 6000, 7000}) || !slices.Equal(vs, []int64{0, 14, 28, 42, 57, 71, 85, 99}) {
		t.Errorf("the values at %v are %v", ts, vs)
	}
}
