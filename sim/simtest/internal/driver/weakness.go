package driver

import (
	"slices"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/report"
	"trial/sim/service/baseline"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// A check that fails inside the range of one of Kafka's weaknesses names it (see promise.Weakness). If only random faults have reached
// a weakness that no design avoids, the run is a finding about Kafka: it gives a warning, and doesn't count as a pass.

// IsFinding reports whether a failed run is only a finding about Kafka. To learn whether the test's own faults reach the weakness, it
// calls run for the attempt without its random faults.
func (r *Runner) IsFinding(a testrun.Attempt, o *testrun.Outcome, run func(testrun.Attempt) testrun.Outcome) bool {
	blamed := xslices.Map(o.Fails, func(f testrun.Failure) *promise.Weakness { return f.Weakness })
	isOther := func(w *promise.Weakness) bool { return !w.Unavoidable() || r.Config.WantCode == string(w.Kind) }
	if len(blamed) == 0 || slices.ContainsFunc(blamed, isOther) || len(a.Plan.Faults)+len(a.Round) == 0 {
		return false
	}
	written, err := r.Config.PlanWith(a.Plan.Seed, func(p *plan.Plan) { p.Faults = nil }) // Config.Plan may add faults
	if err != nil {
		return false
	}
	a.Plan.Faults, a.Round, a.Window, a.Tolerance = written.Faults, nil, nil, nil
	control := run(a)
	return control.Result.Virtual > 0 && !slices.ContainsFunc(blamed, func(w *promise.Weakness) bool { return slices.Contains(control.Weaknesses, w.Kind) })
}

// tellFinding reports such a run of the search. Shrinking takes long, so only a strict test, which fails anyway, shrinks its first one.
func (x *Executor) tellFinding(t testing.TB, judged *search.Outcome) {
	t.Helper()
	in, o := RanOf(judged).In, &RanOf(judged).Outcome
	isFirst := !slices.ContainsFunc(x.Warnings, isAboutKafka)
	if isFirst && x.Config.Strict && !in.final && x.Config.ShrinkRuns > 0 && x.repeats() {
		if small, again, _ := x.Shrink(judged, x.RepeatWhole); again != nil && again.Key() == o.Key() {
			in.Attempt, o = small, again
		}
	}
	kind := string(o.Fails[0].Weakness.Kind)
	x.skip = x.warnOfFailed(t, in, o, x.warningOf(in, o, report.Cause{Code: kind, Known: kind}, identity.NoHarmShown))
}

func isAboutKafka(w report.Warning) bool { return baseline.Entry{Known: w.Known}.IsWeakness() }
