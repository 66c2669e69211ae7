package workload

import (
	"slices"

	"trial/clock"
	"trial/engine/timers"
)

// armResubscribe schedules the next change of the subscription. The last one is at Until.
func (w *worker) armResubscribe() {
	if w.cfg.Resubscribe == 0 || w.over() {
		return
	}
	at := w.h.Now().Add(w.jittered(w.cfg.Resubscribe))
	if w.rng.Chance(1, 3) { // during the rebalance of the last change
		at = w.h.Now().Add(w.jittered(20 * clock.Millisecond))
	}
	if w.common.Until > 0 {
		at = min(at, clock.Instant(w.common.Until))
	}
	w.subscribeTimer.Class, w.subscribeTimer.Fire = timers.Application, w.resubscribe
	w.h.SetTimer(&w.subscribeTimer, at)
}

// resubscribe subscribes to a random part of the topics, or to all of them. From Until on it is always all of them.
func (w *worker) resubscribe() {
	topics, pattern := w.reads(), w.cfg.Pattern
	if !w.over() {
		topics = slices.DeleteFunc(topics, func(string) bool { return w.rng.Chance(1, 3) })
		pattern = pattern && w.rng.Chance(2, 3)
	}
	w.m.Subscribe(topics, pattern)
	w.armResubscribe()
}
