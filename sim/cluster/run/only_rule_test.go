//go:build mutants

package run

import (
	"encoding/json"
	"maps"
	"os"
	"slices"
	"testing"

	"trial/checks"
	"trial/sim/cluster/scenario"
)

// TestMutantsThatOnlyOneRuleDetects runs the seed of each first detection to its end. It logs the violations, and for each
// rule the mutants that violate no other one.
func TestMutantsThatOnlyOneRuleDetects(t *testing.T) {
	if os.Getenv("SIM_PUBLISH") == "" {
		t.Skip("SIM_PUBLISH=1 runs one seed of each mutant")
	}
	file, err := os.Open("../testdata/first_detections.json")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	alone := map[string][]string{}
	for lines := json.NewDecoder(file); lines.More(); {
		var first struct {
			ID, Rule string
			Seeds    uint64 // from 5001 on
		}
		if err := lines.Decode(&first); err != nil {
			t.Fatal(err)
		}
		if first.Rule == "" {
			continue
		}
		t.Run(first.ID, func(t *testing.T) {
			rules := violatedToEnd(t, first.ID, 5000+first.Seeds)
			if len(rules) == 1 {
				alone[rules[0]] = append(alone[rules[0]], first.ID)
			}
		})
	}
	for _, rule := range slices.SortedFunc(maps.Keys(alone), checks.CompareRules) {
		t.Logf("only %s detects %d: %v", rule, len(alone[rule]), alone[rule])
	}
}

func violatedToEnd(t *testing.T, mutant string, seed uint64) []string {
	q, _ := scenario.FindQuarry(mutant)
	p, err := scenario.Draw(seed, q.Options(seed))
	if err != nil {
		t.Fatal(err)
	}
	res := Run(p, RunOptions{toEnd: true})
	if res.Verdict == Pass {
		t.Errorf("seed %d no longer detects it; TestFirstDetections in sim/cluster searches again", seed)
	}
	for _, v := range res.Violations {
		t.Log(v.Rule, v.Reason)
	}
	return res.Rules()
}
