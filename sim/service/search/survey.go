package search

import (
	"context"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/baseline"
)

// A baseline has two runs of a failing situation. One ends at the first wrong record, and the report has it. The survey goes on, as the
// later check does.

// survey runs an attempt without stopping at a wrong record, and collects the mistakes of all such records.
func (s *Search) survey(ctx context.Context, a Attempt) *Outcome {
	a.Surveys = true
	return s.hastyFirst(ctx, a)
}

// surveyed returns the new mistakes of a survey, including those that have ended it.
func (s *Search) surveyed(o *Outcome) []baseline.Entry {
	if !o.failsUnderFaults() {
		return o.Met.Surveyed
	}
	return slices.Concat(o.Met.Surveyed, xslices.Filter(s.entriesOf(o), s.isNew))
}

// surveyFirst begins with the survey, so that one further run both confirms a failure and reports it.
func (s *Search) surveyFirst(ctx context.Context, a Attempt) (o *Outcome) {
	whole := s.survey(ctx, a)
	whole.Surveys = false             // its repeats do not
	if len(whole.Met.Surveyed) == 0 { // it was an ordinary run
		return whole
	} else if a.isReported(whole) {
		whole.survey = whole
		return whole
	}
	a.Counts, a.Confirms = true, true
	if whole.Unconfirmed && !a.repeatsConfirmed(whole.Met.Surveyed[0]) {
		o = s.patiently(ctx, a, whole)
	} else {
		o = s.hastyFirst(ctx, a)
	}
	o.Unconfirmed = o.Unconfirmed || o.Result == Interrupted
	o.survey, o.unrepeated = whole, o.Result == Pass && !whole.Unconfirmed
	return o
}

// isReported reports whether a further timing or window needs only its survey: its situation has failed before, and a second run would
// end at a confirmed mistake.
func (a Attempt) isReported(whole *Outcome) bool {
	if a.earlier == nil || !a.Retimed && !a.isForWindow() || a.WarnsOnly() || whole.Result != Pass {
		return false
	}
	first, all := whole.Met.Surveyed[0], xslices.Filter(a.earlier(), sighting.failsTrial)
	own := xslices.Filter(all, func(x sighting) bool { return x.Situation == first.Situation })
	isSame := func(x sighting) bool { return x.ID() == first.ID() }
	return len(own) > 0 && (slices.ContainsFunc(own, isSame) || a.repeatsConfirmed(first) || !whole.Unconfirmed && slices.ContainsFunc(all, isSame))
}

// isOnlySurvey reports whether a run has wrong records, although it has not ended at one.
func (o *Outcome) isOnlySurvey() bool { return o.survey == o }

func (x sighting) failsTrial() bool { return !x.hidden && !x.warnsOnly() }

// repeatsConfirmed reports whether a run proves the cause and the place of a mistake that whole waits have confirmed before. Without
// that proof, its effect may only be late.
func (a Attempt) repeatsConfirmed(e baseline.Entry) bool {
	if a.earlier == nil || e.Cause == "" || !e.Located {
		return false
	}
	id := e.ID()
	return slices.ContainsFunc(a.earlier(), func(x sighting) bool { return x.failsTrial() && x.ID() == id })
}

// sightingsAt returns the function for Attempt.earlier. turn is closed when the search waits for that attempt, so the result does not
// depend on the number of jobs.
func (s *Search) sightingsAt(ctx context.Context, turn <-chan struct{}) func() []sighting {
	if !s.Baseline {
		return nil
	}
	return func() []sighting {
		select {
		case <-turn:
			return s.sightings
		case <-ctx.Done():
			return nil
		}
	}
}
