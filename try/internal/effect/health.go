package effect

import (
	"time"

	"trial/sim/service/promise"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// CheckHealth applies promise.Health to the time since the first record of a run that has had no fault yet.
func (t *Tracker) CheckHealth(since time.Duration) (v ruling.Ruling, lastTrouble time.Duration) {
	if t.w.Spec.AllowsCrashLoops {
		return v, 0
	}
	f, lastTrouble := t.Observe().Health(since, t.w.Now())
	if f != nil {
		v.Failure = ruling.OfReplica(f)
		v.Notes = []verdict.Note{verdict.Notef("health-check", "%s. To allow them, pass --promise no-crash-loop=false, or add no-crash-loop: false under promises:", promise.HealthRule)}
	}
	return v, lastTrouble
}
