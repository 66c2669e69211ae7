package world

import (
	"time"

	"trial/sim/service/sequence"
)

// Waiting is the policy by which a run waits for missing effects. The zero value outlasts all timeouts of the clients.
type Waiting struct {
	Haste Haste
	// Limit, if it is not 0, ends each wait for a service so long after its last progress.
	Limit time.Duration
	// ShortFirstWait doesn't allow for slow services in the wait for the first outputs.
	ShortFirstWait bool
}

// Haste says which waits end early. A run without haste must confirm a failure after such a wait.
type Haste int

// The degrees of haste.
const (
	NoHaste          Haste = iota
	HasteIfCommitted       // for the records that no group can read again, and sequence.LastWait
	HasteAlways
)

// WaitLimit returns Waiting.Limit at the pace of the services. The first records have none, because all runs of a seed share them.
func (w *World) WaitLimit() time.Duration {
	if w.Waiting.Limit == 0 || w.Round() == 0 {
		return 0
	}
	return w.Waiting.Limit + w.Witness.Pace.Slack()
}

// Wait returns a wait for missing results at the pace of the services.
func (w *World) Wait(active, progress time.Duration) sequence.Wait {
	return sequence.Wait{Witness: w.Witness, Log: w.faultLog, Active: active, Progress: progress, Limit: w.WaitLimit(), Hasty: w.Waiting.Hasty()}
}

// Extend decides how a wait for a missing result goes on after the timeouts: until the user's deadline, or else for sequence.LastWait. It
// reports whether it leaves that to the run that confirms the failure. The first records have a longer wait of their own, and in real
// time the user would have to sit through it.
func (w *World) Extend(wait *sequence.Wait, deadline time.Duration, mayComeLate bool) (deferred bool) {
	if wait.Hasty {
		return false
	}
	wait.Until, wait.Patient = deadline, mayComeLate && w.Round() > 0 && !w.RealTime
	deferred = wait.AddsLastWait() && w.Waiting.Haste != NoHaste
	wait.Patient = wait.Patient && !deferred
	return deferred
}

// Hasty reports whether all waits end early.
func (w Waiting) Hasty() bool { return w.Haste == HasteAlways }
