package runner

import (
	"context"
	"time"

	"trial/sim/service/search"
)

// withinBudget returns a context that ends early enough for the report.
func (o Options) withinBudget(ctx context.Context) (context.Context, context.CancelFunc) {
	const reportTime = 2 * time.Second
	if o.Budget == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithDeadlineCause(ctx, o.Deadline.Add(-min(reportTime, o.Budget/10)), search.ErrBudget)
}
