package all_test

import (
	"testing"

	"trial/engine"
	"trial/engine/kafka/view"
)

func TestOnlyAFailoverAfterADowngradeLosesItsRebalance(t *testing.T) {
	consumer, load := view.GroupAssigned{Group: "g", Generation: 5, Assigns: true}, view.GroupFormed{Group: "g", Generation: 5, Loaded: true}
	rebalance := view.GroupAssigned{Group: "g", Generation: 6}
	for _, c := range []struct {
		name  string
		facts []engine.Fact
		lost  bool
	}{
		{"a failover after the downgrade", []engine.Fact{consumer, load, load}, true},
		{"the downgrade alone", []engine.Fact{consumer, load}, false},
		{"failovers of a classic group", []engine.Fact{load, load}, false},
		{"a failover after the rebalance", []engine.Fact{consumer, load, rebalance, load}, false},
		{"a later rebalance", []engine.Fact{consumer, load, load, rebalance}, false},
	} {
		p := newPanel()
		for _, f := range c.facts {
			p.OnFact(1, 1, 1, f)
		}
		if got := p.LostRebalance("g"); got != c.lost {
			t.Errorf("%s: lost is %v", c.name, got)
		}
	}
}
