package unittests_test

import (
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// Earlier releases wrote the same entry for a loss, whether it was a failure or the warning of an advisory scenario.
func TestEachStoredBaselineAcceptsALossInAnAdvisoryScenario(t *testing.T) {
	for _, format := range []string{"wide", "exact", "under", "version-3", "version-4"} {
		stored, err := baseline.Read("../../../tests/e2e/simrun/testdata/stored/baselines/" + format + "/accepted.yaml")
		if err != nil || len(stored) != 1 {
			t.Fatal(stored, err)
		}
		e := &stored[0]
		if e.IsExact() {
			e.Situations = []string{"tombstone"}
		}
		x := &script{habit: only(works), after: func(o *search.Outcome) {
			if nameOf(o.Attempt) == "tombstone" {
				o.Result, o.Key = search.Fail, "lost"
				o.Mistake = baseline.Entry{Kind: e.Kind, Promise: e.Promise, Service: e.Service, Step: e.Step, Cause: e.Cause, Needs: e.Needs,
					At: xslices.Filter(e.At, func(p baseline.Place) bool { return p.Role == "commit" }), Observed: e.Observed, Harm: scriptedLoss.Harm}
			}
		}}
		for want, list := range map[verdict.Verdict]baseline.List{verdict.Pass: stored, verdict.Fail: nil} {
			if s := x.search(t.Context(), search.Plan{Selection: []string{"likely"}, Mistakes: list}); verdictOf(s) != want || len(s.Offers) > 0 {
				t.Errorf("%s: %v with the warnings %v, want %v", format, verdictOf(s), s.Offers, want)
			}
		}
		odd := *e
		odd.Harm, odd.PartOfOdd = "odd-loss", true
		if !e.Covers(odd) {
			t.Errorf("%s doesn't accept the loss with its new harm", format)
		}
	}
}
