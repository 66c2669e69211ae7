package world

import (
	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
	"trial/faults"
	"trial/sim"
)

var _ faults.Clocks = Target{}

// GuestClock is a GuestProcess with a wall clock of its own.
type GuestClock interface {
	// HasClock reports whether SetClock is possible.
	HasClock() bool
	// SetClock sets how far the clock is ahead.
	SetClock(ahead clock.Duration)
}

// SetClock sets the wall clock of a broker or of a GuestClock. See faults.Clocks. The checkers get the largest errors of the
// brokers' clocks from the plan, so other faults cannot exceed them.
func (t Target) SetClock(node string, ahead clock.Duration) (correct func(), why string) {
	id := t.NodeID(node)
	guest, isProgram := t.guestProcess(id).(GuestClock)
	set := func(to clock.Duration) {
		if isProgram {
			guest.SetClock(to)
		}
		t.SkewClock(id, to)
		t.FaultLog.Emit(t.FaultLog.event(checks.Skew, id, 0, "clock"))
	}
	forward, back := t.Plan.Faults.ClockErrors()
	switch {
	case id >= FirstClientID && isProgram && guest.HasClock():
		set = guest.SetClock
	case id >= FirstClientID:
		return nil, "only the clocks of brokers, and of programs in virtual time, can be set"
	case ahead > forward || -ahead > back:
		return nil, "the checkers allow only for the errors of clocks that are in the schedule of the plan"
	}
	if t.clockFaults == nil {
		t.clockFaults = map[engine.NodeID]int{}
	}
	t.clockFaults[id]++
	this := t.clockFaults[id]
	set(ahead)
	return func() {
		if t.clockFaults[id] == this {
			set(0)
		}
	}, ""
}

// Jump advances the wall clocks of all nodes, and tells the checkers.
func (w *Cluster) Jump(by clock.Duration) {
	sim.JumpClocks(w.World, by)
	e := w.FaultLog.event(checks.Skew, 0, 0, "all clocks jump")
	e.By = by
	w.Jumps.OnFault(&e)
	w.FaultLog.Emit(e)
}

// CheckExpiry runs the periodic checks of the brokers that delete what has expired by the wall clock.
func (w *Cluster) CheckExpiry() {
	sim.HastenTimers(w.World, timers.LogRetention, timers.LogCleaner, timers.FileDeletion, timers.ProducerIDExpiration, timers.OffsetExpiration,
		timers.TxnTimeout, timers.TxnIDExpiration, timers.TokenExpiration)
}
