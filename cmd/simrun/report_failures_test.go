package main

import (
	"io"
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/cli"
	"trial/sim/cluster/run"
)

func TestTheSummaryDoesNotDenyALoss(t *testing.T) {
	lost := checks.Violation{Rule: "L3"}
	for want, res := range map[string]run.Result{
		"records were lost in violation of rule L3": {Verdict: run.Failed, Violations: []checks.Violation{lost}},
		"1 pass (1 with accepted failures)":         {Verdict: run.Pass, Accepted: []run.Accepted{{Violation: lost}}},
	} {
		var out strings.Builder
		r := textReport{out: cli.NewScreen(&out), progress: cli.StartProgress(io.Discard, 1, "seeds")}
		r.seed(timed{Result: res})
		r.progress.End()
		r.end(0)
		if !strings.Contains(out.String(), want) || strings.Contains(out.String(), "was lost") {
			t.Errorf("want %q, got:\n%s", want, &out)
		}
	}
}
