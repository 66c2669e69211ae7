// Package mutants shows that Trial finds the bugs that the tag mutants plants: in unit tests, with stored plans, and by a search
// of seeds. tests/benchmarks/mutants measures how often.
//
// A search uses a general scenario's faults, and none written for the mutant. Every search starts with the same seeds.
// If those miss, it resumes at a seed from testdata/searches.txt, unless no search has ever found that mutant.
//
// The default seeds send no stale epoch or id in FetchSnapshot or streams groups. To list the fields that they do cover, run
// SIM_RUNS=125 go test -v -run MeetEachFence ./sim/cluster/run.
package mutants

import (
	"fmt"
	"os"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/machine/lessgc"
	"trial/internal/mutant"
	"trial/sim/cluster/run"
	"trial/tests/internal/detect"
	"trial/tools/storedplans"
)

func TestMain(m *testing.M) {
	if !mutant.Enabled {
		fmt.Fprintln(os.Stderr, "these tests need the mutants: run .ci/full mutants, or go test -C tests -tags mutants -timeout 1h ./detection/mutants")
		os.Exit(1)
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
