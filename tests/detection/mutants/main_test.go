// Package mutants shows that Trial finds the bugs that tools/mutants plants: in unit tests, with stored plans, and by a search
// of seeds. tests/benchmarks/mutants measures how often.
//
// A search uses a general scenario's faults, and none written for the mutant. Every search starts with the same seeds.
// If those miss, it resumes at a seed from testdata/searches.txt, unless no search has ever found that mutant.
//
// The default seeds send no stale epoch or id in FetchSnapshot or streams groups. To list the fields that they do cover, run
// SIM_RUNS=125 go test -v -run MeetEachFence ./sim/cluster/run.
package mutants

import (
	"log"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/machine/lessgc"
	"trial/internal/mutant"
	"trial/sim/cluster/run"
	"trial/tests/internal/detect"
	"trial/tools/mutants/catalog"
	"trial/tools/storedplans"
)

var all, allErr = catalog.All()

func TestMain(m *testing.M) {
	if allErr != nil {
		log.Fatal(allErr)
	}
	if mutant.Overlay == "" {
		log.Fatal(`these tests need the mutants: run .ci/full mutants, or go test -C tests -overlay "$(go run ./tools/mutants)" -timeout 1h ./detection/mutants`)
	}
	lessgc.Set()
	m.Run()
}

func TestPlansOfMutants(t *testing.T) {
	plans := xslices.Filter(storedplans.OfTrial(t), storedplans.Plan.HasMutant)
	if len(plans) == 0 {
		t.Fatal("no stored plan has a mutant")
	}
	for _, p := range plans {
		t.Run(p.Name(), func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			p.Check(t, run.Verify)
		})
	}
}
