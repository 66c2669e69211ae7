package driver

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/sim/linux/exits"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// A real process begins with fresh package variables. So a panic or a standstill says nothing about the service if it disappears in a
// control run that restores them at each start.

// controls are the orders for these runs. The first one changes nothing for a service without package state. The second one is for
// variables that a stop changes. The last one is for replicas that the loss of their own variables breaks.
var controls = []sharedmem.Order{
	{Fresh: []memory.Origin{memory.Own}},
	{Fresh: []memory.Origin{memory.Own}, AtReturn: true},
	{Fresh: []memory.Origin{memory.Own, memory.Library}, Apart: sharedmem.StartsApart},
	{Fresh: []memory.Origin{memory.Library}, Apart: sharedmem.StartsApart},
}

// blameVariables replaces a failure that comes from shared variables. It examines each key once, because another failure ends the test anyway.
func (r *Runner) blameVariables(a testrun.Attempt, o *testrun.Outcome) {
	if !r.repeatsInProcesses() || o.Starts < 2 || o.Frames == nil && !o.StandsStill || o.EndsTest() || r.accepts(a, o) {
		return
	}
	why, known := r.blamed.Load(o.Key())
	if !known {
		why = r.compareWithFresh(a, o)
		r.blamed.Store(o.Key(), why)
	}
	if why != "" {
		o.Fails = noVerdict(why.(string))
	}
}

// accepts reports whether the user has accepted the first failure of a run.
func (r *Runner) accepts(a testrun.Attempt, o *testrun.Outcome) bool {
	return a.Tolerance != nil && !slices.ContainsFunc(r.MistakesAt(o, o.Key()), a.Tolerance.IsNew)
}

// compareWithFresh says which variables cause a failure, or "".
func (r *Runner) compareWithFresh(a testrun.Attempt, o *testrun.Outcome) string {
	for _, control := range controls {
		fresh, cures := r.cures(a, control, o.Key())
		if cures && control.Apart > 0 { // the variables of libraries also change the order of goroutines, on which a true failure may depend
			other := a
			other.InOrder = !a.InOrder
			_, cures = r.cures(other, control, o.Key())
		}
		if cures {
			headline, _, _ := strings.Cut(o.Fails[0].Text, "\n")
			return r.sharedText(fresh.Restored, o.Frames) + "\n  " + headline
		} else if control.Apart > 0 && fresh.Key() == o.Key() {
			break
		}
	}
	return ""
}

func (r *Runner) sharedText(restored []string, stack []usercode.Frame) string {
	return fmt.Sprintf("its instances and restarts share package variables, such as %s. %s. This failure disappears if each process starts with fresh variables:",
		strings.Join(r.Likeliest(restored, stack), ", "), realProcessText)
}

// blameVariablesForStop rewords the warning about a stop that hangs only with shared variables. It stays a warning of its kind, because
// that stop is not tested, and because a user may have accepted it.
func (r *Runner) blameVariablesForStop(a testrun.Attempt, stop exits.Stop, w *exits.Warning) {
	a.Spared = nil
	isOverdue := func(o testrun.Outcome) bool {
		return slices.ContainsFunc(o.Overdue, func(s exits.Stop) bool { return s.Machine == stop.Machine })
	}
	for _, apart := range []time.Duration{0, sharedmem.StartsApart} {
		a.Probe = &sharedmem.Order{Fresh: []memory.Origin{memory.Own}, Apart: apart}
		fresh := r.Repeat(a, "")
		if len(fresh.Restored) == 0 || !fresh.Complete || isOverdue(fresh) {
			continue
		}
		a.Probe = &sharedmem.Order{Apart: apart}
		shared := r.Repeat(a, "")
		if isOverdue(shared) {
			w.Stack = slices.Insert(w.Stack, 0, w.Headline)
			w.Headline = fmt.Sprintf("the graceful shutdown of %s could not be tested, because %s", stop.Service, r.sharedText(fresh.Restored, nil))
			return
		}
	}
}

// cures reports whether a control run gets past a failure that the same run has with shared variables.
func (r *Runner) cures(a testrun.Attempt, control sharedmem.Order, key string) (fresh testrun.Outcome, ok bool) {
	a.Probe = &control
	fresh = r.Repeat(a, key)
	if len(fresh.Restored) == 0 || fresh.Skipped || slices.Contains(fresh.Keys(), key) {
		return fresh, false
	}
	a.Probe = &sharedmem.Order{Apart: control.Apart, AtReturn: control.AtReturn}
	shared := r.Repeat(a, key)
	return fresh, shared.Key() == key && (fresh.Complete || fresh.Key() != "" && fresh.Fails[0].At > shared.Fails[0].At)
}
