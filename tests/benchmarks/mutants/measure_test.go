// Package mutants measures how often and by which rules Trial finds the mutants. The rates take hours. A benchmark reports its
// totals only after it has measured all mutants:
//
//	go test -C tests -overlay "$(go run ./tools/mutants)" -timeout 0 -bench Rates ./benchmarks/mutants
//	go test -C tests -overlay "$(go run ./tools/mutants)" -bench Rates/REP-01 ./benchmarks/mutants
package mutants

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/machine/lessgc"
	"trial/internal/mutant"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/tests/internal/mutanthunt"
	"trial/tools/mutants/catalog"
)

var all, allErr = catalog.All()

func init() { lessgc.Set() }

func command(b *testing.B) string {
	return `go test -C tests -overlay "$(go run ./tools/mutants)" -timeout 0 -bench ` + strings.TrimPrefix(b.Name(), "Benchmark") + " ./benchmarks/mutants"
}

// each measures each mutant in a benchmark of its own. whole reports that all have run, and that none has failed.
func each[T any](b *testing.B, measure func(*testing.B, *catalog.Mutant) T) (results []T, whole bool) {
	if allErr != nil {
		b.Fatal(allErr)
	}
	if mutant.Overlay == "" {
		b.Fatal("this benchmark needs the mutants: " + command(b))
	}
	for _, q := range all {
		var once sync.Once // a measurement counts seeds and not time, so a repetition has the same result
		b.Run(q.ID, func(b *testing.B) {
			once.Do(func() {
				result := measure(b, &q)
				results = append(results, result)
				b.Logf("%+v", result)
			})
			b.ReportMetric(0, "ns/op")
		})
	}
	return results, len(results) == len(all) && !b.Failed()
}

// share returns a text such as "3 of 5".
func share[T any](list []T, counts func(T) bool) string {
	return fmt.Sprintf("%d of %d", xslices.Count(list, counts), len(list))
}

func draw(b *testing.B, seed uint64, o scenario.Options) plan.Plan {
	p, err := scenario.Draw(seed, o)
	if err != nil {
		b.Fatal(err)
	}
	return p
}

func hunt(b *testing.B, q *catalog.Mutant, first uint64, limit int, o mutanthunt.HuntOptions) mutanthunt.Hunted {
	h, err := mutanthunt.Hunt(q, first, limit, o)
	if err != nil {
		b.Fatal(err)
	}
	return h
}
