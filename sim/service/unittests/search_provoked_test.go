package unittests_test

import (
	"context"
	"testing"

	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
)

// stalling is a service that meets a known problem in each situation that provokes one.
type stalling struct {
	*script
	problem string
}

func (x stalling) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	o := x.script.Run(ctx, a)
	if a.Situation != nil && a.Situation.Provokes != "" {
		o.Result, o.Failure = search.Fail, search.Failure{Key: "lost", Mistake: baseline.Entry{Kind: scriptedLoss.Kind, Known: x.problem}}
	}
	return o
}

func TestOnlyTheProvokedProblemIsANote(t *testing.T) {
	x := service.Situation{Family: service.Refusals, Name: "errors", Round: service.Round{{}}, Provokes: service.OffsetFetchStall}
	for _, c := range []struct {
		problem, selection, result string
		warns                      bool
	}{
		{service.OffsetFetchStall, "quick", service.Unchecked, false},
		{service.OffsetFetchStall, string(service.Refusals), service.Failed, false},
		{"librdkafka-5456", "quick", service.Failed, true},
		{"", "quick", service.Failed, false},
	} {
		passing := &script{habit: only(works)}
		s := passing.search(t.Context(), search.Plan{Selection: []string{c.selection}})
		s.Executor = stalling{passing, c.problem}
		s.Situations.Admit(x)
		s.Try(search.At(x, 1, search.Judging))
		r, isNote := s.Situations.Coverage.Of(x), c.result == service.Unchecked
		if r.Result != c.result || r.Apart() != c.warns || (len(s.Notes) == 1) != isNote || isNote && len(s.Offers) > 0 {
			t.Errorf("%+v: %+v with the notes %+v", c, r, s.Notes)
		}
		if verdictOf(s).IsGreen() != (isNote || c.warns) {
			t.Errorf("%+v: the verdict is %v", c, verdictOf(s))
		}
	}
}
