package search

import (
	"strings"

	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
)

// WarningOf returns the warning of a report for one that violates no guarantee.
func WarningOf(x exits.Warning) report.Warning {
	w := report.Warning{Cause: report.Cause{Code: string(x.Kind), Service: x.Service, Subject: x.Subject, Raised: x.Line}, Harm: int(promise.Restarts),
		Scenario: x.Scenario, Headline: strings.TrimPrefix(service.Title(x.Scenario)+": "+x.Headline, ": "), Details: x.Stack, Replay: x.Replay}
	switch x.Kind {
	case exits.Standstill:
		w.Harm = int(promise.Standstill)
	case exits.Duplicates, exits.MissingOutput, exits.PhantomInput, exits.StuckCommit, exits.SplitKey, exits.Kind(baseline.Misplaced):
		w.Harm = int(promise.WrongEffect)
	case exits.SideLoss:
		w.Harm = int(promise.SilentLoss)
	case exits.HangingStop:
		w.Pointers = x.Stack[:min(len(x.Stack), 3)] // the first thread, with its innermost frames
	}
	return w
}

// Misplaced returns the warning about records in wrong places.
func Misplaced(text string) exits.Warning {
	headline, details := promise.Lines(text)
	return exits.Warning{Kind: exits.Kind(baseline.Misplaced), Headline: headline, Stack: details}
}

// AcceptedOf returns a baseline entry for a report, as one that has not occurred yet.
func AcceptedOf(e baseline.Entry) report.Accepted {
	a := report.Accepted{ID: e.ID(), Mistake: e.String(), Sentence: e.Sentence(), Place: e.Place(), Reason: e.Accepted, Origin: e.Situation}
	if e.Kind == baseline.Incomplete {
		a.Gap = e.Subject
	}
	return a
}
