package unittests_test

import (
	"context"
	"fmt"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
)

// explaining is a script whose failures have one baseline entry, and a cause for each scenario.
type explaining struct {
	*script
	codes map[string]promise.Code
}

func (x *explaining) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	o := x.script.Run(ctx, a)
	o.Code = x.codes[nameOf(a)]
	return o
}

func TestKeepGoingTellsBugsApartByTheirCauses(t *testing.T) {
	const rejected, unanswered, ignored = "redelivered-commit-rejected", "redelivered-commit-unanswered", "redelivered-despite-commit"
	for _, c := range []struct {
		codes []promise.Code
		want  string // the cause of each finding, and the number of its scenarios
	}{
		{[]promise.Code{rejected, ignored, rejected}, "[" + rejected + " 2 " + ignored + " 1]"},
		{[]promise.Code{rejected, unanswered, "stalled", ""}, "[" + rejected + " 4]"},
		{[]promise.Code{"stalled", rejected, ignored}, "[" + rejected + " 2 " + ignored + " 1]"},
	} {
		x := &explaining{script: new(script), codes: map[string]promise.Code{}}
		names := listOf("quick")[:len(c.codes)]
		for i, code := range c.codes {
			x.codes[names[i]] = code
		}
		x.habit, x.as = only(loses, names...), x
		s := x.search(t.Context(), search.Plan{Selection: service.Selection{"quick"}, KeepGoing: true})
		same := func(o *search.Outcome) *search.Outcome { return o }
		got := xslices.Map(s.SplitByCause(s.Findings(same), same), func(f *search.Finding) string { return fmt.Sprint(f.Small.Code, " ", len(f.FoundBy)) })
		if fmt.Sprint(got) != c.want {
			t.Errorf("%q give %q, want %s", c.codes, got, c.want)
		}
		for i, code := range c.codes {
			if r := s.Situations.Coverage.Of(service.Situation{Name: names[i]}); r.Code != string(code) {
				t.Errorf("%s has the code %q, want %q", r.Name, r.Code, code)
			}
		}
	}
}
