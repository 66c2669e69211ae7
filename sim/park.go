package sim

import (
	"trial/clock"
	"trial/clock/virtual"
)

// parking is the state of Park.
type parking struct {
	on    bool
	since clock.Instant
	total clock.Duration // before since
	held  []*timerTask   // they were due meanwhile
}

// heldFor is longer than any run.
const heldFor = 100_000 * clock.Hour

// Park stops all timers with engine.Timer.Parks, until Unpark.
func Park(w *World) { w.parking.on, w.parking.since = true, w.Now() }

// ParkedSince returns when the world was parked, and whether it still is.
func ParkedSince(w *World) (clock.Instant, bool) { return w.parking.since, w.parking.on }

// Unpark lets the timers continue with the time that they had left. It returns for how long they have stood still. It takes no
// virtual time and calls no program, so it may be called inside an event.
func Unpark(w *World) clock.Duration {
	p, before := &w.parking, w.parking.total
	p.total, p.on = w.parked(), false
	for _, t := range p.held {
		if t.listed = false; t.held && !t.p.dead {
			t.held = false
			w.tl.Move(virtual.ID(t.timer.Host.Index), t.dueAfterParking())
		}
	}
	clear(p.held)
	p.held = p.held[:0]
	return p.total - before
}

// Parked returns for how long a world has been parked in all.
func Parked(w *World) clock.Duration { return w.parked() }

func (w *World) parked() clock.Duration {
	if p := &w.parking; p.on {
		return p.total + w.Now().Sub(p.since)
	}
	return w.parking.total
}

// Parked implements engine.Parker.
func (p *proc) Parked() clock.Duration { return p.w.parked() }

func (t *timerTask) dueAfterParking() clock.Instant {
	return t.timer.Host.At.Add(t.p.w.parked() - t.parked)
}

// postponed reports whether a timer that is due must wait longer, because it has stood still.
func (t *timerTask) postponed() bool {
	w := t.p.w
	if !t.timer.Parks || w.parked() == t.parked {
		return false
	}
	at := t.dueAfterParking()
	if at <= w.Now() {
		return false
	}
	if t.held = w.parking.on; t.held {
		at = w.Now().Add(heldFor)
		if !t.listed {
			t.listed, w.parking.held = true, append(w.parking.held, t)
		}
	}
	t.timer.Host.Index = int32(w.tl.Add(at, t))
	return true
}
