package unittests_test

import (
	"testing"

	"trial/sim/service/search"
)

func TestAScenarioThatMayHaveMissedALossRunsWithOtherTimings(t *testing.T) {
	for _, c := range []struct {
		blind       float64
		shows, runs int // shows is the run that fails, or 0
	}{{0, 0, 1}, {0.05, 0, 2}, {1, 0, 4}, {0.25, 2, 2}, {0.25, 4, 4}} {
		timings := map[string]bool{}
		x := &script{habit: only(works), after: func(o *search.Outcome) {
			if nameOf(o.Attempt) != afterCommit {
				return
			}
			timings[o.Schedule.String()], o.Blind = true, c.blind
			if len(timings) == c.shows {
				o.Result, o.Failure = search.Fail, search.Failure{Key: "lost", Mistake: scriptedLoss}
			}
		}}
		s := x.search(t.Context(), search.Plan{Selection: []string{afterCommit}})
		if len(timings) != c.runs || s.Facts().Failed != (c.shows > 0) {
			t.Errorf("%+v: %d timings, %+v", c, len(timings), s.Facts())
		}
	}
}
