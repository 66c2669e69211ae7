package world

import (
	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/faults"
)

var _ faults.Clocks = Target{}

// SetClock sets the wall clock of a broker. See faults.Clocks. The checkers get the largest errors of clocks from the
// plan, so other faults cannot exceed them.
func (t Target) SetClock(node string, ahead clock.Duration) (correct func(), why string) {
	id := t.NodeID(node)
	if id >= FirstClientID {
		return nil, "only the clocks of brokers can be set"
	}
	if forward, back := t.Plan.Faults.ClockErrors(); ahead > forward || -ahead > back {
		return nil, "the checkers allow only for the errors of clocks that are in the schedule of the plan"
	}
	if t.clockFaults == nil {
		t.clockFaults = map[engine.NodeID]int{}
	}
	t.clockFaults[id]++
	this := t.clockFaults[id]
	set := func(to clock.Duration) {
		t.SkewClock(id, to)
		t.FaultLog.Emit(t.FaultLog.event(checks.Skew, id, 0, "clock"))
	}
	set(ahead)
	return func() {
		if t.clockFaults[id] == this {
			set(0)
		}
	}, ""
}
