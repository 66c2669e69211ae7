package simtest

import (
	"slices"
	"testing"

	"trial/internal/report"
	"trial/internal/service/baseline"
	"trial/internal/service/identity"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// A check that fails inside the range of one of Kafka's weaknesses names it (see promise.Weakness). If only random faults have reached
// a weakness that no design avoids, the run is a finding about Kafka: it gives a warning, and doesn't count as a pass.

// isFinding reports whether a failed run is only a finding about Kafka. To learn whether the test's own faults reach the weakness, it
// calls run for the attempt without its random faults.
func (r *runner) isFinding(a attempt, o *outcome, run func(attempt) outcome) bool {
	blamed := xslices.Map(o.fails, func(f failure) *promise.Weakness { return o.Briefs[f.Text].Weakness })
	isOther := func(w *promise.Weakness) bool { return !w.Unavoidable() || r.cfg.WantCode == string(w.Kind) }
	if len(blamed) == 0 || slices.ContainsFunc(blamed, isOther) || len(a.plan.Faults)+len(a.round) == 0 {
		return false
	}
	written, err := r.cfg.planWith(a.plan.Seed, func(p *plan.Plan) { p.Faults = nil }) // Config.Plan may add faults
	if err != nil {
		return false
	}
	a.plan.Faults, a.round, a.Window, a.Tolerance = written.Faults, nil, nil, nil
	control := run(a)
	return control.result.Virtual > 0 && !slices.ContainsFunc(blamed, func(w *promise.Weakness) bool { return slices.Contains(control.Weaknesses, w.Kind) })
}

// tellFinding reports such a run of the search. Shrinking takes long, so only a strict test, which fails anyway, shrinks its first one.
func (x *executor) tellFinding(t testing.TB, judged *search.Outcome) {
	t.Helper()
	in, o := ranOf(judged).in, &ranOf(judged).outcome
	isFirst := !slices.ContainsFunc(x.warnings, isAboutKafka)
	if isFirst && x.cfg.Strict && !in.final && x.cfg.ShrinkRuns > 0 && x.repeats() {
		if small, again, _ := x.shrink(judged, x.repeatWhole); again != nil && again.key() == o.key() {
			in.attempt, o = small, again
		}
	}
	x.skip = x.warnOfFailed(t, in, o, x.warningOfFinding(in, o))
}

// warningOfFinding returns the warning for a run for which isFinding holds.
func (r *runner) warningOfFinding(in input, o *outcome) report.Warning {
	kind := string(o.Briefs[o.fails[0].Text].Weakness.Kind)
	return r.warningOf(in, o, report.Cause{Code: kind, Known: kind}, identity.NoHarmShown)
}

func isAboutKafka(w report.Warning) bool { return baseline.Entry{Known: w.Known}.IsWeakness() }
