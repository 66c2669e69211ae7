package main_test

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/cmd/simrun/internal/hunt"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/situation"
)

func TestIsolateFindsTheSituationOfAFailure(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: scenario.Situations})
	if err != nil {
		t.Fatal(err)
	}
	list := situation.NewSearch().Next(&p, engine.NewStream(1, "test"))
	p.Faults = situation.Schedule(list)
	guilty := list[2]
	small, runs := hunt.Isolate(p, list, hunt.EngineShrinkBudget, func(p plan.Plan) bool {
		return strings.Contains(p.Faults.String(), " "+guilty.From.String()+" ")
	})
	if small.Faults.String() != guilty.Faults.String() || small.For != clock.Duration(guilty.Until) || runs > 6 {
		t.Errorf("%d runs, %v:\n%v", runs, small.For, small.Faults)
	}
}
