package unittests_test

import (
	"slices"
	"testing"

	"trial/sim/report"
	"trial/sim/service/baseline"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
)

func TestAnAcceptedMistakeHasItsRecordsAndNewSituationsFromAllShards(t *testing.T) {
	entry := baseline.Entry{Kind: promise.Lost, Situations: []string{"stop"}}
	shard := func(situation string) *overview.Evidence {
		e, o := new(overview.Evidence), promise.Occurrence{Entry: entry}
		f := &promise.Failure{Record: promise.Record{Topic: "orders"}, Story: promise.Story{Events: []promise.Event{{Text: "committed"}}}}
		o.Add(baseline.Entry{Situation: situation}, f)
		e.AddAccepted(situation, o)
		return e
	}
	a := overview.Trial{Evidence: *shard("stop").With(shard("kill")), Result: report.Result{Accepted: []report.Accepted{{ID: entry.ID()}}}}.Doc().Accepted[0]
	if a.Records != 2 || a.Runs != 2 || len(a.Steps) != 1 || !slices.Equal(a.NewRows, []string{"kill"}) {
		t.Errorf("%+v", a)
	}
}
