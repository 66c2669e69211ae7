package scenario

import (
	"slices"
	"strings"
	"testing"

	"trial/engine/kafka/control/configs"
)

func TestEveryEffectiveConfigIsDrawnOrExcluded(t *testing.T) {
	plans, err := crossedPlans()
	if err != nil {
		t.Fatal(err)
	}
	changed := map[string]bool{}
	for i := range plans {
		for _, s := range plans[i].Settings {
			if d := configs.Broker(s.Key); d == nil || d.Default != s.Value {
				changed[s.Key] = true
			}
		}
	}
	for _, d := range slices.Concat(configs.Brokers(), configs.Own()) {
		why := exclusionOf(d.Name)
		if !d.Inert && !configs.Place(d.Name) && changed[d.Name] != (why == "" || why == drawnElsewhere) {
			t.Errorf("%s: changed in a plan: %v; reason of its exclusion: %q", d.Name, changed[d.Name], why)
		}
	}
	t.Logf("%d configs are in plans, %d of them from the table", len(changed), len(drawnConfigs))
}

func TestEveryLimitHasAConfigAndAReason(t *testing.T) {
	for _, l := range configLimits {
		for _, name := range strings.Fields(l.names) {
			if l.why == "" || !slices.ContainsFunc(drawnConfigs, func(c drawnConfig) bool { return c.def.Name == name && c.names == l.names }) {
				t.Errorf("the limit of %s has no reason or no effect", name)
			}
		}
	}
	for _, c := range drawnConfigs {
		if len(c.words) == 0 && (c.least >= c.most || c.def.Check("word") == nil) {
			t.Errorf("%s has no range of numbers; give it words or exclude it", c.def.Name)
		}
	}
}
