package unittests_test

import (
	"context"
	"testing"

	"trial/engine/kafka/weakness"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// unlucky is a correct service whose lost records are inside the range of a weakness.
type unlucky struct {
	*script
	isUnavoidable bool
}

var missingMarker = baseline.Entry{Kind: scriptedLoss.Kind, Promise: scriptedLoss.Promise, Harm: scriptedLoss.Harm, Known: string(weakness.MissingMarker)}

func (x unlucky) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	o := x.script.Run(ctx, a)
	if o.Result == search.Fail {
		o.Mistake, o.Unavoidable = missingMarker, x.isUnavoidable
	}
	return o
}

func TestOnlyGeneratedFaultsMakeAWeaknessAFindingAboutKafka(t *testing.T) {
	const name = "app: kill after commit"
	seeds, quick := search.Seeds{Count: 3, Least: 3}, service.Selection{service.QuickList}
	stored := func(e baseline.Entry) []search.Kept {
		a, _ := new(script).Parse(7, "1s kill n1 for 1s")
		return []search.Kept{{Entry: e, Stored: &a, Aim: func(*search.Outcome) []search.Attempt { return nil }}}
	}
	for _, c := range []struct {
		name        string
		plan        search.Plan
		reaches     []string
		isAvoidable bool
		want        verdict.Verdict
	}{
		{"a seed", search.Plan{Seeds: seeds}, []string{"seed 1"}, false, verdict.Pass},
		{"most seeds", search.Plan{Seeds: seeds}, []string{"seed 0", "seed 1"}, false, verdict.Incomplete},
		{"an avoidable one", search.Plan{Seeds: seeds}, []string{"seed 1"}, true, verdict.Fail},
		{"written faults", search.Plan{Seeds: seeds, Given: "1s stop n1"}, []string{"seed 1"}, false, verdict.Fail},
		{"a replay", search.Plan{Seeds: seeds, Replays: true}, []string{"seed 1"}, false, verdict.Fail},
		{"a scenario", search.Plan{Selection: quick}, []string{name}, false, verdict.Pass},
		{"an avoidable one in a scenario", search.Plan{Selection: quick}, []string{name}, true, verdict.Fail},
		{"a named scenario", search.Plan{Selection: service.Selection{name}}, []string{name}, false, verdict.Fail},
		{"a named family", search.Plan{Selection: service.Selection{string(service.Ends)}}, []string{name}, false, verdict.Fail},
		{"the regression case of a bug", search.Plan{Seeds: seeds, Kept: stored(scriptedLoss)}, []string{"seed 7"}, false, verdict.Incomplete},
		{"a regression case for it", search.Plan{Seeds: seeds, Kept: stored(missingMarker)}, []string{"seed 7"}, false, verdict.Fail},
	} {
		x := &script{habit: only(loses, c.reaches...)}
		x.as = unlucky{x, !c.isAvoidable}
		s := x.search(t.Context(), c.plan)
		if got := verdictOf(s); got != c.want || !x.ended[c.reaches[0]] {
			t.Errorf("%s: got %v, want %v, after %q with %+v", c.name, got, c.want, x.order, s.Facts())
		}
		if warned := s.Situations.Coverage.With(service.Failed); c.want.IsGreen() && (len(warned) == 0 || !warned[0].Apart()) {
			t.Errorf("%s: no warning in %+v", c.name, s.Situations.Coverage)
		}
	}
}

func TestAnAcceptedWeaknessHidesNoBugWithTheSameFacts(t *testing.T) {
	p := search.Plan{Seeds: search.Seeds{Count: 3, Least: 3}}
	accepted := p.Entry(missingMarker, search.Attempt{Seed: 1})
	accepted.Accepted, accepted.Faults, accepted.Needs = "Kafka's", "1s kill n1 for 1s", scriptedLoss.Needs
	p.Mistakes = baseline.List{accepted}
	x := &script{habit: only(loses, "seed 1")}
	if got := verdictOf(x.search(t.Context(), p)); got != verdict.Fail {
		t.Errorf("the bug: %v", got)
	}
	x.as = unlucky{x, false}
	if got := verdictOf(x.search(t.Context(), p)); got != verdict.Pass {
		t.Errorf("the weakness: %v", got)
	}
}
