package seeds_test

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/simtest/gen"
	"trial/sim/testkit/sweep"
)

// drawnChecks is the number of generated plans. -rapid.checks=1000 runs more, -rapid.seed=2 others, and
// -rapid.failfile=FILE repeats one that rapid has shrunk.
const drawnChecks = 4

// passes is the property that is tested: every generated plan can be printed and parsed
// back, gives the same result in two runs, and violates no rule.
func passes(t *rapid.T) {
	p := gen.Plan(gen.Options{For: 8 * clock.Second}).Draw(t, "plan")
	back, err := plan.ParsePlan(p.String())
	if err != nil {
		t.Fatalf("%v\n%s", err, p)
	}
	if diff := cmp.Diff(p, back); diff != "" {
		t.Fatalf("the plan does not read back as printed (-want +got):\n%s", diff)
	}
	if r := run.Verify(p, run.RunOptions{}); r.Failed() {
		t.Fatalf("%s\nreplay: simrun replay FILE, with this in it:\n%s", r.Sentence(), p)
	}
}

func TestDrawnPlansBreakNoRule(t *testing.T) {
	sweep.Checks(t, drawnChecks)
	// Use the same plans every time, unless the user asks for others. So a failure in
	// CI can be repeated locally.
	if seed := flag.Lookup("rapid.seed"); seed.Value.String() == seed.DefValue {
		_ = seed.Value.Set("1")
		defer func() { _ = seed.Value.Set(seed.DefValue) }()
	}
	rapid.Check(t, passes)
}

// go test -fuzz FuzzPlan -fuzzminimizetime 1x ./seeds tests the same property with
// plans from the bytes of Go's fuzzer. With the default of -fuzzminimizetime, the
// fuzzer spends a minute on minimizing each input that reaches new code.
func FuzzPlan(f *testing.F) {
	f.Add(make([]byte, 8<<10)) // the mildest plan
	f.Fuzz(rapid.MakeFuzz(passes))
}

// Each stored fuzz input must generate a plan. Otherwise the fuzzer would test nothing.
func TestTheFuzzersCorpusDrawsPlans(t *testing.T) {
	files, err := filepath.Glob("testdata/fuzz/FuzzPlan/*")
	if err != nil || len(files) < 3 {
		t.Fatalf("%d files: %v", len(files), err)
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, line, _ := strings.Cut(string(b), "\n")
		text, err := strconv.Unquote(strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(line), "[]byte("), ")"))
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		faults := -1
		t.Run(filepath.Base(file), func(t *testing.T) {
			rapid.MakeFuzz(func(t *rapid.T) {
				faults = len(gen.Plan(gen.Options{For: 8 * clock.Second}).Draw(t, "plan").Faults)
			})(t, []byte(text))
		})
		if faults < 1 {
			t.Errorf("%s draws %d faults", file, faults)
		}
	}
}
