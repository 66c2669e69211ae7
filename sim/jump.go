package sim

import (
	"slices"

	"trial/clock"
	"trial/clock/virtual"
	"trial/engine"
)

// JumpClocks advances the wall clocks of all nodes, also of later ones. Monotonic clocks and timers stay, so no session expires.
func JumpClocks(w *World, by clock.Duration) {
	w.fault(0, "jump", int64(by))
	w.jumped += by
}

// HastenTimers makes the armed timers of some classes due at once, on all nodes.
func HastenTimers(w *World, classes ...engine.TimerClass) {
	w.tl.Each(func(task virtual.Task) {
		if t, ok := task.(*timerTask); ok && t.timer.Host.Index > 0 && slices.Contains(classes, t.timer.Class) {
			w.tl.Move(virtual.ID(t.timer.Host.Index), w.tl.Now())
		}
	})
}
