package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// ignoredHeartbeats tells the errors that the heartbeats of a machine have got again and again, since it has last been a member or
// has tried to become one.
func ignoredHeartbeats(tap *wiretap.Tap, machine string) []Event {
	const fewest = 3
	var s recordStory
	for _, e := range tap.RefusedHeartbeats(machine) {
		if n := len(e.Times); n >= fewest {
			s.tell(e.Times[0], errorData(e, n), "%s got %s for this and %d later heartbeats, and did not join its group again", machine, wire.ErrorName(e.Code), n-1)
		}
	}
	return s.lines
}

// ignoredHeartbeats tells them for the group of a record that waits. Its partition may belong to any of the members.
func (s *recordStory) ignoredHeartbeats() {
	for _, machine := range xslices.Union(s.check.Machines, []string{s.work.machine}) {
		if s.trail.Kept && slices.Contains(s.w.Tap.UseOf(machine).Groups, s.group) {
			s.lines = append(s.lines, ignoredHeartbeats(s.w.Tap, machine)...)
		}
	}
}

// isReplaced reports whether a member that was removed at a time is not the present one of its machine. For a record that still
// waits, the present is the end of the run.
func (s *recordStory) isReplaced(machine, member string, at time.Duration) bool {
	if s.trail.Kept && s.w.Tap.UseOf(machine).Member > at {
		return true
	}
	for _, e := range slices.Backward(s.w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.Assigned })) {
		if e.Machine == machine && e.Group == s.group && e.At <= at {
			return e.Why != member
		}
	}
	return false
}
