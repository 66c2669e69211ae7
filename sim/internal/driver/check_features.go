package driver

import (
	"os"
	"testing"

	"trial/internal/escape"
	reports "trial/internal/report/failure"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/internal/gotest"
	"trial/sim/internal/testconfig"
)

// reportFeatures fails CheckEngine for each broken feature of the engine. It reports whether one is the wanted failure.
func reportFeatures(t *testing.T, c testconfig.Config, e *plan.Engine) (wanted bool) {
	t.Helper()
	if os.Getenv(gotest.EnvPlan) != "" { // a replay asks only about its plan
		return false
	}
	for _, f := range reports.BrokenFeatures(e) {
		if c.Wants(f.Reason) {
			t.Log("the wanted failure: ", escape.Text(f.Reason))
			wanted = true
		} else {
			t.Error(escape.Text(f.Reason + "\n" + offerFeature(t, f)))
		}
	}
	return wanted
}

// offerFeature saves the file for simrun accept, and returns the line about it.
func offerFeature(t *testing.T, f reports.Feature) string {
	if !gotest.KeepsArtifacts() {
		return "hint:   add -artifacts for a command that accepts this as a known failure"
	}
	file, err := f.Offer(t.ArtifactDir())
	if err != nil {
		return "cannot write the artifacts: " + err.Error()
	}
	return "accept: simrun accept " + scenario.ShellWord(file) + " REASON"
}
