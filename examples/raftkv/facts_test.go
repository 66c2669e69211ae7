package raftkv

import (
	"testing"

	"trial/engine"
	"trial/sim/trialrun"
)

func TestReplicasMustAgree(t *testing.T) {
	fact := func(node engine.NodeID, f engine.Fact) trialrun.Fact { return trialrun.Fact{Node: node, Fact: f} }
	for _, c := range []struct {
		rule  string
		facts []trialrun.Fact
	}{
		{"", []trialrun.Fact{fact(1, Applied{5, 7}), fact(2, Applied{5, 7}), fact(1, Led{2}), fact(1, Led{2}), fact(2, Led{3})}},
		{"SAME", []trialrun.Fact{fact(1, Applied{5, 7}), fact(2, Applied{5, 8})}},
		{"TERM", []trialrun.Fact{fact(1, Led{2}), fact(2, Led{2})}},
	} {
		var out trialrun.Findings
		j := &Replicas{}
		for _, f := range c.facts {
			j.OnFact(f, &out)
		}
		got := ""
		if v := out.Violations(); len(v) > 0 {
			got = v[0].Rule
		}
		if got != c.rule {
			t.Errorf("%v: rule %q fires, want %q", c.facts, got, c.rule)
		}
	}
}
