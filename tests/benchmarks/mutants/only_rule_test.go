package mutants

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/tests/internal/mutanthunt"
	"trial/tools/mutants/catalog"
)

// BenchmarkOnlyOneRule runs a seed that finds each mutant to its end. It lists for each rule the mutants that violate no other one.
func BenchmarkOnlyOneRule(b *testing.B) {
	violated, whole := each(b, violatedToEnd)
	if !whole {
		return
	}
	alone := map[string][]string{}
	for i, rules := range violated {
		if len(rules) == 1 {
			alone[rules[0]] = append(alone[rules[0]], all[i].ID)
		}
	}
	for _, rule := range slices.SortedFunc(maps.Keys(alone), checks.CompareRules) {
		fmt.Printf("only %s detects %d: %v\n", rule, len(alone[rule]), alone[rule]) // b.Log would cut the list
	}
}

// violatedToEnd returns all rules that the first detecting seed violates, or none if no seed finds the mutant.
func violatedToEnd(b *testing.B, q *catalog.Mutant) []string {
	for seed := uint64(1); seed <= mutanthunt.Within; seed++ {
		p := draw(b, seed, mutanthunt.Options(q, seed))
		with := runToEnd(p)
		if !slices.ContainsFunc(with.Rules(), q.Counts) {
			continue
		}
		p.Mutant = ""
		without := runToEnd(p)
		if !without.Failed() {
			return with.Rules()
		}
	}
	return nil
}

func runToEnd(p plan.Plan) run.Result {
	s := run.Open(p, run.RunOptions{})
	run.OutliveViolations(s)
	_ = s.RunTo(clock.Instant(p.For)) // the result has the failure
	return s.Finish()
}
