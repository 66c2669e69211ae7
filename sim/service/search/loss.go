package search

import (
	"context"
	"slices"

	"trial/sim/service/baseline"
)

// A correct service may stall, crash or skip an unusual record in an advisory scenario. It may not lose an ordinary record, because
// nothing would tell its operators.

// isNewLoss reports whether a failure is the loss of an ordinary record that no baseline entry accepts.
func (s *Search) isNewLoss(e baseline.Entry) bool { return e.IsSilentLoss() && s.isNew(e) }

func (s *Search) hasNewLoss(o *Outcome) bool {
	return o.failsUnderFaults() && slices.ContainsFunc(s.entriesOf(o), s.isNewLoss)
}

// checkedForLoss makes sure of the harm of an advisory run that has failed. The run has ended at its first wrong record, which may
// hide a loss. And if its waits were limited, a record that appears lost may only be late.
func (s *Search) checkedForLoss(ctx context.Context, o *Outcome) *Outcome {
	if !o.WarnsOnly() || !o.failsUnderFaults() {
		return o
	}
	rerun := func(a Attempt) *Outcome {
		again := s.confirming(ctx, a, o)
		again.survey = o.survey
		return again
	}
	if o.MayHideOthers && !s.hasNewLoss(o) {
		a := o.Attempt
		a.Seeks = s.isNewLoss
		if rest := rerun(a); rest.Result == Interrupted || s.hasNewLoss(rest) {
			o = rest
		}
	}
	if o.Limit == 0 || !s.hasNewLoss(o) {
		return o
	}
	a := o.Attempt
	a.Limit = 0
	return rerun(a)
}

// escalate makes the failure of an advisory run that of the test if it is such a loss.
func (s *Search) escalate(o *Outcome) {
	if o.WarnsOnly() && s.hasNewLoss(o) && !s.mayExcuse(o) {
		o.Purpose, o.escalated = Judging, true
	}
}
