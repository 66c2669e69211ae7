package search

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

// A search that goes on after failures must offer all that a later check meets. That check does not stop at the first wrong record of
// a run, and an edit of the code changes its timings.

// sighting is a mistake in a failed run.
type sighting struct {
	baseline.Entry
	run    *Outcome
	hidden bool // the run has ended at another mistake
}

// warnsOnly reports whether the mistake leaves the verdict as it is.
func (x sighting) warnsOnly() bool { return x.run.WarnsOnly() || x.run.escalated && !x.IsSilentLoss() }

func (s *Search) isNew(e baseline.Entry) bool { return len(s.Mistakes.Accepting(e)) == 0 }

// sight collects the mistakes of a failed run. The search learns from its survey, so it goes on with the situations of the check.
func (s *Search) sight(o *Outcome) {
	for i, e := range s.entriesOf(o) {
		e.Unproven = !s.Baseline
		s.sightings = append(s.sightings, sighting{e, o, i > 0})
	}
	s.sightSurvey(o)
}

// sightSurvey collects those of the survey of a run.
func (s *Search) sightSurvey(o *Outcome) {
	whole := o.survey
	if whole == nil {
		return
	}
	for _, e := range s.surveyed(whole) {
		s.sightings = append(s.sightings, sighting{e, o, true})
	}
	if whole.Result != Pass {
		return
	}
	if whole.Situation != nil && s.Situations != nil && whole.Window == nil && !o.isOnlySurvey() {
		s.Situations.Passed(*whole.Situation, whole.Missed, whole.Seen)
	}
	if !whole.Retimed { // the check has only the windows of its own timings
		s.noteWindows(whole)
	}
	s.warnOfRepairs(whole)
}

// groups returns the mistakes of a search that has gone on after failures, before shrinking.
func (s *Search) groups() []baseline.Group {
	groups := baseline.Grouped(xslices.Map(s.sightings, func(x sighting) baseline.Entry { return x.Entry }))
	for i := range groups {
		for _, k := range groups[i].Members {
			for _, a := range s.attempts {
				groups[i].ListIfChance(s.sightings[k].Entry, s.sightings[k].run.Schedule, s.hide(a.Situation.Name), a.Situation.Round)
			}
		}
	}
	return groups
}

// noteTried keeps the attempt of a listed situation for retime.
func (s *Search) noteTried(o *Outcome) {
	x := o.Situation
	isListed := x != nil && !x.Further && !service.NamesWindow(x.Name) && !o.Excused && x.Family != service.OddInput // the harm of an odd record depends on no timing
	if s.Baseline && isListed && !slices.ContainsFunc(s.attempts, func(a Attempt) bool { return a.Situation.Name == x.Name }) {
		a := At(*x, o.Seed, Judging)
		if !s.Selection.Requires(*x) {
			a.Purpose = Advising
		}
		a.Spares, a.Own, a.Retimed = o.Spares, o.Own, true
		s.attempts = append(s.attempts, a)
	}
}

// retime tries other timings of the situations that may have escaped a mistake by chance. A mistake that each run proves needs none,
// because it is accepted in all situations. These runs only complete the offers, so only their failures count.
func (s *Search) retime() {
	for i, by := range shifts {
		groups := s.groups()
		attempts := xslices.Filter(s.attempts, func(a Attempt) bool {
			return slices.ContainsFunc(groups, func(g baseline.Group) bool { return s.mayHaveEscaped(a, g) })
		})
		if len(attempts) == 0 || s.HasEnded() {
			break
		}
		phase := fmt.Sprintf("rerunning %s with shifted fault times (%d of %d)", phrase.Count(len(attempts), "scenario"), i+1, len(shifts))
		s.Observer.Doing(phase)
		s.each(s.ctx, xslices.Map(attempts, func(a Attempt) Attempt { return a.shifted(by) }), func(o *Outcome) {
			s.Observer.Doing(phase)
			if o.EndAccepted || !o.Failed() && !o.isOpen() && !o.isOnlySurvey() {
				return
			}
			if o.Excused || !o.WarnsOnly() {
				s.Rounds++
			}
			s.add(o)
		})
	}
	s.Observer.Doing("")
}

func (s *Search) mayHaveEscaped(a Attempt, g baseline.Group) bool {
	// A mistake that only advisory situations show needs their unusual faults.
	dependsOnList := slices.ContainsFunc(g.Members, func(i int) bool {
		x := s.sightings[i]
		return !g.IsProvedBy(x.Entry) && (!x.run.WarnsOnly() && !x.run.escalated || a.WarnsOnly())
	})
	return dependsOnList && !g.Lists(s.hide(a.Situation.Name)) && g.MayOccurUnder(xslices.Map(a.Situation.Faults(), s.Situations.Setting.FamilyOf))
}

// OfferGap says why the offers of the search may lack situations, or is "". The arguments are how the user asks for Plan.KeepGoing,
// and limits the time.
func (s *Search) OfferGap(keepGoing, budget string) string {
	switch {
	case s.isOutOfTime():
		return fmt.Sprintf("the time budget ran out, so a later run that gets further may still fail; rerun with %s and without %s, and accept again", keepGoing, budget)
	case s.HasEnded() && !s.KeepGoing && s.Given == "":
		return "the run stopped at its first failure, so other scenarios may still fail; use " + keepGoing + " to find and accept all current failures at once"
	case s.KeepGoing && s.HasEnded():
		return "the run stopped early, so other scenarios may still fail; let it finish, and accept again"
	}
	return ""
}
