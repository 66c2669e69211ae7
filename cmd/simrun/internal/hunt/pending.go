package hunt

import (
	"context"
	"time"

	"trial/sim/cluster/run"
	"trial/sim/service/failure"
)

// finish uses the runs on a described engine that are in progress when the time ends. A standstill makes a run long, so a hunt
// that dropped them would drop failures first.
func (h *Hunt) finish(ctx context.Context, pending []attempt[*outcome], cancel func()) (err error) {
	limit := time.AfterFunc(h.overtime(), cancel)
	defer limit.Stop()
	for _, a := range pending {
		if h.Failing() > 0 || err != nil {
			cancel()
		}
		o, begun := <-a.result
		switch {
		case !begun || err != nil:
		case !run.Undecided(&o.result):
			err = h.done(o)
		case h.Failing() == 0 && ctx.Err() == nil:
			h.overdue = append(h.overdue, o.trial.Plan.Seed)
		}
	}
	return err
}

// overtime returns how long finish waits.
func (h *Hunt) overtime() time.Duration {
	if h.Runs == 0 { // timeUp has waited already
		return 0
	}
	return max(failure.VerdictTime, 2*h.wall/time.Duration(h.Runs))
}

// useFailed uses the runs that have failed, but still wait for an earlier one. The others do not count for the least work.
func (h *Hunt) useFailed(pending []attempt[*outcome]) (err error) {
	for _, a := range pending {
		select {
		case o, begun := <-a.result:
			if begun && err == nil && o.result.Failed() && !run.Undecided(&o.result) {
				err = h.done(o)
			}
		default:
		}
	}
	return err
}
