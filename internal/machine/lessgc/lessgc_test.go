package lessgc

import "testing"

func TestLargeHeapsGrowByAFixedAmount(t *testing.T) {
	for _, row := range []struct {
		live uint64
		want int
	}{{0, 400}, {20 << 20, 400}, {128 << 20, 200}, {256 << 20, 100}, {4 << 30, 25}} {
		if got := percentFor(row.live); got != row.want {
			t.Errorf("%d bytes: %d %%, want %d %%", row.live, got, row.want)
		}
	}
}

func TestTheHeapOfALongRunGrowsByLess(t *testing.T) {
	defer ForLongRuns(0)
	for runs, want := range []int{200, 75, 150, 200} {
		ForLongRuns(runs)
		if got := percentFor(128 << 20); got != want {
			t.Errorf("%d runs: %d %%, want %d %%", runs, got, want)
		}
	}
}
