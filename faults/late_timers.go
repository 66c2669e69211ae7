package faults

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
)

// TimerFault limits a fault to the timers of one class. The fault begins with the next timer of the class that is due.
type TimerFault struct {
	Class string // as the simulation names it
	When  Moment // for Kill and Power: Before or After the timer fires; "" for LateTimer
	Of    Target // for Kill and Power: the node with the timer; the zero value is the node that fails
}

// TimerWorld is an optional interface of a World whose faults can affect timers.
type TimerWorld interface {
	Now() clock.Instant
	// OnTimer calls due, between two events, each time that a timer of a class is due on the node, and fired after the
	// program has handled it, until stop is called. If the result of due is above 0, the timer fires later by this
	// duration, at the latest when stop is called. Then due is called again, with late=true, and its result is ignored.
	// Both functions are not called for timers that a program sets to the current time. stop is nil for an unknown class.
	OnTimer(node, class string, due func(late bool) clock.Duration, fired func()) (stop func())
}

// timerWait is the state of a fault that waits for a timer.
type timerWait struct {
	in   *Injector
	w    TimerWorld
	f    Fault
	node string // the node that the fault affects
	stop func()

	until     clock.Instant // the end of a fault that has begun
	over      bool
	notBefore clock.Instant // the budget is not asked again before
	why       string        // why the budget did not allow the fault at the latest timer
}

// awaitTimer injects a fault into each of its nodes when the next timer of its class is due. The process need not run
// yet.
func (in *Injector) awaitTimer(f Fault, nodes []string) {
	w, ok := in.world.(TimerWorld)
	for _, n := range nodes {
		if !ok {
			in.skip(f, []string{n}, "this simulation does not report timers")
			continue
		}
		a, of := &timerWait{in: in, w: w, f: f, node: n}, n
		if f.Timer.Of.Node != "" {
			owners, found := in.group([]Target{f.Timer.Of}, nil)
			if !found {
				in.skip(f, []string{n}, ErrNobody.Error())
				continue
			}
			of = owners[0]
		}
		fired := func() {
			if f.Timer.When == After {
				a.begin()
			}
		}
		if a.stop = w.OnTimer(of, f.Timer.Class, a.due, fired); a.stop == nil {
			in.skip(f, []string{n}, "this simulation has no timers of class "+f.Timer.Class)
			continue
		}
		in.timerWaits = append(in.timerWaits, a)
	}
}

// due is called for each timer of the class.
func (a *timerWait) due(late bool) clock.Duration {
	switch {
	case a.f.Timer.When == After:
	case a.f.Action != LateTimer:
		a.begin()
	case !late && !a.over && (a.until != 0 || a.begin()):
		return max(0, min(a.f.By, a.until.Sub(a.w.Now())))
	}
	return 0
}

// begin injects the fault, if that is allowed now.
func (a *timerWait) begin() bool {
	in, n, now := a.in, a.node, a.w.Now()
	if a.until != 0 || a.over || in.quiet || now < a.notBefore || !in.world.Up(n) {
		return false
	}
	if in.budget != nil {
		if ok, why := in.budget.Allow(a.f.Action, n); !ok {
			a.why, a.notBefore = why, now.Add(budgetPause)
			return false
		}
	}
	f := a.f
	f.At, a.until = now, now.Add(f.For)
	in.injected++
	in.log(f, []string{n}, "", false)
	restart := func() {}
	switch f.Action {
	case Kill:
		in.world.Kill(n)
		restart = in.restart(f, n)
	case Power:
		in.world.PowerFail(n)
		restart = in.restart(f, n)
	}
	in.until(f, []string{n}, func() {
		a.over = true
		a.stop()
		restart()
	})
	return true
}

// skip ends the wait of a fault that has not begun.
func (a *timerWait) skip() {
	if a.until != 0 || a.over {
		return
	}
	a.over = true
	a.stop()
	why := "no such timer was due"
	if a.why != "" {
		why = refusal(a.in.budget, a.why)
	}
	a.in.skip(a.f, []string{a.node}, why)
}

// moment returns the timer of a fault as text, such as "before election timer".
func (t *TimerFault) moment() string {
	s := string(t.When) + " " + t.Class + " timer"
	if t.Of.Node != "" {
		s += " of " + t.Of.String()
	}
	return s
}

// timerClass parses "election of" before the targets.
func (p *parser) timerClass(f *Fault) error {
	f.Timer.Class = p.next()
	if f.Timer.Class == "" || p.next() != "of" {
		return fmt.Errorf("%s needs a class of timers and a node, as in: %s group-session of n1 by 0.8s for 5s", f.Action, f.Action)
	}
	return nil
}

// timerMoment parses "election timer of n2" after "before" or "after", if it is there.
func (p *parser) timerMoment(f *Fault, when Moment) (found bool, err error) {
	if len(p.words) < 2 || p.words[1] != timerWord {
		return false, nil
	}
	if when == Between {
		return true, fmt.Errorf("a node can fail %s or %s a timer, not %s", Before, After, when)
	}
	f.Timer.When, f.Timer.Class = when, p.next()
	if p.next(); p.peek() == "of" {
		p.next()
		f.Timer.Of, err = p.target()
		if err == nil && slices.Contains([]string{Rest, Everyone, Zone}, f.Timer.Of.Node) {
			err = fmt.Errorf("%s names several nodes; name one, as in: %s %s timer of n1", f.Timer.Of, when, f.Timer.Class)
		}
	}
	return true, err
}

// timerWord follows the class of a timer.
const timerWord = "timer"

// CheckTimers returns an error for the first fault or trigger that names an unknown class of timers.
func CheckTimers(s Schedule, classes []string) error {
	for _, f := range s {
		names := []string{f.Timer.Class, f.Before.Timer}
		for _, st := range f.Steps {
			names = append(names, st.Event.Timer)
		}
		for _, name := range names {
			switch {
			case name == "" || slices.Contains(classes, name):
			case len(classes) == 0:
				return fmt.Errorf("fault %q: this system has no classes of timers", f.When()+" "+f.String())
			default:
				return fmt.Errorf("fault %q: there is no class of timers %q; known are %s", f.When()+" "+f.String(), name, strings.Join(classes, ", "))
			}
		}
	}
	return nil
}
