// Package programs shows that the default trial finds the mistake of each service in examples/programs, and passes its correction.
// It also shows that a baseline hides no new mistake. It writes the tables programs and baseline of the evidence.
//
//   - Table programs has CPU seconds of simrun try --jobs 1 with all likely fault scenarios. Builds don't count.
//   - Table baseline: six variants of three Python, Node and Go programs have two bugs each. The new bugs skip old
//     records, drop records in a second handler, commit early or start at the log end. The harmless edits rename a
//     file, add log lines or slow the work down. The strict check has four fault scenarios; a longer list gives an edit
//     more chances to expose an old bug.
package programs

import (
	"fmt"
	"slices"
	"testing"

	"trial/internal/data/xslices"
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
	table.Add("service", "bug found and shrunk", "fix passes")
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
	faulty.Expect(t, "verdict: fail", x.Failure)
	if t.Failed() || len(faulty.Faults) < 1 || len(faulty.Faults) > 3 {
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
