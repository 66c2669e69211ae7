package effect

import (
	"time"

	"trial/internal/service/promise"
	"trial/internal/service/spec"
	"trial/internal/verdict"
	"trial/try/internal/ruling"
)

// CheckHealth applies promise.Health to the time since the first record of a run that has had no fault yet.
func (t *Tracker) CheckHealth(since time.Duration) (v ruling.Ruling, lastTrouble time.Duration) {
	if t.w.Spec.AllowsCrashLoops {
		return v, 0
	}
	h := promise.Health{Witness: t.w.Witness, From: since, Until: t.w.Now(), Crashes: t.w.Crashes(), Exits: t.w.Exits(), Name: spec.Name}
	for _, m := range t.w.Machines {
		h.Machines = append(h.Machines, m.Name())
	}
	f, lastTrouble := h.Check()
	if f != nil {
		if repeated := t.w.Witness.RepeatedError([]string{f.Replica}, since); repeated != "" && f.Kind != promise.NotWorking {
			f.Facts = append(f.Facts, repeated)
		}
		v.Failure = ruling.OfReplica(f)
		v.Notes = []verdict.Note{verdict.Notef("health-check", "%s. To allow them, pass --promise no-crash-loop=false, or add no-crash-loop: false under promises:", promise.HealthRule)}
	}
	return v, lastTrouble
}
