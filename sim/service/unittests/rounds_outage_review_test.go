package unittests_test

import (
	"testing"
	"time"

	"trial/sim/service/rounds"
)

func TestOnlyTheOldestWorkStandsStill(t *testing.T) {
	for name, c := range map[string]struct {
		work    []rounds.Work
		longest time.Duration
		open    int
	}{
		"a backlog that shrinks":  {[]rounds.Work{{From: 10, To: 40}, {From: 10, To: 70}, {From: 10, To: 95}, {From: 10, To: 130}}, 30, 3},
		"one partition waits":     {[]rounds.Work{{From: 11, To: 12}, {From: 20, To: 105}, {From: 30, To: 31}}, 80, 1},
		"a pause of the load":     {[]rounds.Work{{From: 11, To: 12}, {From: 90, To: 92}}, 2, -1},
		"work outside the outage": {[]rounds.Work{{From: 0, To: 13}, {From: 101, To: 300}}, 3, -1},
	} {
		longest, open, _ := rounds.Standstills(c.work, 10, 100)
		if longest != c.longest || open != c.open {
			t.Errorf("%s: the longest is %d, and work %d is open", name, longest, open)
		}
	}
}
