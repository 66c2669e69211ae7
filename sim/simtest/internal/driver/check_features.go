package driver

import (
	"os"
	"testing"

	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/report"
	reports "trial/sim/service/failure"
	"trial/sim/simtest/internal/testconfig"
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
			t.Error(gotest.Text(append(report.Lines{{Text: f.Reason}}, offerLines(t, f.Offer, "")...)))
		}
	}
	return wanted
}
