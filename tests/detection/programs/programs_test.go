// Package programs shows that the default trial finds the mistake of each service in examples/programs, and passes its correction.
// It also shows that a baseline hides no new mistake. It writes the tables programs and baseline of the evidence.
package programs

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/internal/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/example"
	"trial/tools/evidence"
)

// cost has the CPU seconds of the two default trials of an example.
type cost struct{ Finding, Pass float64 }

func TestEachMistakeIsFoundAndItsCorrectionPasses(t *testing.T) {
	names := xslices.Map(example.Services, func(x example.Service) string { return x.Name })
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) cost { return tryBoth(t, example.Services[i]) })
	if !whole {
		return
	}
	table := evidence.Table{Name: "programs"}
	table.Add("service", "finding the mistake", "pass of the correction")
	for i, row := range rows {
		table.Add(names[i], fmt.Sprintf("%.0f", row.Finding), fmt.Sprintf("%.0f", row.Pass))
	}
	detect.Publish(t, table)
}

func tryBoth(t *testing.T, x example.Service) cost {
	dir, artifacts := x.Build(t), func() string { return fmt.Sprintf("--artifacts %q ", t.TempDir()) }
	if x.IsGo() { // the compiler must not count
		example.Try(t, dir, artifacts()+"--faults none "+x.Faulty)
		example.Try(t, dir, artifacts()+"--faults none "+x.Fixed)
	}
	ofFailure := artifacts()
	faulty := example.Try(t, dir, ofFailure+x.Faulty)
	if faulty.Verdict != "fail" || !strings.Contains(faulty.Failure, x.Failure) || len(faulty.Faults) < 1 || len(faulty.Faults) > 3 {
		t.Fatalf("the mistake must give %q with up to three faults", x.Failure)
	}
	fixed := example.Try(t, dir, artifacts()+x.Fixed)
	if fixed.Verdict != "pass" {
		t.Fatalf("the corrected service must pass the default trial: %s", fixed.Failure)
	}
	if !slices.Contains(fixed.Occurred(), faulty.FoundBy()) {
		example.MustPassIn(t, dir, faulty.FoundBy(), ofFailure+x.Fixed)
	}
	return cost{faulty.Seconds, fixed.Seconds}
}

// The whole lists take hours. A late shard has few of the likely situations, which the test above has tried.
func TestCorrectionsPassAShardOfAllSituations(t *testing.T) {
	for i, x := range example.Services {
		t.Run(x.Name, func(t *testing.T) {
			t.Parallel()
			detect.Resume(t)
			r := example.Try(t, x.Build(t), fmt.Sprintf("--artifacts %q --situations all --shard %d/100 %s", t.TempDir(), 90+i, x.Fixed))
			if r.Verdict != "pass" || len(r.Occurred()) == 0 {
				t.Errorf("want a pass of situations that have occurred, got %s %s", r.Verdict, r.Failure)
			}
		})
	}
}
