package unittests_test

import (
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/overview"
)

func TestAScenarioThatWasNotRunSaysWhy(t *testing.T) {
	for first, want := range map[overview.State]bool{overview.Failed: true, overview.Passed: false} {
		var trial overview.Trial
		trial.Runs = []overview.Run{{State: first}, {State: overview.NotRun}}
		if got := xslices.Find(trial.Doc().Rows, func(r *overview.Row) bool { return r.State == overview.NotRun }).Sentence; strings.Contains(got, "first failure") != want {
			t.Errorf("after a run that %s: %q", first, got)
		}
	}
}
