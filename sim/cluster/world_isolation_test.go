package cluster_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// A voter is isolated exactly while faults block the links from a majority of the voters.
func TestIsolationFollowsTheLinks(t *testing.T) {
	w := world.New(&plan.Plan{Brokers: 5, Topics: []plan.Topic{{Name: "t", Partitions: 1, Replicas: 3}}, Net: plan.Net{BytesPerMs: 1000, TCPTimeout: clock.Second}, Disk: plan.Disk{BytesPerMs: 1000}},
		world.Hooks{OnFault: func(checks.FaultEvent) {}})
	nodes := w.Target()
	for _, name := range nodes.Brokers() {
		nodes.Start(name)
	}
	w.RunUntil(clock.Instant(100 * clock.Millisecond))
	check := func(what string, want ...int32) {
		t.Helper()
		if got := xslices.Map(w.Isolated(), func(i liveness.Isolated) int32 { return i.Node }); !slices.Equal(got, want) {
			t.Errorf("%s: the nodes %v are isolated, want %v", what, got, want)
		}
	}
	check("all links up")
	nodes.Cut("n2", "n1", true)
	nodes.Clog("n3", "n1", true)
	check("n1 hears n4 and n5")
	nodes.Cut("n4", "n1", true)
	check("n1 hears n5 alone", 1)
	nodes.Cut("n1", "n5", true)
	check("what n1 sends does not matter", 1)
	nodes.Clog("n3", "n1", false)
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
		if isolated, partly := world.IsolatedAmong(3, c.voters, cutOff); isolated != c.isolated || partly != c.partly {
			t.Errorf("%+v: n3 is isolated: %v, partly: %v", c, isolated, partly)
		}
	}
}
