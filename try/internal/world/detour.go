package world

import (
	"math"
	"time"
)

// Detour is what a run does at a time. Up to there it is the run without the detour.
type Detour struct {
	At   time.Duration
	Take func(*World)
}

// AtEnd is the time at which a run has its verdict.
const AtEnd = time.Duration(math.MaxInt64)

// advance runs the world up to a time, and takes the detour on the way.
func (w *World) advance(until time.Duration) error {
	if d := w.Detour; d != nil && d.At <= until {
		err := w.Programs.Run(d.At)
		if err != nil {
			return err
		}
		w.Detour = nil
		d.Take(w)
		if w.Over() {
			return nil
		}
	}
	return w.Programs.Run(until)
}

// Arrive takes a detour that is due when the run has its verdict and its hash, and the programs still exist.
func (w *World) Arrive() {
	if d := w.Detour; d != nil && w.outcome.Err == nil && w.Stage.Err() == nil && (d.At == AtEnd || d.At < w.Now()+time.Millisecond) {
		d.Take(w)
	}
}
