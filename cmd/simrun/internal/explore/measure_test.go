//go:build mutants && unix

package explore

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

// TestMeasure measures how soon a search finds mutants. It prints one line for each search:
//
//	SIM_HUNT=LOG-12,REP-02 SIM_SEED=1,1000 SIM_SECONDS=40 go test -tags mutants -run TestMeasure ./cmd/simrun/internal/explore
//
// SIM_SEED lists the first seeds, one search for each. SIM_SECONDS are the CPU seconds after which a search
// ends without a result. With SIM_PLAIN=1 it runs new seeds only.
func TestMeasure(t *testing.T) {
	if os.Getenv("SIM_HUNT") == "" {
		t.Skip("SIM_HUNT names no mutant")
	}
	limit, err := strconv.ParseFloat(os.Getenv("SIM_SECONDS"), 64)
	if err != nil {
		t.Fatalf("SIM_SECONDS: %v", err)
	}
	for _, id := range strings.Split(os.Getenv("SIM_HUNT"), ",") {
		q, ok := scenario.FindQuarry(id)
		if !ok {
			t.Fatalf("no mutant %s", id)
		}
		for _, seed := range strings.Split(os.Getenv("SIM_SEED"), ",") {
			first, err := strconv.ParseUint(seed, 0, 64)
			if err != nil {
				t.Fatalf("SIM_SEED: %v", err)
			}
			fmt.Println(measure(t, q, first, limit))
		}
	}
}

// measure runs one search until a run detects the mutant. It does not count the run without the mutant that
// confirms the detection.
func measure(t *testing.T, q *scenario.Quarry, first uint64, limit float64) string {
	o := q.Options(0)
	o.Mode = ""
	s := NewSearch(Options{Draw: o, First: first, Plain: os.Getenv("SIM_PLAIN") != ""})
	name := fmt.Sprintf("%s from seed %#x, plain=%v:", q.ID, first, s.o.Plain)
	cpu := 0.0
	for runs := 1; ; runs++ {
		before := cpuTime()
		x, err := s.Next()
		if err != nil {
			t.Fatal(err)
		}
		r, seen := Run(x.Plan)
		s.Done(&x, &r, seen)
		cpu += cpuTime() - before
		cost := fmt.Sprintf("%d runs, %.1f CPU s", runs, cpu)
		if r.Verdict != run.Pass && r.Verdict != run.Empty {
			p := x.Plan.Clone()
			p.Mutant = ""
			if clean := run.Run(p, run.RunOptions{}); clean.Verdict == run.Pass {
				return fmt.Sprintf("%s found in %s by %s %s", name, cost, r.First(), x.Changes)
			}
			t.Errorf("%s run %d fails without the mutant, too: %s\n%s\n%s", name, runs, r.Sentence(), x.Changes, p)
		}
		if cpu > limit {
			return fmt.Sprintf("%s not found in %s", name, cost)
		}
	}
}

func cpuTime() float64 {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail with a valid pointer
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}
