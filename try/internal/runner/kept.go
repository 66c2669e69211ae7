package runner

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/green"
	"trial/internal/xslices"
	"trial/sim/service"
	"trial/sim/service/mistakes"
	"trial/sim/service/promise"
	"trial/try/internal/report"
	"trial/try/internal/spec"
)

// stored returns the attempt with the faults of an entry. It returns none if the trial cannot have them any more.
func (t *trial) stored(e mistakes.Entry, family service.Family) []attempt {
	text, brief := strings.CutPrefix(e.Faults, spec.BriefPrefix)
	schedule, err := service.ParseSchedule(text, t.spec.CheckFault)
	if err != nil || text == "" {
		return nil
	}
	a := attempt{seed: e.Seed, schedule: schedule, branch: e.Seed == t.o.FirstSeed}
	if brief {
		a.length = briefRounds
	}
	if e.Situation != "" {
		a.situation = &service.Situation{Family: family, Name: e.Situation, Round: schedule[0]}
	}
	return []attempt{a}
}

// retrial tries one earlier failure again. Its runs that pass teach the search nothing, so the later runs stay the same.
type retrial struct {
	*search
	entry mistakes.Entry
	// once ends it with the first run in which the situation occurs.
	once     bool
	tried    []string // schedules
	passed   *outcome // the latest such run
	occurred bool
	failed   bool
	masked   bool // a warning or an accepted mistake has ended a run
}

func (r *retrial) isOver() bool {
	return r.failed || r.once && (r.occurred || r.masked) || r.hasEnded()
}

// run tries the situation of the entry with a few timings, the likeliest first.
func (r *retrial) run() {
	e, name := r.situations, r.entry.Situation
	listed := e.Named(name, false)
	parents := e.Parents(name)
	family := service.Sequences
	if related := slices.Concat(listed, parents); len(related) > 0 {
		family = related[0].Family
	}
	stored := r.stored(r.entry, family)
	// A stored line may be another statement now, or none.
	stored = xslices.Filter(stored, func(a attempt) bool {
		return len(listed) == 0 || !slices.ContainsFunc(slices.Concat(a.schedule...), service.AwaitsLine)
	})
	// The name of a dense round does not say which odd records it had, and others may fail for reasons of their own.
	if len(stored) > 0 && slices.ContainsFunc(listed, service.Situation.IsOddAmongOthers) {
		listed = nil
	}
	if r.once && len(stored) > 0 && len(listed) == 0 || !r.once {
		r.try(stored)
	}
	r.trySituations(listed)
	if len(listed) > 0 {
		r.trySituations(e.Named(name, true)[:1])
		r.trySituations(e.Stretched(listed[0]))
		return
	}
	for _, parent := range parents {
		r.aimAfter(parent)
	}
	for _, a := range stored {
		r.try(r.variants(a))
	}
}

// aimAfter runs a listed situation for its reactions, and then those situations at them that have the name of the entry.
func (r *retrial) aimAfter(parent service.Situation) {
	occurred := r.occurred
	if r.isOver() {
		return
	}
	r.passed = nil
	r.trySituations([]service.Situation{parent})
	o := r.passed
	r.occurred, r.passed = occurred, nil
	if o != nil {
		r.trySituations(r.situations.Aimed(r.entry.Situation, parent, o.Seen.Behaviour))
	}
}

// variants returns the attempts that aim stored faults at other brokers, times and calls.
func (r *retrial) variants(a attempt) []attempt {
	return xslices.Map(r.situations.Setting.Variants(a.schedule), func(s service.Schedule) attempt {
		a.schedule = s
		return a
	})
}

func (r *retrial) trySituations(list []service.Situation) {
	r.try(xslices.Map(list, func(s service.Situation) attempt { return attemptAt(s, r.situations.Seed, judging) }))
}

func (r *retrial) try(attempts []attempt) {
	for _, a := range attempts {
		if r.isOver() || slices.Contains(r.tried, a.schedule.String()) {
			continue
		}
		if a.situation != nil {
			s := *a.situation
			s.Advisory, s.Round, a.situation = false, a.schedule[0], &s
			a.waiting = attemptAt(s, a.seed, advising).waiting
		}
		// This run is likely to fail, so it records the details for the report. That saves a second run.
		a.purpose, a.required = showing, r.once || r.entry.Known != ""
		r.tried = append(r.tried, a.schedule.String())
		r.book(r.confirmed(r.ctx, a))
	}
}

func (r *retrial) book(o outcome) {
	if o.Err != nil && slices.ContainsFunc(slices.Concat(o.Schedule...), service.AwaitsLine) { // the code has no such line now
		return
	}
	r.rep.Rounds += len(o.Schedule)
	if o.Verdict() != report.Pass {
		r.failed = o.Failed() && !o.warnsOnly()
		r.masked = r.masked || o.warnsOnly()
		o.recurs = r.failed && o.Failure != nil && r.entry.Covers(r.entryOf(&o))
		r.add(o)
		return
	}
	r.addToReport(&o)
	r.passed = &o
	// A correction often leaves no record unfinished at the moment of the fault.
	hasHit := o.missed == "" || o.asPlanned && !r.once
	r.occurred = r.occurred || hasHit && o.Unchecked() == "" || r.once && len(o.accepted) > 0
}

// tryKept tries the kept mistakes. A pass is incomplete if one of them cannot occur.
func (x *search) tryKept() {
	for _, e := range xslices.Filter(x.o.Others.Kept(), x.isStray) {
		x.rep.LeaveOut(green.Shortfall{Subject: "kept failures of " + e.Trial,
			Text: fmt.Sprintf("kept failures of this service were not tried, because they are for the trial %q; %s", e.Trial, mistakes.Repair(x.o.Name))})
	}
	for i, e := range x.o.Mistakes.Kept() {
		isOfOtherTest := x.o.Rerun != nil && x.lacksPromise(e) // tests of one service often differ only in their promises
		if !x.o.Shard.Has(i) || isOfOtherTest {
			continue
		}
		r := &retrial{search: x, entry: e}
		if x.situations != nil {
			r.run()
		}
		switch {
		case r.failed:
			x.rep.AddKept(e, service.Failed)
		case x.situations == nil:
			x.missKept(e, service.NotTried, "it needs virtual time")
		case x.hasEnded():
			x.rep.AddKept(e, service.NotTried)
			x.rep.LeaveUndone(fmt.Sprintf("the kept failure %q was not tried", cmp.Or(e.Situation, e.String())))
		case x.lacksPromise(e):
			x.missKept(e, service.NotReached, "the trial does not have its promise")
		case r.occurred:
			x.rep.AddKept(e, service.Occurred)
		case r.masked:
			x.missKept(e, service.NotReached, "another mistake ends its runs")
		case r.passed != nil:
			x.missKept(e, service.NotReached, cmp.Or(r.passed.missed, r.passed.Unchecked()))
		default:
			x.missKept(e, service.NotReached, "the services do not reach its situation")
		}
	}
}

// missKept adds a kept mistake that this trial cannot have.
func (x *search) missKept(e mistakes.Entry, result, why string) {
	what := map[string]string{service.NotTried: "was not tried", service.NotReached: "can no longer occur"}[result]
	x.rep.AddKept(e, result)
	x.rep.LeaveOut(green.Shortfall{Subject: "kept failure " + e.ID(), Text: fmt.Sprintf("the kept failure %q %s, because %s", cmp.Or(e.Situation, e.String()), what, why)})
}

// isStray reports whether an entry seems to be from this trial under an earlier name, so that nothing tries it any more.
func (t *trial) isStray(e mistakes.Entry) bool {
	_, err := os.Stat(filepath.Join(t.spec.Dir, e.Trial))
	hasOwnFile := err == nil
	isOfOtherService := e.Service != "" && t.spec.Service(e.Service) == nil
	isCopied := slices.ContainsFunc(t.o.Mistakes, func(own mistakes.Entry) bool { return own.Covers(e) })
	// Each command has a service app, so only a promise tells.
	sharesPromise := slices.ContainsFunc(t.o.Others, func(other mistakes.Entry) bool { return other.Trial == e.Trial && t.states(other.Promise) })
	return sharesPromise && !t.lacksPromise(e) && !hasOwnFile && !isOfOtherService && !isCopied
}

func (t *trial) states(name string) bool {
	return slices.ContainsFunc(t.spec.Promises, func(p *spec.Promise) bool { return t.spec.Hide(p.String()) == name })
}

func (t *trial) lacksPromise(e mistakes.Entry) bool {
	isStated := (&promise.Failure{Kind: e.Kind}).Traced() // each trial has the other promises
	return isStated && !t.states(e.Promise)
}

// named returns the number of situations that tryNamed tries.
func (x *search) named() (n int) {
	for i := range x.spec.Situations.Names() {
		if x.o.Shard.Has(i) {
			n++
		}
	}
	return n
}

// tryNamed tries the situations that the user has named. An earlier report knows the faults of one that no list has.
func (x *search) tryNamed() {
	for i, name := range x.spec.Situations.Names() {
		r := &retrial{search: x, entry: mistakes.Entry{Situation: name}, once: true}
		if !x.o.Shard.Has(i) {
			continue
		}
		known := slices.Concat(x.o.Mistakes, mistakes.Offered(x.o.Artifacts).For(x.o.Name))
		r.entry = *cmp.Or(xslices.Find(known, func(e *mistakes.Entry) bool { return e.Situation == name }), &r.entry)
		before := x.situations.Coverage.Tried()
		r.run()
		switch {
		case r.failed || x.hasEnded() || x.situations.Coverage.Tried() > before:
		case r.passed == nil:
			x.last.Err = x.spec.SituationsPlace.Errorf("these services have no situation %q; --situations all --list prints the names", name)
			x.misnamed = true
		default:
			x.situations.Admit(*r.passed.Situation)
			x.notePassed(r.passed)
		}
		x.showTried()
	}
}
