package sequence

import (
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

// Wait decides how long a run waits for missing or repeated effects after the faults.
type Wait struct {
	Witness *promise.Witness
	Log     rounds.FaultLog
	// Active is when the services have last done something that the witness cannot see, such as an effect.
	Active time.Duration
	// Progress is when a record last got its effect, or when the wait began.
	Progress time.Duration
	// Limit ends the wait so long after Progress, although clients are active. The default allows each timeout twice.
	Limit time.Duration
	// Hasty does not wait for the timeouts of the clients, once the groups have settled.
	Hasty bool
	// Assumed stands for the pace of the witness while that is not known.
	Assumed promise.Pace
	// Until is the least end of a wait for a missing result, if the user has set one. Patient asks for LastWait; see AddsLastWait.
	Until   time.Duration
	Patient bool
}

const (
	// LastWait precedes the report of a loss. No request announces a timer of the service, such as the sweep of an outbox.
	LastWait  = promise.LongestPace
	hastyWait = 20 * time.Second
)

// End returns when something moved last, and when the wait ends unless more moves. complete says that no effect is missing.
func (w Wait) End(now time.Duration, complete bool) (last, end time.Duration) {
	last, rest := w.Witness.Quiet(now, complete)
	last = max(last, w.Active)
	switch {
	case complete:
	case w.Log.AddsPartitions():
		rest += rounds.PartitionsNoticed
	case w.Hasty && w.Witness.Settled(now):
		rest = hastyWait
	}
	slack := max(w.Witness.Pace.Slack(), w.Assumed.Slack())
	if complete { // a repetition comes with the next write
		slack = w.Witness.Pace.NextWrite()
	}
	limit := w.Limit
	if limit == 0 {
		limit = max(2*rest, rounds.ChatterLimit) + slack
	}
	end = min(last+rest+slack, w.Progress+limit)
	switch {
	case complete:
	case w.Until > 0:
		end = max(end, w.Until)
	case w.AddsLastWait():
		end += LastWait
	}
	return last, end
}

// AddsLastWait reports whether LastWait follows the timeouts. It doesn't if anything else sets the length of the wait.
func (w Wait) AddsLastWait() bool {
	return w.Patient && !w.Hasty && w.Until == 0 && w.Limit == 0 && w.Assumed.Effects == 0
}

// GiveUp ends the wait for a missing result. It reports whether LastWait has passed, which the failure will then mention.
func (w Wait) GiveUp(now time.Duration) bool {
	if w.AddsLastWait() {
		w.Witness.Waited = now - w.Progress
	}
	return w.AddsLastWait()
}
