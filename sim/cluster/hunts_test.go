package cluster

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/mutant"
	"trial/sim/cluster/scenario"
)

// The list of mutant specs has every mutant of this build, and no other.
func TestEveryMutantIsHunted(t *testing.T) {
	var ids []string
	for _, q := range scenario.Quarries {
		ids = append(ids, q.ID)
		if q.What == "" || len(q.Rules) == 0 {
			t.Errorf("%s: it must say what it is and which rules may find it", q.ID)
		}
		for _, a := range q.Added {
			if a.Why == "" || slices.Contains(q.Rules, a.Rule) {
				t.Errorf("%s: rule %s is added without a reason", q.ID, a.Rule)
			}
		}
		if q.Scenario != "" && q.Difficulty != scenario.Hard {
			t.Errorf("%s: only bugs that are hard have a climate of their own", q.ID)
		}
	}
	want := slices.Sorted(slices.Values(mutant.All()))
	if got := slices.Sorted(slices.Values(ids)); !slices.Equal(got, want) {
		t.Errorf("hunted are %v, planted are %v", got, want)
	}
}

// Without the build tag a plan with a mutant is rejected. The error shows how to build with mutants.
func TestMutantsNeedTheirTag(t *testing.T) {
	_, err := Draw(1, Options{Mutant: mutant.REP01})
	if mutant.Enabled != (err == nil) {
		t.Fatalf("planted bugs enabled: %v; drawing a plan with one: %v", mutant.Enabled, err)
	}
	if err != nil && !strings.Contains(err.Error(), "-tags mutants") {
		t.Errorf("error %q does not say how to build with planted bugs", err)
	}
	if _, err := Draw(1, Options{Mutant: "REP-99"}); err == nil || !strings.Contains(err.Error(), "did you mean REP-") {
		t.Errorf("error %v does not name a mutant that exists", err)
	}
}
