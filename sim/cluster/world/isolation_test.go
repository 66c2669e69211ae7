package world

import (
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// A voter is isolated exactly while faults block the links from a majority of the voters.
func TestIsolationFollowsTheLinks(t *testing.T) {
	w := New(&plan.Plan{Brokers: 5, Topics: []plan.Topic{{Name: "t", Partitions: 1, Replicas: 3}}, Net: plan.Net{BytesPerMs: 1000, TCPTimeout: clock.Second}, Disk: plan.Disk{BytesPerMs: 1000}},
		Hooks{})
	check := func(what string, isolated ...int) {
		t.Helper()
		w.isolation.refresh()
		for k, since := range w.isolation.since {
			want := false
			for _, n := range isolated {
				want = want || n == k+1
			}
			if got := since != clock.Never; got != want {
				t.Errorf("%s: n%d isolated: %v, want %v", what, k+1, got, want)
			}
		}
	}
	block := func(a faults.Action, from, to engine.NodeID, on bool) {
		w.devices.Count(a, from, to, on)
	}
	check("all links up")
	block(faults.Cut, 2, 1, true)
	block(faults.Clog, 3, 1, true)
	check("n1 hears n4 and n5")
	block(faults.Cut, 4, 1, true)
	check("n1 hears n5 alone", 1)
	block(faults.Cut, 1, 5, true)
	check("what n1 sends does not matter", 1)
	block(faults.Clog, 3, 1, false)
	check("n3 is heard again")
}

func TestALeaderCountsItselfOnlyAsAVoter(t *testing.T) {
	cutOff := func(from, _ engine.NodeID) bool { return from == 1 }
	for _, c := range []struct {
		voters           []int32
		isolated, partly bool
	}{
		{[]int32{1, 2, 3}, false, true},
		{[]int32{1, 3}, true, false},
		{[]int32{1, 2}, true, true},
		{[]int32{1}, true, false},
		{nil, false, false},
	} {
		if isolated, partly := isolatedAmong(3, c.voters, cutOff); isolated != c.isolated || partly != c.partly {
			t.Errorf("%+v: n3 is isolated: %v, partly: %v", c, isolated, partly)
		}
	}
}
