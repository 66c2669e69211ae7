package search

import (
	"context"
	"slices"

	"trial/sim/verdict"
)

// Confirmed runs an attempt, and repeats a failure that short waits or spares may have caused. Several goroutines may call it.
func (s *Search) Confirmed(ctx context.Context, a Attempt) *Outcome {
	if a.isWide() {
		return s.confirmedWide(ctx, a)
	}
	return s.confirmed(ctx, a)
}

func (s *Search) confirmed(ctx context.Context, a Attempt) (o *Outcome) {
	a.HandsOver = s.handsOver(a)
	saver, saves := s.Executor.(Saver)
	if saves {
		o = saver.Recall(a)
	}
	if o == nil {
		run := s.hastyFirst
		if s.Baseline && saves && !a.Spares { // other executors end no wait early, and a run with spares is repeated anyway
			run = s.surveyFirst
		}
		o = watched(ctx, a, run)
		if saves { // other executors report all failures of a run, and limit no wait
			o = s.checkedForLoss(ctx, o)
		}
		if saves && o.Result == Pass && o.survey == nil && len(o.Met.Accepted) == 0 {
			saver.Record(a, o)
		}
	}
	o = s.settled(o)
	if s.Baseline && o.survey == nil && !o.EndAccepted && o.failsUnderFaults() && o.MayHideOthers {
		if o.Window != nil { // its kill may have been derived again
			a.Schedule, a.Window, a.Spares = o.Schedule, o.Window, o.Spares
		}
		o.survey = s.survey(ctx, a)
	}
	return o
}

// hastyFirst runs an attempt with short waits. The same run with the whole waits confirms or refutes a failure.
func (s *Search) hastyFirst(ctx context.Context, a Attempt) *Outcome {
	a.Counts, a.Hasty = true, a.Purpose == Judging
	o := s.spared(ctx, a)
	if !o.Unconfirmed || o.Result == Interrupted || len(o.Met.Accepted)+len(o.Met.Surveyed) > 0 && !o.Failed() {
		return o
	}
	if s.isAccepted(o) || o.failsUnderFaults() && len(o.Further) == 0 && a.repeatsConfirmed(s.EntryOf(o)) {
		return o
	}
	return s.patiently(ctx, o.Attempt, o)
}

// isAccepted reports whether a run has failed, and the baseline accepts all its mistakes.
func (s *Search) isAccepted(o *Outcome) bool {
	return o.failsUnderFaults() && !s.Replays && !slices.ContainsFunc(s.entriesOf(o), s.isNew)
}

// patiently runs an attempt with the whole waits, after a first run with short ones.
func (s *Search) patiently(ctx context.Context, a Attempt, first *Outcome) *Outcome {
	a.Purpose, a.Hasty, a.Branch = Showing, false, true
	s.Observer.Doing("a record appears lost; rerunning with longer timeouts")
	return s.confirming(ctx, a, first)
}

// spared repeats a run with cold restarts, unless it has passed with its spares.
func (s *Search) spared(ctx context.Context, a Attempt) *Outcome {
	first := s.Executor.Run(ctx, a)
	if !a.Spares || !first.Failed() && !first.Inexact && !s.hasNewExit(first) {
		return first
	}
	coldly := func(again Attempt) *Outcome {
		o := s.confirming(ctx, again, first)
		if o.Result == Interrupted { // a caller with more time must begin with the spares again, or it tries only one timing
			o.Attempt = a
		}
		return o
	}
	cold := Aimed(a, coldly)
	if first.Result != Fail || cold.Result != Pass {
		return cold
	}
	for _, by := range shifts { // a cold restart has another timing, so one pass refutes nothing
		other := Aimed(a.shifted(by), coldly)
		if other.Result != Pass {
			return other
		}
	}
	if !first.Unconfirmed {
		cold.Notes = append(cold.Notes, verdict.Notef("not-reproduced-cold", "a failure did not reproduce with cold restarts: it is a rare race, or Trial's prestarted processes caused it; --cold disables them"))
	}
	return cold
}

// confirming makes a further run after a first one. If it is interrupted, the failure of that one is not refuted.
func (s *Search) confirming(ctx context.Context, a Attempt, first *Outcome) *Outcome {
	a.Spares, a.Confirms = false, true
	o := s.Executor.Run(ctx, a)
	if o.Result == Interrupted {
		o.Unconfirmed, o.mayHaveLost = (first.Failed() || first.Unconfirmed) && !s.isAccepted(first), s.hasNewLoss(first)
	}
	return o
}
