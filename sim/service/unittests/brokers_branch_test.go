package unittests_test

import (
	"testing"

	"trial/sim/brokers"
	"trial/sim/cluster/plan"
)

func planWith(t *testing.T, length, faults string) plan.Plan {
	p, err := plan.ParsePlan("plan 1\nmode unbounded\nfor " + length + `
brokers 1
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
topic t partitions=1 replicas=1
client c1 producer partitions=1 rate=8
faults
` + faults)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestPlansShareACopyOnlyIfTheyBeginAlike(t *testing.T) {
	for _, c := range []struct {
		length, faults string
		shares         bool
	}{
		{"9s", "6s kill n1 for 1s", true},
		{"5s", "", true},
		{"3s", "", false},
		{"9s", "3.9s pause n1 for 1s", false},
		{"9s", "after 3 acks of t-0: kill n1 for 1s", false},
		{"9s", "after 4s, after 3 acks of t-0: kill n1 for 1s", true},
		{"9s", "after 3s, after 3 acks of t-0: kill n1 for 1s", false},
	} {
		var s brokers.Series
		first, _ := s.SnapshotFor(planWith(t, "9s", "4s pause n1 for 1s\n6s kill n1 for 1s"))
		second, _ := s.SnapshotFor(planWith(t, c.length, c.faults))
		if (first == second) != c.shares {
			t.Errorf("want %+v", c)
		}
	}
}
