package play

import "testing"

// A fault that delays requests has its end in the plan, and the injector does not report it.
func TestADelayOfRequestsEnds(t *testing.T) {
	s := session(t)
	watchUntil(t, s, "the time 4 s", at(4))
	command(t, s, Command{Do: "hold heartbeat from n2 for 2s"})
	faults := func(state *State) (n int) {
		for _, x := range state.Nodes {
			n += len(x.Faults)
		}
		return n
	}
	watchUntil(t, s, "the delay", func(state *State) bool { return faults(state) == 1 })
	if left := faults(watchUntil(t, s, "the time 8 s", at(8))); left != 0 {
		t.Errorf("%d faults are in progress after their end", left)
	}
}
