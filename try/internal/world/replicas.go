package world

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

// WatchReplicas notes which replicas are members of groups before the faults.
func (w *World) WatchReplicas() *rounds.Replicas {
	replicas := &rounds.Replicas{Tap: w.Witness.Tap, Running: func(name string) bool { return w.Machine(name).Running() }}
	for _, v := range w.Spec.Services {
		replicas.Watch(w.Now(), v.Name, v.Machines())
	}
	return replicas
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
