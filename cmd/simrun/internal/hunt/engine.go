package hunt

import (
	"context"
	"path/filepath"
	"strings"

	"trial/internal/machine/parallel"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service/failure"
)

// EngineShrinkBudget is the default limit on the runs for shrinking on another engine, where each may take minutes.
const EngineShrinkBudget = 15

// Interrupted is the verdict of a run that RunUntil has not waited for.
const Interrupted run.Verdict = "interrupted"

// RunUntil runs a plan, but returns as soon as the context ends. The run then continues, at most until the process ends.
func RunUntil(ctx context.Context, series *brokers.Series, p plan.Plan) run.Result {
	res := run.Result{Plan: p, Verdict: Interrupted}
	parallel.InOrder(ctx, 1, 1, func(int) run.Result { return series.Run(p) }, func(r run.Result) { res = r })
	return res
}

// keepLogs writes the logs of a failure beside its plan.
func (c *corpusFiles) keepLogs(f *Failure) {
	if f.result == nil {
		return
	}
	dir := strings.TrimSuffix(f.File, planSuffix) + "-logs"
	err := failure.WriteLogs(dir, f.result)
	if c.incomplete(err); err == nil {
		f.Logs = dir
	}
}

// corpusOf returns the directory of an engine in a corpus. What a plan reaches or violates on one says nothing about another.
func corpusOf(dir string, e *plan.Engine) string {
	if dir == "" || e == nil {
		return dir
	}
	return filepath.Join(dir, "engine-"+hashName(e.Name))
}

// runner returns the function for the runs that shrink a failure on another engine. It does not repeat the latest
// run that has failed.
func (f *Failure) runner(ctx context.Context, series *brokers.Series) func(plan.Plan) run.Result {
	failedPlan, failed := f.Plan.String(), *f.result
	return func(p plan.Plan) run.Result {
		if p.String() == failedPlan {
			return failed
		}
		res := RunUntil(ctx, series, p)
		if f.situations != nil {
			leadWith(&res, f.Rule)
		}
		if res.First() == f.Rule {
			failedPlan, failed = p.String(), res
		}
		return res
	}
}
