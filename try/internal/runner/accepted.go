package runner

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/xslices"
	"trial/sim/service"
	"trial/sim/service/mistakes"
	"trial/sim/service/promise"
	"trial/try/internal/report"
	"trial/try/internal/spec"
	"trial/try/internal/verdict"
)

func (t *trial) familiesOf(rounds service.Schedule) []service.Family {
	return xslices.Map(slices.Concat(rounds...), t.spec.Setting(false).FamilyOf)
}

// entryFor returns the mistake of a failure after some rounds of an attempt.
func (t *trial) entryFor(f *verdict.Failure, a attempt, rounds service.Schedule, sources *report.Sources) mistakes.Entry {
	e := mistakes.Of(f.Mistake(t.familiesOf(rounds)))
	e.Trial, e.Promise, e.Subject, e.Harm = t.o.Name, t.spec.Hide(e.Promise), t.spec.Hide(e.Subject), f.Harm().Name()
	e.Seed, e.Faults = a.seed, t.spec.Hide(spec.FaultsText(rounds, a.length == briefRounds))
	if f.Known != nil {
		e.Known = cmp.Or(f.Known.ID, f.Known.Name)
	}
	if a.situation != nil {
		e.Situation = t.spec.Hide(a.situation.Name)
	}
	name, drawn := t.listedAs(a)
	e.Situations, e.Drawn = []string{t.spec.Hide(name)}, drawn
	sources.Blame(&e, f)
	return e
}

// listedAs returns the name by which an entry lists the faults of an attempt.
func (t *trial) listedAs(a attempt) (string, mistakes.Drawn) {
	switch s := a.situation; {
	case s == nil && t.spec.Schedule != nil:
		return cmp.Or(t.foundBy, spec.FaultsText(t.spec.Schedule, t.spec.Brief)), 0
	case s == nil:
		return fmt.Sprint("random rounds of seed ", a.seed), mistakes.AtRandom
	case s.Further:
		return s.Name, mistakes.AtRandom
	case s.Family == service.Dense || s.IsOddAmongOthers():
		return s.Name, mistakes.BySeed
	default:
		return s.Name, 0
	}
}

// entryOf returns the mistake of a failed run.
func (t *trial) entryOf(o *outcome) mistakes.Entry {
	return t.entryFor(o.Failure, o.attempt, o.Schedule[:o.Rounds], report.NewSources(t.spec))
}

// shrunkEntry returns the mistake of a run and its shrunk form. It covers the first, so that accepting it lets the search go on.
func (t *trial) shrunkEntry(found, small *outcome) mistakes.Entry {
	e := t.entryOf(found).Shrunk(t.entryOf(small))
	e.Unproven = e.Cause != "" // the run has ended at its first record
	return e
}

// prepareAccepted looks for the places of the entries in the source, and for the situation that a replay stands for.
func (t *trial) prepareAccepted() {
	if len(t.o.Mistakes) > 0 {
		t.o.Mistakes = t.o.Mistakes.InSource(report.NewSources(t.spec).LinesOf)
	}
	t.notes = append(t.notes, t.o.Mistakes.Notes()...)
	was, err := report.ReadRecord(t.o.Recorded)
	if err == nil {
		t.foundBy = was.Origin.Situation
	}
}

// misplacedEntry returns the mistake of a run whose records are in wrong places.
func (t *trial) misplacedEntry(o *outcome) mistakes.Entry {
	return mistakes.Entry{Trial: t.o.Name, Kind: mistakes.Misplaced, Situation: t.spec.Hide(o.Summary().Situation), Seed: o.Seed, Faults: t.spec.Hide(o.FaultsText())}
}

// acceptance says that a run has met an accepted mistake, and has gone on.
type acceptance struct {
	entry mistakes.Entry
	round int
}

// endsRun reports whether no check can follow a failure. After a standstill, later checks would only find other symptoms of it, such as
// its crash loop.
func endsRun(f *verdict.Failure) bool { return f.StandsStill() && f.Harm() != promise.SilentLoss }

// accepts reports whether a check goes on after a failure, so that it can find another mistake in the same run.
func (r *run) accepts(f *verdict.Failure) bool {
	round := r.w.Round()
	if round == 0 || r.a.instead != nil || endsRun(f) {
		return false
	}
	seen := r.entryOf(*f)
	if r.a.seeks != nil {
		return !r.a.seeks(seen)
	}
	entries := r.trial.o.Mistakes.Accepting(seen)
	for _, e := range entries {
		xslices.FindOrAdd(&r.accepted, acceptance{e, round}, func(a *acceptance) bool { return a.round == round && a.entry.ID() == e.ID() })
	}
	if len(entries) > 0 || slices.ContainsFunc(r.accepted, func(a acceptance) bool { return a.round == round && a.entry.CoversFurther(seen) }) {
		return true
	}
	if r.a.surveys {
		xslices.FindOrAdd(&r.surveyed, seen, func(e *mistakes.Entry) bool { return e.ID() == seen.ID() })
	}
	return r.a.surveys
}

// entryOf returns the mistake of a failure that has not ended the run.
func (r *run) entryOf(f verdict.Failure) mistakes.Entry {
	f.Service = ""
	if m := r.w.Machine(f.Replica); m != nil {
		f.Service = m.Service.Name
	}
	if f.Traced() {
		f.InCode = r.w.Blame(f.Failure)
	}
	return r.trial.entryFor(&f, r.a, r.a.schedule[:r.w.Round()], r.sources)
}

// bookAccepted keeps the account from saying that a promise has held where its failure was accepted.
func (r *run) bookAccepted(o *outcome) {
	o.surveyed = r.surveyed
	for _, a := range r.accepted {
		o.accepted = xslices.AppendNew(o.accepted, a.entry.ID())
		for i, x := range o.Account {
			if x.Number == a.round && x.Promise.String() == a.entry.Promise {
				o.Account[i].Status = verdict.Broken
			}
		}
	}
}

// settled decides whether the failure that has ended a run is accepted, only a warning, or that of the trial.
func (t *trial) settled(o outcome) outcome {
	if entries := t.o.Mistakes.Accepting(t.misplacedEntry(&o)); len(entries) > 0 && len(o.Effects.Misplaced) > 0 {
		o.Effects.Misplaced, o.accepted = nil, append(o.accepted, entries[0].ID())
	}
	if o.Verdict() != report.Fail || o.Rounds == 0 || t.o.Replays {
		return o
	}
	entries := t.o.Mistakes.Accepting(t.entryOf(&o))
	if len(entries) == 0 {
		return t.excuse(o)
	}
	o.accepted = xslices.Union(o.accepted, xslices.Map(entries, mistakes.Entry.ID))
	o.endAccepted, o.excused, o.attempt.purpose = true, !o.warnsOnly(), advising
	return o
}

// offer lets a report print the commands that keep or accept the mistake of a run.
func (t *trial) offer(rep *report.Report, found, small *outcome) {
	if found.Verdict() == report.Fail && small.Rounds > 0 && !t.o.Replays {
		t.offerEntry(rep, t.shrunkEntry(found, small), found)
	}
}

// offerEntry offers a mistake, and says why no entry accepts the run that has shown it.
func (t *trial) offerEntry(rep *report.Report, e mistakes.Entry, found *outcome) {
	rep.Offer(e, found.warnsOnly())
	if why := t.o.Mistakes.WhyNew(t.entryOf(found)); why != "" {
		rep.Notes = xslices.AppendNew(rep.Notes, why)
	}
}
