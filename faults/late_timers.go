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

// awaitTimer injects a fault into each of its nodes when the next timer of its class is due. The process need not run
// yet.
func (in *Injector) awaitTimer(f Fault, nodes []string) {
	w, ok := in.world.(TimerWorld)
	for _, n := range nodes {
		if !ok {
			in.skip(f, []string{n}, "this simulation does not report timers")
			continue
		}
		a, of := &wait{in: in, f: f, node: n}, n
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
				a.beginAtTimer(w.Now())
			}
		}
		due := func(late bool) clock.Duration { return a.due(w.Now(), late) }
		if a.stop = w.OnTimer(of, f.Timer.Class, due, fired); a.stop == nil {
			in.skip(f, []string{n}, "this simulation has no timers of class "+f.Timer.Class)
			continue
		}
		in.timerWaits = append(in.timerWaits, a)
	}
}

// due is called for each timer of the class.
func (a *wait) due(now clock.Instant, late bool) clock.Duration {
	switch {
	case a.f.Timer.When == After:
	case a.f.Action != LateTimer:
		a.beginAtTimer(now)
	case !late && !a.ended && (a.begun || a.beginAtTimer(now)):
		return max(0, min(a.f.By, a.until.Sub(now)))
	}
	return 0
}

func (a *wait) beginAtTimer(now clock.Instant) bool {
	return a.begin(a.f, now, a.f.Action == Kill || a.f.Action == Power)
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
