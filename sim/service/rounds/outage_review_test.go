package rounds

import (
	"testing"
	"time"
)

func TestOnlyTheOldestWorkStandsStill(t *testing.T) {
	for name, c := range map[string]struct {
		work    []Work
		longest time.Duration
		open    int
	}{
		"a backlog that shrinks":  {[]Work{{10, 40}, {10, 70}, {10, 95}, {10, 130}}, 30, 3},
		"one partition waits":     {[]Work{{11, 12}, {20, 105}, {30, 31}}, 80, 1},
		"a pause of the load":     {[]Work{{11, 12}, {90, 92}}, 2, -1},
		"work outside the outage": {[]Work{{0, 13}, {101, 300}}, 3, -1},
	} {
		longest, open, _ := standstills(c.work, 10, 100)
		if longest != c.longest || open != c.open {
			t.Errorf("%s: the longest is %d, and work %d is open", name, longest, open)
		}
	}
}
