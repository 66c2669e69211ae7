package mutants

import (
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tools/mutants/catalog"
)

// defaultSeeds is the number of seeds of simrun run.
const defaultSeeds = 125

// BenchmarkDefaultRun counts the mutants for which simrun run --mutant ID fails.
func BenchmarkDefaultRun(b *testing.B) {
	found, whole := each(b, firstFailure)
	if !whole {
		return
	}
	for _, limit := range []uint64{10, defaultSeeds} {
		b.Logf("%d seeds find %s mutants", limit, share(found, func(seed uint64) bool { return seed != 0 && seed <= limit }))
	}
}

// firstFailure returns the first default seed that fails only with the mutant, or 0.
func firstFailure(b *testing.B, q *catalog.Mutant) uint64 {
	for seed := uint64(1); seed <= defaultSeeds; seed++ {
		p := draw(b, seed, scenario.Options{Scenario: plan.Core, Mutant: q.ID})
		r := run.Run(p, run.RunOptions{})
		if !r.Failed() {
			continue
		}
		p.Mutant = ""
		r = run.Run(p, run.RunOptions{})
		if r.Failed() {
			b.Fatalf("not even the correct engine passes seed %d: %s", seed, r.Sentence())
		}
		return seed
	}
	return 0
}
