package overview

import (
	"strings"
	"testing"
)

func TestAScenarioThatWasNotRunSaysWhy(t *testing.T) {
	for first, want := range map[State]bool{Failed: true, Passed: false} {
		var trial Trial
		trial.Runs = []Run{{State: first}, {State: NotRun}}
		if got := trial.sentence(trial.Runs[1]); strings.Contains(got, "first failure") != want {
			t.Errorf("after a run that %s: %q", first, got)
		}
	}
}
