package world

import (
	"time"

	"trial/sim/service"
)

// A line that is new in a round is followed for so many executions. In round 0 all lines are new.
const calmSteps, laterSteps = 16, 200

// BeginRound begins the first records, which are round 0, or else the next round.
func (w *World) BeginRound() {
	w.outcome.Rounds = len(w.begins)
	w.begins = append(w.begins, w.Now())
	if w.Round() == 0 {
		w.Programs.FollowNewLines(calmSteps)
	} else {
		w.Programs.FollowNewLines(laterSteps)
	}
}

// EndFaults ends all faults of the current round.
func (w *World) EndFaults() {
	if w.Over() {
		return
	}
	w.Programs.ForgetCrashes()
	w.faultLog.EndAll(w.Now())
	err := w.Live.Calm()
	if err == nil { // otherwise the cluster has ended, which checker.Brokers reports
		w.calmed = w.Injector.Until
	}
}

// PassRound counts the current round as passed.
func (w *World) PassRound() { w.outcome.Passed++ }

// Round returns the number of the current round; 0 before the faults.
func (w *World) Round() int { return w.outcome.Rounds }

// Began returns when a round has begun.
func (w *World) Began(round int) time.Duration { return w.begins[round] }

// Calmed returns when the last fault has ended.
func (w *World) Calmed() time.Duration {
	_, end := w.Injector.Sudden()
	return max(w.calmed, end)
}

// Rolled reports whether a round has had a rollout.
func (w *World) Rolled() bool { return w.rolled }

// SetMap keeps what the services do without faults.
func (w *World) SetMap(m *service.Map) { w.outcome.Seen = m }
