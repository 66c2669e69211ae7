package workload

import (
	"trial/clock"
	"trial/engine/timers"
)

// slowly ends a callback of the member, sometimes only after some time.
func (w *worker) slowly(then func()) {
	if w.cfg.Slow == 0 || w.over() || w.stopped || !w.rng.Chance(1, 3) {
		then()
		return
	}
	at := w.h.Now().Add(clock.Duration(w.rng.N(int64(w.cfg.Slow))))
	if w.common.Until > 0 {
		at = min(at, clock.Instant(w.common.Until))
	}
	w.h.StopTimer(&w.slowTimer) // the member no longer waits for an earlier callback
	w.slowTimer.Class, w.slowTimer.Fire = timers.Application, then
	w.h.SetTimer(&w.slowTimer, at)
}
