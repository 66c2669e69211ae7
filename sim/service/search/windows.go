package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// A run that has passed shows where a kill may break a promise. The search repeats that run with such a kill, for each kind of window.

// The bounds of these runs. Guarded windows and the others have mostWindows each, for each service, so that a correct outbox does not
// use up the runs for a commit that comes too early. So have those after rare lines.
const mostWindows, mostTriesOfKind = 12, 3

// windowKind adds what only the search knows to a kind.
type windowKind struct {
	service.WindowKind
	hindered bool // a fault may have delayed the effect
	advisory bool
}

// windowTrial has the runs for one kind.
type windowTrial struct {
	windowKind
	next    *Attempt // that has not run, or nil
	isLeast bool     // a run of the least work has shown it
	tries   int
	settled int // the highest sizeOf a window whose kill has given a clear result
	met     bool
}

// isOpen reports whether a suspicious kind has had no time for its kill, or only kills at other steps.
func (t windowTrial) isOpen() bool {
	return !t.Guarded && !t.advisory && !t.met && (t.next != nil || t.tries > 0)
}

// sizeOf grades a window. A kill that has come too late for a short one says nothing about a long one.
func sizeOf(w service.Window) int {
	if w.Guarded || w.Repeats {
		return 1
	}
	return xslices.Count([]clock.Duration{0, service.LongWindow, service.ClearlyLongWindow}, func(least clock.Duration) bool { return w.Length >= least })
}

// hinders reports whether a run has other faults than starts and ends of the replicas of a service.
func (a Attempt) hinders(name string) bool {
	return a.Situation == nil || slices.ContainsFunc(slices.Concat(a.Schedule...), func(f faults.Fault) bool {
		moves := catalog.Of(f.Action).EndsProcess() || f.Action == service.AddReplica
		return !service.IsShape(f) && !(moves && promise.ServiceOf(f.Left[0].Node) == name)
	})
}

// killsInWindows reports whether the plan asks for kills at steps. Other selections are tried as they are.
func (s *Search) killsInWindows() bool {
	return len(s.Selection) == 0 || s.selectsKills() && s.Situations != nil && s.Situations.Setting.Has(service.Crashes)
}

// noteWindows counts the windows of a run, and plans a kill for each new kind.
func (s *Search) noteWindows(o *Outcome) {
	if o.isForWindow() || o.Schedule.Sudden() != nil || o.Result != Pass || !s.MayKill || s.Given != "" {
		return
	}
	s.windowCount.Join(o.Windows.Count)
	for _, w := range o.Windows.Longest {
		hindered := o.hinders(w.Service)
		kind := windowKind{WindowKind: w.WindowKind, hindered: hindered && w.Line == "" && (w.Edge == 0 || !w.Guarded && !w.Repeats)}
		kind.advisory = o.WarnsOnly() && !slices.ContainsFunc(s.windows, func(t windowTrial) bool { return t.windowKind == kind && t.settled >= sizeOf(w) })
		t := xslices.FindOrAdd(&s.windows, windowTrial{windowKind: kind}, func(t *windowTrial) bool { return t.windowKind == kind })
		// A failure with spares must be repeated cold. But a correct service has windows of these kinds too, so they mostly pass.
		prefersSpares := s.CostlyStarts && (w.Guarded || w.Repeats)
		isCheaper := t.next != nil && t.next.Spares != o.Spares && o.Spares == prefersSpares
		isBetter := t.next != nil && (sizeOf(w) > sizeOf(*t.next.Window) || sizeOf(w) == sizeOf(*t.next.Window) && isCheaper)
		if isBetter || t.next == nil && sizeOf(w) > t.settled && s.mayTry(t) {
			t.next, t.isLeast = new(s.into(o, w, hindered)), t.isLeast || !kind.advisory && len(s.undoneRuns()) > 0
		}
	}
}

func (s *Search) mayTry(t *windowTrial) bool {
	used := 0
	for _, other := range s.windows {
		if other.Service == t.Service && other.Guarded == t.Guarded && (other.Line == "") == (t.Line == "") {
			used += other.tries
			if other.next != nil {
				used++
			}
		}
	}
	return s.killsInWindows() && t.tries < mostTriesOfKind && used < mostWindows
}

// into returns the attempt that repeats a run with the kill of one of its windows.
func (s *Search) into(o *Outcome, w service.Window, hindered bool) Attempt {
	a := o.with(Judging, o.Schedule.Into(w))
	a.Situation = &service.Situation{Family: service.Ends, Name: w.Name(hindered), Service: w.Service, Round: a.Schedule[w.Round-1]}
	if o.WarnsOnly() && o.Situation != nil {
		a.Purpose, a.Situation.Family, a.Situation.Advisory = Advising, o.Situation.Family, true
		a.Situation.Name = o.Situation.Name + "; " + a.Situation.Name
	}
	a.Window, a.Branch, a.Spares, a.Surveys, a.since = &w, o.Branch, o.Spares, false, s.since(o.Attempt)
	if len(o.Met.Accepted)+len(o.Met.Surveyed) > 0 {
		a.source = new(s.EntryOf(o))
	}
	return a
}

// plannedWindows returns the kinds that have a run to come. The unguarded ones are first.
func (s *Search) plannedWindows(advisory bool) (list []*windowTrial) {
	for _, guarded := range []bool{false, true} {
		for i, t := range s.windows {
			if t.next != nil && t.Guarded == guarded && t.advisory == advisory {
				list = append(list, &s.windows[i])
			}
		}
	}
	return list
}

// tryWindows makes the planned runs.
func (s *Search) tryWindows() {
	for _, advisory := range []bool{false, true} {
		planned := s.plannedWindows(advisory)
		if len(planned) == 0 || s.HasEnded() {
			continue
		}
		s.Observer.Doing("killing instances inside the crash windows found so far")
		ended := s.Try(xslices.Map(planned, func(t *windowTrial) Attempt { return t.attempt() })...)
		for _, t := range planned[:ended] {
			t.next, t.isLeast, t.tries = nil, false, t.tries+1
		}
		s.Observer.Doing("")
	}
}

func (t *windowTrial) attempt() Attempt {
	a := *t.next
	a.kind = t.windowKind
	return a
}

func (a Attempt) isForWindow() bool { return a.kind.Service != "" }

// noteKill books the run for a window. If its kill has missed the step, or other mistakes may hide its result, the kind stays open.
func (s *Search) noteKill(o *Outcome) {
	t := xslices.Find(s.windows, func(t *windowTrial) bool { return t.windowKind == o.kind })
	if t == nil || o.Result == Interrupted {
		return
	}
	if o.Excused || !o.WarnsOnly() {
		s.Rounds += len(o.Schedule)
	}
	if o.Window == nil { // the run with cold restarts has had none
		return
	}
	isHeld := len(o.Window.Hold) > 0 && o.Windows.KilledAt > 0 // the hold has changed the later times
	off := time.Duration(o.Windows.KilledAt - o.Window.At).Abs()
	// Without its baseline such a run fails, and counts. So the check must not call its kill a miss, unless that is clear.
	isHarmful := len(o.Met.Accepted)+len(o.Met.Surveyed) > 0 && off <= time.Millisecond
	if o.Failed() || isHarmful || isHeld || off <= sameStep {
		s.windowCount.Tried++
		t.met = true
		if o.source == nil {
			t.settled = max(t.settled, sizeOf(*o.Window))
		}
	}
}

// sameStep allows for the time that the system call of a program takes.
const sameStep = 100 * time.Microsecond

// Windows returns what a pass says about them.
func (s *Search) Windows() service.WindowCount {
	c := s.windowCount
	c.UntriedKinds = xslices.Count(s.windows, func(t windowTrial) bool { return !t.met })
	return c
}

// Aimed makes a run whose timing differs from that for which its sudden kill was derived. It first runs the attempt without that kill,
// and then with one in the most similar window. Without such a window it returns the first run.
func Aimed(a Attempt, run func(Attempt) *Outcome) *Outcome {
	kill := a.Schedule.Sudden()
	if kill == nil {
		a.Window = nil
		return run(a)
	}
	like := *cmp.Or(a.Window, &service.Window{})
	a.Schedule, a.Window = xslices.Map(a.Schedule, service.Round.Announced), nil
	plain := run(a)
	own := xslices.Filter(plain.Windows.Longest, func(w service.Window) bool { return w.Service == promise.ServiceOf(kill.Left[0].Node) })
	if plain.Result != Pass || len(own) == 0 {
		return plain
	}
	rank := func(w service.Window) []int {
		alike := []bool{w.WindowKind == like.WindowKind, w.Line == like.Line, w.Way == like.Way, w.Kill.Request.Kind == kill.Request.Kind, w.Guarded == like.Guarded, w.Repeats == like.Repeats}
		return append(xslices.Map(alike, func(is bool) int { return map[bool]int{true: 1}[is] }), int(w.Length.Ms()))
	}
	best := slices.MaxFunc(own, func(a, b service.Window) int { return slices.Compare(rank(a), rank(b)) })
	a.Schedule, a.Window = a.Schedule.Into(best), &best
	return run(a)
}

func (s *Search) aimed(ctx context.Context, a Attempt) *Outcome {
	return Aimed(a, func(a Attempt) *Outcome { return s.Executor.Run(ctx, a) })
}
