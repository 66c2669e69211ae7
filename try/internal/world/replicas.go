package world

import (
	"cmp"
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/verdict"
)

// WatchReplicas notes which replicas are members of groups before the faults.
func (w *World) WatchReplicas() *rounds.Replicas {
	replicas := &rounds.Replicas{Tap: w.Witness.Tap, Running: func(name string) bool { return w.Machine(name).Running() }}
	for _, v := range w.Spec.Services {
		replicas.Watch(w.Now(), v.Name, v.Machines())
	}
	return replicas
}

// CheckReplicas waits until each of them acts as a member again, or has ended.
func (w *World) CheckReplicas(replicas *rounds.Replicas) {
	began, limit := w.Now(), cmp.Or(w.Waiting.Limit, replicas.Limit())
	if w.Waiting.Hasty() {
		limit = SettleLimit
	}
	w.waits = "waits until each replica is in its group again"
	w.Await(limit, func() bool { return len(replicas.Silent(began)) == 0 })
	w.waits = ""
	dead := replicas.Dead(began, w.Now())
	if dead == nil {
		return
	}
	round := w.outcome.Rounds
	for round > 1 && w.begins[round] > w.Witness.Tap.UseOf(dead.Replica).Member {
		round--
	}
	w.fail(verdict.Failure{Failure: *dead, Round: round, Suspect: []string{dead.Replica}})
}

// Rests reports whether the groups have settled, and no program has crashed or rebalanced recently.
func (w *World) Rests() bool {
	now, churn := w.Now(), w.Witness.Tap.Churn()
	crashed := slices.ContainsFunc(w.Crashes(), func(c promise.Crash) bool { return c.At > now-SettleLimit })
	crashed = crashed || w.Programs.Unsettled() > max(now-SettleLimit, 0)
	return !crashed && w.Witness.Settled(now) && (len(churn) == 0 || churn[len(churn)-1].At < now-2*promise.Heartbeats)
}

// SettleLimit is how long the next round waits for groups to settle, if no effect is missing.
const SettleLimit = time.Minute
