package world

import (
	"trial/clock"
	"trial/engine/timers"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/inject"
)

var _ faults.TimerWorld = Target{}

// lateTimers reports the start or the end of a fault that delays timers.
func (l *FaultLog) lateTimers(c inject.Change) {
	name := timers.Name(c.Timer)
	what, text := "slow", "had late "+name+" timers"
	if c.Ends {
		what, text = "recovered", "recovered"
	}
	e := l.event(noteKinds[what], c.Node, 0, text)
	e.Hit, e.Timer, e.By = "", c.Timer, c.By
	l.Emit(e)
	if !c.Ends {
		l.w.Probe("late-timer." + name)
	}
}

// OnTimer calls due and fired for the timers of a class. See faults.TimerWorld.
func (t Target) OnTimer(node, class string, due func(late bool) clock.Duration, fired func()) (stop func()) {
	during := func(when string, f func()) {
		t.FaultLog.hit = "just " + when + " the " + class + " timer of " + node + " fired"
		f()
		t.FaultLog.hit = ""
	}
	return t.Devices.OnTimer(node, class, func(late bool) (by clock.Duration) {
		during("before", func() { by = due(late) })
		if by > 0 && !late {
			t.Note("late: %s timer of %s fires %v later", class, node, by)
		}
		return by
	}, func() { during("after", fired) })
}

// watchedTimer counts the timers of a class for triggers.
type watchedTimer struct {
	event faults.Event
	users int
	stop  func()
}

// watchTimer reports the timers that a trigger waits for, until stop is called.
func (h *TriggerEvents) watchTimer(e faults.Event) (stop func()) {
	if e.What != faults.TimerFiring {
		return func() {}
	}
	x := *xslices.FindOrAdd(&h.timers, &watchedTimer{event: e}, func(x **watchedTimer) bool { return (*x).event == e })
	if x.users++; x.users == 1 {
		x.stop = h.w.devices.OnTimer(e.Of, e.Timer, func(bool) clock.Duration { return 0 }, func() { h.Add(e) })
	}
	return func() {
		if x.users--; x.users == 0 && x.stop != nil {
			x.stop()
		}
	}
}
