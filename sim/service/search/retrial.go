package search

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// retrial tries one earlier failure again. Its runs that pass teach the search nothing, so the later runs stay the same.
type retrial struct {
	*Search
	Kept
	// once ends it with the first run in which the situation occurs.
	once      bool
	tried     []string             // keys of attempts
	kinds     []service.WindowKind // that have had a kill
	passed    *Outcome             // the latest such run
	hasStruck bool                 // one of them has had all its faults
	occurred  bool
	failed    bool
	masked    bool // a warning or an accepted mistake has ended a run
}

func (r *retrial) isOver() bool {
	return r.failed || r.once && (r.occurred || r.masked) || r.HasEnded()
}

// run tries the failure with a few timings, the likeliest first. After an edit the same faults may miss a mistake that is still there.
func (r *retrial) run() {
	switch {
	case r.Stored != nil:
		r.tryStored([]Attempt{*r.Stored})
		if r.passed != nil {
			r.try(r.Aim(r.passed))
		}
	case r.Search.Situations != nil:
		r.byName(r.Search.Situations, r.Situation)
	}
}

func (r *retrial) byName(e *service.Search, name string) {
	listed, parents := e.Named(name, false), e.Parents(name)
	family := service.Sequences
	if related := slices.Concat(listed, parents); len(related) > 0 {
		family = related[0].Family
	} else if service.NamesWindow(name) {
		family = service.Ends
	}
	// After an edit, the line number in a stored fault may point to other code.
	stored := xslices.Filter(r.stored(r.Kept.Entry, family), func(a Attempt) bool { return len(listed) == 0 || !a.awaitsLine() })
	// The name of a dense round does not say which odd records it had, and others may fail for reasons of their own.
	if len(stored) > 0 && slices.ContainsFunc(listed, service.Situation.IsOddAmongOthers) {
		listed = nil
	}
	if !r.once || len(listed) == 0 {
		r.tryStored(stored)
	}
	if len(listed) > 0 {
		r.trySituations(slices.Concat(listed, e.Named(name, true)[:1], e.Stretched(listed[0])))
		return
	}
	for _, parent := range parents {
		r.aimAfter(parent)
	}
	for _, a := range stored { // at other brokers, times and calls
		r.try(xslices.Map(e.Setting.Variants(a.Schedule), func(s service.Schedule) Attempt {
			a.Schedule = s
			return a
		}))
	}
}

// aimAfter runs a listed situation for its reactions, and then those situations at them that have the name of the entry.
func (r *retrial) aimAfter(parent service.Situation) {
	occurred, hasStruck := r.occurred, r.hasStruck
	if r.isOver() {
		return
	}
	r.passed = nil
	r.trySituations([]service.Situation{parent})
	o := r.passed
	r.occurred, r.hasStruck, r.passed = occurred, hasStruck, nil
	if o != nil && service.NamesHandover(r.Situation) && o.Handover.Stops != nil {
		r.trySituations([]service.Situation{parent.WithHandover(o.Handover.Stops)})
	} else if o != nil {
		r.trySituations(r.Search.Situations.Aimed(r.Situation, parent, o.Seen.Behaviour))
	}
}

func (r *retrial) trySituations(list []service.Situation) {
	r.try(xslices.Map(list, func(x service.Situation) Attempt { return At(x, r.Plan.Seed, Judging) }))
}

func (r *retrial) tryStored(attempts []Attempt) {
	r.try(attempts)
	if !r.once {
		r.tryShortTimeouts(r.passed, r.book)
	}
}

func (r *retrial) try(attempts []Attempt) {
	for _, a := range attempts {
		if r.isOver() || slices.Contains(r.tried, a.key()) {
			continue
		}
		if a.Situation != nil {
			x := *a.Situation
			x.Advisory, x.Round, a.Situation = false, a.Schedule[0][len(x.Size):], &x
			a.Limit = At(x, a.Seed, Advising).Limit
		}
		// This run is likely to fail, so it records the details for the report. That saves a second run.
		a.Purpose, a.Required = Showing, r.once || r.Known != "" || r.Stored != nil
		r.tried = append(r.tried, a.key())
		if a.Schedule.Sudden() != nil {
			r.tryWindowsOf(a)
		} else {
			r.tryOne(a)
		}
	}
}

func (r *retrial) tryOne(a Attempt) {
	ended := r.each(r.ctx, []Attempt{a}, r.book)
	r.interrupted = ended == 0
}

// tryWindowsOf derives a sudden kill again, because any edit moves its step. After a correction there may be no window.
func (r *retrial) tryWindowsOf(a Attempt) {
	name, before := promise.ServiceOf(a.Schedule.Sudden().Left[0].Node), r.passed
	a.Schedule = xslices.Map(a.Schedule, service.Round.Announced)
	r.tryOne(a)
	plain := r.passed
	if plain == before {
		return
	}
	r.occurred = r.occurred || plain.Windows.Count.Commits > 0 && (plain.AsPlanned || a.Schedule.Count() == 0)
	for _, w := range plain.Windows.Longest {
		if w.Service == name && !r.failed && !r.HasEnded() && !slices.Contains(r.kinds, w.WindowKind) {
			a.Schedule, a.Window, r.kinds = plain.Schedule.Into(w), &w, append(r.kinds, w.WindowKind)
			r.tryOne(a)
		}
	}
}

func (r *retrial) book(o *Outcome) {
	if o.Result == Stuck && o.awaitsLine() { // the code has no such line now; without another run that is a shortfall
		return
	}
	r.Rounds += len(o.Schedule)
	if o.Result != Pass {
		r.failed = o.Failed() && !o.WarnsOnly()
		r.masked = r.masked || o.WarnsOnly()
		r.occurred = r.occurred || o.EndAccepted && r.Stored != nil // a test stores its failure before the user can accept it
		o.Recurs = r.failed && o.Result == Fail && r.Covers(r.EntryOf(o))
		r.add(o)
		return
	}
	r.report(o)
	r.passed, r.hasStruck = o, r.hasStruck || o.AsPlanned
	// A correction often leaves no record unfinished at the moment of the fault.
	hasHit := o.Missed == "" || o.AsPlanned && !r.once
	r.occurred = r.occurred || hasHit && o.Unchecked == "" || (r.once || r.Stored != nil) && len(o.Met.Accepted) > 0
}

func (r *retrial) whyMissed() string {
	switch {
	case r.Moot != "":
		return r.Moot
	case r.masked:
		return "another failure ends its runs first"
	case r.passed != nil:
		return cmp.Or(r.passed.Missed, r.passed.Unchecked)
	}
	return "the services never reach its injection point"
}
