package search

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/known"
	"trial/sim/service/promise"
)

// MistakeOf returns the mistake of a failure under faults of some families. problem is nil unless it explains the failure.
func MistakeOf(f *promise.Failure, needs []service.Family, problem *known.Problem) baseline.Entry {
	e := baseline.Of(f.Mistake(needs))
	e.Observed, e.Harm, e.PartOfOdd, e.Pipeline = f.Observed, f.Harm().Name(), f.IsPartOfOdd(), f.InPipeline()
	e.SkipAmongServices = f.IsSkipAmongServices()
	if f.Weakness != nil {
		e.Known = string(f.Weakness.Kind)
	} else if problem != nil {
		e.Known = cmp.Or(problem.ID, problem.Name)
	}
	return e
}

// Entry completes a mistake with the attempt that has shown it.
func (p *Plan) Entry(e baseline.Entry, a Attempt) baseline.Entry {
	name, drawn := p.Given, baseline.Drawn(0)
	if a.Situation != nil {
		name, e.Situation = a.Situation.Name, p.hide(a.Situation.Name)
	}
	switch x := a.Situation; {
	case x == nil && name == "":
		name, drawn = fmt.Sprint("random rounds of seed ", a.Seed), baseline.AtRandom
	case x == nil:
	case x.Further:
		drawn = baseline.AtRandom
	case x.Family == service.Dense || x.IsOddAmongOthers():
		drawn = baseline.BySeed
	}
	e.Trial, e.Promise, e.Subject, e.Faults = p.Trial, p.hide(e.Promise), p.hide(e.Subject), p.hide(e.Faults)
	e.Seed, e.Situations, e.Drawn = a.Seed, []string{p.hide(name)}, drawn
	e.Window, e.Source, e.Version, e.Since = a.Window, a.source, service.Version, max(e.Since, p.since(a))
	return e
}

// since returns the first service.Version whose search had an attempt.
func (p *Plan) since(a Attempt) int {
	switch x := a.Situation; {
	case x == nil:
		return 1
	case p.HasDeadline && x.Faults().LiftsDeadline():
		return max(3, a.since, p.Selection.Since(*x))
	}
	return max(a.since, p.Selection.Since(*a.Situation))
}

// EntryOf returns the mistake of a failed run.
func (p *Plan) EntryOf(o *Outcome) baseline.Entry { return p.Entry(o.Mistake, o.Attempt) }

func (p *Plan) entriesOf(o *Outcome) []baseline.Entry {
	return append([]baseline.Entry{p.EntryOf(o)}, xslices.Map(o.Further, func(e baseline.Entry) baseline.Entry { return p.Entry(e, o.Attempt) })...)
}

// ShrunkEntry returns the mistake of a run and its shrunk form. It covers the first, so that accepting it lets the search go on.
func (p *Plan) ShrunkEntry(found, small *Outcome) baseline.Entry {
	e := p.EntryOf(found).Shrunk(p.EntryOf(small))
	e.Unproven = e.Cause != "" // the run has ended at its first record
	return e
}

// Offer is a mistake that the user may keep or accept.
type Offer struct {
	baseline.Entry
	// WhyNew says how it differs from the nearest accepted one, or is "".
	WhyNew string
}

// OffersOf returns the mistakes of a failed run and its shrunk form. A failure without faults has none.
func (p *Plan) OffersOf(found, small *Outcome) (list []Offer) {
	if found.Result != Fail || small.Rounds == 0 || p.Replays {
		return nil
	}
	list = []Offer{{p.ShrunkEntry(found, small), p.Mistakes.WhyNew(p.EntryOf(found))}}
	return append(list, xslices.Map(p.entriesOf(found)[1:], func(e baseline.Entry) Offer { return Offer{Entry: e} })...)
}

// Met has the mistakes after which a run has gone on.
type Met struct {
	Accepted []Acceptance
	Surveyed []baseline.Entry // no entry accepts them
}

// Acceptance is an entry that has accepted a mistake in a round. The round is 0 for the end of a run.
type Acceptance struct {
	promise.Occurrence
	Round int
}

// IDs returns those of the accepted mistakes.
func (m *Met) IDs() []string {
	return xslices.Union(xslices.Map(m.Accepted, func(a Acceptance) string { return a.Entry.ID() }))
}

func (m *Met) accept(entries baseline.List, round int, seen baseline.Entry, f *promise.Failure) {
	for _, e := range entries {
		isOwn := func(a *Acceptance) bool { return a.Round == round && a.Entry.ID() == e.ID() }
		xslices.FindOrAdd(&m.Accepted, Acceptance{promise.Occurrence{Entry: e}, round}, isOwn).Add(seen, f)
	}
}

// noteLater tells the user if only the age of an entry has kept a run green.
func (s *Search) noteLater(o *Outcome) {
	if slices.ContainsFunc(o.Met.Accepted, func(a Acceptance) bool { return a.Later }) {
		s.Notes = xslices.AppendNew(s.Notes, baseline.RefreshNote())
	}
}

// EndsRun reports whether no check can follow a failure. After a standstill, later checks would only find other symptoms of it, such as
// its crash loop.
func EndsRun(f *promise.Failure) bool { return f.StandsStill() && f.Harm() != promise.SilentLoss }

// Tolerates reports whether a check goes on after a wrong record, so that an accepted mistake hides no other one in the same run.
func (m *Met) Tolerates(accepted baseline.List, f *promise.Failure, seen baseline.Entry, round int, surveys bool) bool {
	entries := accepted.Accepting(seen)
	m.accept(entries, round, seen, f)
	if len(entries) > 0 || slices.ContainsFunc(m.Accepted, func(a Acceptance) bool { return a.Round == round && a.Entry.CoversFurther(seen) }) {
		return true
	}
	if surveys {
		xslices.FindOrAdd(&m.Surveyed, seen, func(e *baseline.Entry) bool { return e.ID() == seen.ID() }).Join(seen)
	}
	return surveys
}

// settled decides whether the failure that has ended a run is accepted, only a warning, or that of the trial.
func (s *Search) settled(o *Outcome) *Outcome {
	if entries := s.Mistakes.Accepting(s.warningEntry(o, baseline.Misplaced)); o.Misplaced && len(entries) > 0 {
		o.Misplaced = false
		o.Met.accept(entries[:1], 0, s.EntryOf(o), nil)
	}
	if o.Result == Fatal && o.WarnsOnly() {
		o.Purpose = Judging
	}
	if !o.failsUnderFaults() || s.Replays {
		return o
	}
	accepting := xslices.Map(s.entriesOf(o), s.Mistakes.Accepting)
	if slices.ContainsFunc(accepting, func(l baseline.List) bool { return len(l) == 0 }) {
		s.escalate(o)
		return s.excuse(o)
	}
	o.Met.accept(slices.Concat(accepting...), 0, s.EntryOf(o), nil)
	o.EndAccepted, o.Excused, o.Purpose = true, !o.WarnsOnly(), Advising
	return o
}

// mayExcuse reports whether the known problem of a failed run is no matter of the service. The faults that the user has chosen always
// fail. So do a silent loss and random rounds without situations, unless the problem is a weakness of Kafka.
func (s *Search) mayExcuse(o *Outcome) bool {
	seen := s.EntryOf(o)
	if seen.IsWeakness() { // a regression case for another bug has the faults that a seed once drew
		isKept := slices.ContainsFunc(s.Kept, func(k Kept) bool { return k.Known == seen.Known && k.Covers(seen) })
		isNamed := o.Situation != nil && slices.Contains(s.named(), o.Situation.Name)
		return o.Unavoidable && s.Given == "" && !isKept && !isNamed
	}
	isKept := slices.ContainsFunc(s.Kept, func(k Kept) bool { return k.Known == "" && k.Covers(seen) }) // before the problem had a name
	return seen.Known != "" && !seen.IsSilentLoss() && !o.Required && len(s.Selection) > 0 && !isKept
}

// excuse makes a run advisory if a known problem explains its failure. A family that the user has named still fails.
func (s *Search) excuse(o *Outcome) *Outcome {
	if o.WarnsOnly() || !s.mayExcuse(o) {
		return o
	}
	x := service.Situation{Family: service.Sequences, Name: s.EntryOf(o).Situations[0]}
	if begun := o.Begun(); o.Situation != nil {
		x = *o.Situation
	} else if len(begun) > 0 {
		x.Round = begun[len(begun)-1]
		x.Name = fmt.Sprint("random rounds up to ", x.Round)
	}
	x.Advisory = true
	if !s.Selection.Requires(x) {
		o.Excused, o.Situation, o.Purpose = true, &x, Advising
	}
	return o
}
