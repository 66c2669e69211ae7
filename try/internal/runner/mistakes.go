package runner

import (
	"context"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/report"
)

// mistakeUnder returns the mistake of a failed run, if the faults of some of its rounds have shown it.
func (t *trial) mistakeUnder(o *outcome, rounds service.Schedule) promise.Mistake {
	return o.Failure.Mistake(t.familiesOf(rounds))
}

// likelyMistake returns that of a failed run before shrinking.
func (t *trial) likelyMistake(o *outcome) promise.Mistake {
	n := o.BlamedRound()
	return t.mistakeUnder(o, o.Schedule[max(n-1, 0):n])
}

// finding is a shrunk failure of a hunt.
type finding struct {
	mistake promise.Mistake
	outcome
}

// findings have different mistakes.
type findings []*finding

// absorb returns the first finding that explains a mistake, or nil. That finding learns from it.
func (all findings) absorb(m promise.Mistake) *finding {
	for _, f := range all {
		if f.mistake.Explains(m) {
			f.mistake.Learn(m)
			return f
		}
	}
	return nil
}

// classify returns the known finding that explains a failed run, or else a new one with the report rep. It shrinks the run only if
// its mistake seems to be new.
func (x *executor) classify(ctx context.Context, known findings, o *search.Outcome, rep *report.Report) (f *finding, isNew bool) {
	f = known.absorb(x.likelyMistake(runOf(o)))
	if f != nil {
		return f, false
	}
	small := *runOf(x.shrink(ctx, rep, o))
	m := x.likelyMistake(runOf(o))
	if small.Failure != nil {
		m = x.mistakeUnder(&small, small.Schedule[:small.Rounds])
	}
	f = known.absorb(m)
	if f != nil {
		return f, false
	}
	return &finding{mistake: m, outcome: small}, true
}
