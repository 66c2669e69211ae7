// Package mutants shows that Trial finds the bugs that the tag mutants plants: in unit tests, with stored plans, and by a search
// of seeds. tests/benchmarks/mutants measures how often.
//
// A search uses a general scenario's faults, and none written for the mutant. Every search starts with the same seeds.
// If those miss, it resumes at a seed from testdata/searches.txt, unless no search has ever found that mutant.
//
// In the blind test (169e6008), a model reverted four Kafka fixes each in replication, groups and transactions. Four of
// the missed bugs never take effect in the default seeds. The other four change something that no rule checks: a fetch
// by a broker without the replica, a needless election, an OffsetFetch error code, and the unloading of a coordinator.
//
// tools/mutation planted 200 of about 15,800 possible mutations (40e5d267). It detected 64 % of those that change a
// value (95 % confidence: 56 to 72 %): 82 by the hunt and 14 by Kafka's recorded responses. Some survivors change only
// a log line or a cache (model-labelled).
//
// The default seeds send a stale epoch or id in 60 combinations of API and field, but never in FetchSnapshot or streams
// groups (SIM_RUNS=125 go test -v -run MeetEachFence ./sim/cluster/run, b262330f).
package mutants

import (
	"fmt"
	"os"
	"testing"

	"trial/internal/lessgc"
	"trial/internal/mutant"
	"trial/internal/xslices"
	"trial/sim/cluster"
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
			p.Check(t, cluster.Verify)
		})
	}
}
