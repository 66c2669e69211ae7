package faults

import (
	"trial/clock"
	"trial/engine"
)

// Clocks is an optional interface of a World whose faults can set wall clocks.
type Clocks interface {
	// SetClock sets how far the wall clock of a node is ahead; a negative duration sets it back. correct ends this
	// error of the clock, unless a later call has replaced it. If correct is nil, why is the reason.
	SetClock(node string, ahead clock.Duration) (correct func(), why string)
}

// setClock injects ClockAhead or ClockBack.
func (in *Injector) setClock(f Fault, n string) bool {
	var correct func()
	why := "this simulation cannot set clocks"
	if w, ok := in.world.(Clocks); ok {
		ahead := f.By
		if f.Action == ClockBack {
			ahead = -ahead
		}
		correct, why = w.SetClock(n, ahead)
	}
	return in.lastUntilEnd(f, n, correct, why)
}

// ClockErrors returns how far the faults of the schedule set a wall clock forward and back at most.
func (s Schedule) ClockErrors() (ahead, back clock.Duration) {
	for i := range s {
		switch f := &s[i]; f.Action {
		case ClockAhead:
			ahead = max(ahead, f.By)
		case ClockBack:
			back = max(back, f.By)
		}
	}
	return ahead, back
}

// DrawClocks generates faults of the wall clocks of brokers, for one run in four. Each run has its own largest error,
// because the rules about times are less exact by that much.
func DrawClocks(s *engine.Stream, sc Scope) Schedule {
	if len(sc.Brokers) == 0 || sc.Until <= sc.From || !s.Chance(1, 4) {
		return nil
	}
	var out Schedule
	c, largest := Climate{Roles: s.Between(0, 100), Long: 10 * clock.Second}, int64(100)<<s.N(8)
	for range s.Between(1, 6) {
		f := Fault{
			At: clock.Instant(clock.Ms(s.Between(sc.From.Ms(), sc.Until.Ms()-1))), Action: ClockBack, Left: []Target{c.target(s, sc)},
			By: clock.Ms(s.Between(1, largest)), For: c.duration(s),
		}
		if s.Chance(1, 2) {
			f.Action = ClockAhead
		}
		out = append(out, f)
	}
	return out.Sorted()
}
