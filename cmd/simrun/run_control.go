package main

import (
	"context"
	"time"

	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/service/failure"
)

// withControl repeats a run without its faults, if that is due; see failure.Controls.
func (r *runCommand) withControl(ctx context.Context, t timed) timed {
	p, due := r.controls.For(&t.Result)
	limit := failure.VerdictTime
	if t.Failed() { // the verdict stands, so the control gets only the time for further failures
		limit = describedTime - r.used
	}
	if !due || r.cancels && limit <= 0 {
		return t
	}
	start := time.Now()
	rec := recording.RunWith(p, run.RunOptions{Cancelled: func() bool { return ctx.Err() != nil || r.cancels && time.Since(start) > limit }})
	if r.limited {
		r.used += time.Since(start)
	}
	if ctx.Err() != nil { // the command ends as interrupted
		return t
	}
	t.overruled = failure.Overrule(&t.Result, rec.Result)
	if t.overruled {
		t.recorded = rec
	} else {
		t.control = rec
	}
	return t
}
