package faults

import (
	"fmt"
	"slices"

	"trial/clock"
)

// Watcher is an optional interface of a World that reports its events. Without it, faults with a
// trigger are skipped.
type Watcher interface {
	Now() clock.Instant
	// Holds reports whether state e holds now.
	Holds(e Event) bool
	// Watch calls f each time that e happens, until stop is called. It calls f directly after the
	// simulation event in which e happened, before the next one. It ignores simulation events in which
	// the event `unless` happened, too. Several watches are called in the order in which they were created.
	Watch(e, unless Event, f func()) (stop func())
	// Came is called when a condition of a fault's trigger is met.
	Came(f Fault, step int)
}

// triggerWait is the state of a fault with a trigger until it is injected or skipped.
type triggerWait struct {
	in   *Injector
	w    Watcher
	f    Fault
	step int   // index in f.Steps of the current condition
	n    int64 // how often its event has happened
	done bool  // the fault was injected or skipped

	stop           func() // ends the current watch
	beforeHappened bool   // f.Before has happened since the last event

	sender, receiver string // of the latest message of the trigger
}

// await injects a fault when its trigger occurs.
func (in *Injector) await(f Fault) {
	w, ok := in.world.(Watcher)
	if !ok {
		in.skip(f, nil, "this simulation does not report events")
		return
	}
	a := &triggerWait{in: in, w: w, f: f}
	in.triggers = append(in.triggers, a)
	if f.At > w.Now() {
		in.world.At(f.At, a.begin)
		return
	}
	a.begin()
}

// begin waits for the current condition. It continues immediately if that is a state that already
// holds.
func (a *triggerWait) begin() {
	for {
		if a.in.stopped || a.done {
			return
		}
		if a.step == len(a.f.Steps) {
			a.inject()
			return
		}
		s := a.f.Steps[a.step]
		if s.Later > 0 {
			a.in.world.At(a.w.Now().Add(s.Later), a.next)
			return
		}
		if !s.Event.What.State() || !a.w.Holds(s.Event) {
			a.n = 0
			a.stop = a.watch(s.Event)
			return
		}
		a.watchBefore()
		a.conditionMet()
	}
}

// unless returns the event that must not happen in the same simulation event as that of the current
// condition. There is one only for the last event of the trigger.
func (a *triggerWait) unless() Event {
	if a.last() {
		return a.f.Before
	}
	return Event{}
}

// last reports whether the current condition is the last one with an event.
func (a *triggerWait) last() bool {
	return !slices.ContainsFunc(a.f.Steps[a.step+1:], func(s Step) bool { return s.Later == 0 })
}

// happened is called by the watch of the current condition.
func (a *triggerWait) happened() {
	if a.in.stopped {
		return
	}
	if a.n++; a.n < a.f.Steps[a.step].Count {
		return
	}
	a.unwatch()
	a.watchBefore()
	a.next()
}

// next continues with the next condition.
func (a *triggerWait) next() {
	if a.in.stopped || a.done {
		return
	}
	a.conditionMet()
	a.begin()
}

func (a *triggerWait) conditionMet() {
	a.w.Came(a.f, a.step)
	a.step++
}

// watchBefore watches for f.Before after the last event, unless the fault is injected immediately.
func (a *triggerWait) watchBefore() {
	if a.f.Before.What == "" || !a.last() || a.step+1 == len(a.f.Steps) {
		return
	}
	a.stop = a.w.Watch(a.f.Before, Event{}, func() { a.beforeHappened = true })
}

func (a *triggerWait) unwatch() {
	if a.stop != nil {
		a.stop()
		a.stop = nil
	}
}

func (a *triggerWait) inject() {
	a.done = true
	a.unwatch()
	if a.beforeHappened {
		a.in.skip(a.f, nil, a.f.Before.String()+" happened before the fault")
		return
	}
	f := a.f
	f.At, f.Left, f.Right = a.w.Now(), a.withEnds(f.Left), a.withEnds(f.Right)
	f.Timer.Of = a.withEnds([]Target{f.Timer.Of})[0]
	a.in.inject(f)
}

// skip skips a fault that was not injected.
func (a *triggerWait) skip() {
	if a.done {
		return
	}
	a.done = true
	a.unwatch()
	why := "its trigger did not occur"
	if a.step < len(a.f.Steps) {
		s := a.f.Steps[a.step]
		why += fmt.Sprintf("; still waiting for condition %d, %q", a.step+1, s)
		if s.Count > 1 {
			why += fmt.Sprintf(", which occurred %d of %d times", a.n, s.Count)
		}
	}
	a.in.skip(a.f, nil, why)
}

// AwaitsInternals reports whether a fault that was due at a given time or later still waits for a timer, a message or an operation
// on a file. Other triggers are events that a parked cluster has, too.
func (in *Injector) AwaitsInternals(since clock.Instant) bool {
	isInternal := func(s Step) bool { return s.Event.What == TimerFiring || s.Event.What == Message }
	isOpen := func(a *wait) bool { return a.f.At >= since && a.isWaiting() }
	return !in.stopped && (slices.ContainsFunc(in.fileWaits, isOpen) || slices.ContainsFunc(in.timerWaits, isOpen) ||
		slices.ContainsFunc(in.triggers, func(a *triggerWait) bool {
			return a.f.At >= since && !a.done && slices.ContainsFunc(a.f.Steps, isInternal)
		}))
}
