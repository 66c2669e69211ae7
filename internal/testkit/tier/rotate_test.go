package tier

import (
	"testing"
	"time"
)

func TestEachSubtestIsDueOnceInARotation(t *testing.T) {
	const days = 7
	for i := range 2 * days {
		turns := 0
		for day := range days {
			if due(time.Date(2025, time.December, 28+day, 3*day, 0, 0, 0, time.UTC), i, days) {
				turns++
			}
		}
		if turns != 1 {
			t.Errorf("subtest %d is due on %d of %d days", i, turns, days)
		}
	}
}

func TestASweepKeepsTheSeedsOfLowerTiers(t *testing.T) {
	for _, c := range []struct {
		long, runs string
		want       int
	}{{"", "", Pick(2, 3, 13)}, {"1", "", Pick(2, 3, 73)}, {"", "20", 20}} {
		t.Setenv(longVariable, c.long)
		t.Setenv("SIM_RUNS", c.runs)
		seeds := Sweep(t, 2, 3, 73)
		if len(seeds) != c.want || seeds[1] != 1 {
			t.Errorf("%+v: %v", c, seeds)
		}
	}
}
