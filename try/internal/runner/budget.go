package runner

import (
	"context"
	"errors"
	"fmt"
	"time"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service"
)

// errBudget is why the context of a trial has ended at Options.Deadline.
var errBudget = errors.New("the time budget has ended")

// withinBudget returns a context that ends early enough for the report.
func (o Options) withinBudget(ctx context.Context) (context.Context, context.CancelFunc) {
	const reportTime = 2 * time.Second
	if o.Budget == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithDeadlineCause(ctx, o.Deadline.Add(-min(reportTime, o.Budget/10)), errBudget)
}

func (x *search) isOutOfTime() bool { return errors.Is(context.Cause(x.ctx), errBudget) }

// endInTime gives a search that its budget has ended the verdict of its runs. calm is the run without faults. A pass needs
// only the quick list, so that the verdict of a check does not depend on small differences in speed.
func (x *search) endInTime(calm outcome) {
	if !x.isOutOfTime() || x.last.Failed() || !x.last.Interrupted && !x.cutShort {
		return
	}
	x.rep.BudgetEnded, x.last = true, calm
	x.rep.Untried = max(x.planned-x.rep.Situations.Tried(), 0)
	untried := xslices.Count(x.quick, func(s service.Situation) bool { return x.situations.Coverage.Of(s).Result == service.NotTried })
	switch {
	case calm.Interrupted:
		x.last.Interrupted, x.last.Err = false, fmt.Errorf("the time budget of %v has ended in the first run, which has no faults; give more time", x.o.Budget)
	case x.unconfirmed.Load():
		x.rep.LeaveUndone("the time budget has ended while a failure was being confirmed")
	case untried > 0:
		x.rep.LeaveUndone("the time budget has ended before " + phrase.Count(untried, "situation") + " of the quick list")
	case x.rep.RoundsPassed == 0 && x.rep.Part == nil || x.spec.Schedule != nil || x.situations != nil && len(x.spec.Situations) > 0 && !x.listed:
		x.rep.LeaveUndone("the time budget has ended before the faults were tried")
	}
}
