package rounds

import (
	"time"

	"trial/internal/service/promise"
)

// Wait decides how long a run waits for missing or repeated effects after the faults.
type Wait struct {
	Witness *promise.Witness
	// Active is when the services have last done something that the witness cannot see, such as an effect.
	Active time.Duration
	// Progress is when a record last got its effect, or when the wait began.
	Progress time.Duration
	// Limit ends the wait so long after Progress, although clients are active. The default allows each timeout twice.
	Limit time.Duration
	// Grown says that topics have got partitions.
	Grown bool
	// Hasty does not wait for the timeouts of the clients, once the groups have settled.
	Hasty bool
	// Assumed stands for the pace of the witness while that is not known.
	Assumed promise.Pace
	// Until is the least end of a wait for a missing result, if the user has set one. Otherwise Patient adds LastWait.
	Until   time.Duration
	Patient bool
}

const (
	// ChatterLimit is the least default of Wait.Limit.
	ChatterLimit = 10 * time.Minute
	// LastWait precedes the report of a loss. No request announces a timer of the service, such as the sweep of an outbox.
	LastWait  = promise.LongestPace
	hastyWait = 20 * time.Second
	// partitionsNoticed is how long clients may take to notice new partitions. Sarama's default is the longest.
	partitionsNoticed = 10 * time.Minute
)

// End returns when something moved last, and when the wait ends unless more moves. complete says that no effect is missing.
func (w Wait) End(now time.Duration, complete bool) (last, end time.Duration) {
	last, rest := w.Witness.Quiet(now, complete)
	last = max(last, w.Active)
	switch {
	case complete:
	case w.Grown:
		rest += partitionsNoticed
	case w.Hasty && w.Witness.Settled(now):
		rest = hastyWait
	}
	slack := max(w.Witness.Pace.Slack(), w.Assumed.Slack())
	if complete { // a repetition comes with the next write
		slack = w.Witness.Pace.NextWrite()
	}
	limit := w.Limit
	if limit == 0 {
		limit = max(2*rest, ChatterLimit) + slack
	}
	end = min(last+rest+slack, w.Progress+limit)
	switch {
	case complete:
	case w.Until > 0:
		end = max(end, w.Until)
	case w.Patient:
		end += LastWait
	}
	return last, end
}
