package report

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
)

// Memory is the part of a report about earlier trials, and about the limits of this one.
type Memory struct {
	Kept     []Kept            `json:"kept,omitempty"`
	Accepted []report.Accepted `json:"accepted,omitempty"`
	// Offers has the mistake of the failure, and those of the warnings.
	Offers []Offer `json:"mistakes,omitempty"`
	// AcceptAll is the command that accepts all mistakes and warnings of a search that has gone on, if there are several.
	AcceptAll string `json:"acceptAll,omitempty"`
	// OfferGap says why the offered mistakes may occur in more situations, or is "".
	OfferGap string `json:"-"`
	// FailedAgain says that the failure is that of the last trial, which has run first.
	FailedAgain bool `json:"failedAgain,omitempty"`
	// Reused counts the runs whose results are from an earlier trial.
	Reused      int   `json:"reused,omitempty"`
	BudgetEnded bool  `json:"budgetEnded,omitempty"`
	Part        *Part `json:"part,omitempty"`
	// Untried counts the planned situations that the budget has left out.
	Untried int `json:"untried,omitempty"`
	// NotRun counts those that a failure has kept from running. It is -1 if the failure came before they were listed.
	NotRun int `json:"notRun,omitempty"`
	// Strict says that the trial fails only because of its warnings or shortfalls.
	Strict bool `json:"strict,omitempty"`
}

// Kept says what has become of a kept mistake.
type Kept struct {
	Mistake string `json:"mistake"`
	Result  string `json:"result"` // as that of a situation
}

// HasFailed reports whether a run of the kept mistake has failed.
func (k Kept) HasFailed() bool { return k.Result == service.Failed }

// ExpectAccepted adds the accepted mistakes, which have not occurred yet.
func (r *Report) ExpectAccepted(list baseline.List) {
	r.Accepted = append(r.Accepted, xslices.Map(list, search.AcceptedOf)...)
	r.readAccount()
}

// CountAccepted adds a run with the accepted mistakes of some ids.
func (r *Report) CountAccepted(o *Run, ids []string) {
	for i, a := range r.Accepted {
		if !slices.Contains(ids, a.ID) {
			continue
		}
		r.Accepted[i].Runs++
		if name := o.listedAs(); name != "" {
			r.Accepted[i].Scenarios = xslices.AppendNew(a.Scenarios, name)
		}
	}
}

// PassAccepted notes that a situation has had its faults, and has not failed.
func (r *Report) PassAccepted(situation string) {
	for i, a := range r.Accepted {
		r.Accepted[i].Passed = a.Passed || service.MeansSame(a.Origin, situation)
	}
}

// AddKept adds the result of a kept mistake.
func (r *Report) AddKept(e baseline.Entry, result string) {
	r.Kept = append(r.Kept, Kept{e.String(), result})
}

func (r *Report) triedTexts() (list []string) {
	if r.FailedAgain {
		list = append(list, "the previous failure first, and it still fails")
	}
	if r.Part != nil {
		list = append(list, fmt.Sprintf("only shard %v; simrun collect gives the verdict for all shards", r.Part.Shard))
	}
	if r.BudgetEnded {
		list = append(list, "only "+phrase.Count(xslices.Count(r.Runs, func(s Summary) bool { return !s.Interrupted }), "run")+" before the time budget ran out")
	}
	if r.Reused > 0 {
		list = append(list, phrase.Count(r.Reused, "run")+" reused from the previous test, because no file, variable or flag changed")
	}
	return list
}

// keptText says in one line what has become of the kept mistakes. It is "" if none was tried.
func keptText(list []Kept) string {
	if i := slices.IndexFunc(list, Kept.HasFailed); i >= 0 {
		return "the regression case for " + list[i].Mistake + " fails again"
	} else if !slices.ContainsFunc(list, func(k Kept) bool { return k.Result != service.NotTried }) {
		return ""
	}
	passed := xslices.Count(list, func(k Kept) bool { return k.Result == service.Occurred })
	return fmt.Sprintf("%d of %s passed", passed, phrase.Count(len(list), "regression case"))
}
