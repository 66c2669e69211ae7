package runner

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

func (t *trial) familiesOf(rounds service.Schedule) []service.Family {
	return xslices.Map(slices.Concat(rounds...), t.spec.Setting(false).FamilyOf)
}

// mistakeOf returns that of a failure after some rounds of an attempt.
func (t *trial) mistakeOf(f *ruling.Failure, a attempt, rounds service.Schedule, sources *report.Sources) baseline.Entry {
	e := search.MistakeOf(&f.Failure, t.familiesOf(rounds), f.Known)
	e.Faults = spec.FaultsText(rounds, a.Length == search.BriefRounds)
	sources.Blame(&e, f)
	return e
}

// prepareAccepted looks for the places of the entries in the source.
func (t *trial) prepareAccepted() {
	if len(t.o.Mistakes) > 0 {
		t.o.Mistakes = t.o.Mistakes.InSource(report.NewSources(t.spec).LinesOf)
	}
	t.notes = append(t.notes, t.o.Mistakes.Notes()...)
}

// accepts reports whether a check goes on after a failure, so that it can find another mistake in the same run.
func (r *run) accepts(f *ruling.Failure) bool {
	round := r.w.Round()
	if round == 0 || r.a.instead != nil || search.EndsRun(&f.Failure) {
		return false
	}
	seen := r.entryOf(*f)
	if r.a.Seeks != nil {
		return !r.a.Seeks(seen)
	}
	return r.met.Tolerates(r.trial.o.Mistakes, &f.Failure, seen, round, r.a.Surveys)
}

// entryOf returns the mistake of a failure that has not ended the run.
func (r *run) entryOf(f ruling.Failure) baseline.Entry {
	f.Service, f.BelongsToOdd = "", r.traffic.IsOdd(f.Record)
	if m := r.w.Machine(f.Replica); m != nil {
		f.Service = m.Service.Name
	}
	if f.Traced() {
		f.InCode = r.w.Blame(f.Failure)
	}
	return r.trial.plan.Entry(r.trial.mistakeOf(&f, r.a, r.a.Schedule[:r.w.Round()], r.sources), r.a.Attempt)
}

// bookAccepted keeps the account from saying that a promise has held where its failure was accepted.
func (r *run) bookAccepted(o *outcome) {
	o.met = r.met
	o.AcceptedRounds = len(xslices.Union(xslices.Map(r.met.Accepted, func(a search.Acceptance) int { return a.Round })))
	for _, a := range r.met.Accepted {
		for i, x := range o.Account {
			if x.Number == a.Round && x.Promise.String() == a.Entry.Promise {
				o.Account[i].Status = coverage.Broken
			}
		}
	}
}
