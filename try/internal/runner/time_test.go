package runner

import (
	"testing"

	"trial/sim/service/spec"
)

func TestTheLoadFollowsTheJumpsOfTheClocks(t *testing.T) {
	t.Parallel()
	// The brokers delete all earlier records, and their rules must allow that.
	r := stand{faults: "brief: 1s fast-forward by 192h for 30s / 1s month-end for 30s", load: spec.Load{Value: "{{time}}"}}.run(t)
	days := map[string]int{}
	for _, x := range r.traffic.Inputs() {
		days[x.Value[len("2026-"):len("2026-01-01")]]++
	}
	if r.ended.Failed() || !r.ended.Jumps || len(days) != 4 || days["01-09"] == 0 || days["01-31"] == 0 || days["02-01"] == 0 {
		t.Errorf("%+v; the records by their days: %v", r.ended.Failure, days)
	}
	if len(r.w.Witness.Deletions) == 0 {
		t.Error("retention has deleted nothing in a week")
	}
}
