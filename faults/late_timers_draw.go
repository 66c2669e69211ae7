package faults

import "trial/clock"

// AnyTimer is an entry of a fault mix. It stands for all faults that begin with a timer of one class. No schedule
// contains it.
const AnyTimer Action = "anytimer"

// TimerClass is a class of timers of a simulation.
type TimerClass struct {
	Name         string
	Brokers      bool     // brokers have these timers
	OfController bool     // only the active controller has them
	Clients      []string // the clients that have them
}

// drawTimers generates the faults of AnyTimer. It chooses the class of timers first, and the fault then waits for a
// timer of this class. So rare timers are affected as often as frequent ones.
func (c Climate) drawTimers(sc Scope) Schedule {
	if len(sc.Timers) == 0 {
		return nil
	}
	return c.drawApart(AnyTimer, sc, sc.TimerDraw, c.drawTimer)
}

// maxTimerDelay is the longest delay of a timer in milliseconds.
const maxTimerDelay = 5000

func (c Climate) drawTimer(sc Scope, at clock.Instant) Fault {
	s := sc.TimerDraw
	class := sc.Timers[s.Pick(len(sc.Timers))]
	f := Fault{At: at, Timer: TimerFault{Class: class.Name}, Left: []Target{c.target(s, sc)}}
	ofClient := len(class.Clients) > 0 && (!class.Brokers || s.Chance(1, 2))
	switch {
	case ofClient:
		f.Left[0] = Target{Node: class.Clients[s.Pick(len(class.Clients))]}
	case class.OfController && s.Chance(3, 4):
		f.Left[0] = Target{Node: Controller}
	}
	k := s.N(10)
	if k < 7 {
		f.Action, f.By = LateTimer, clock.Ms(s.Between(1, s.Between(10, maxTimerDelay)))
		f.For = f.By + c.duration(s)
		return f
	}
	f.Action, f.For, f.Timer.When = Kill, c.duration(s), Before
	if s.Chance(1, 2) {
		f.Timer.When = After
	}
	if k == 9 && !ofClient {
		f.Action = Power
	}
	if s.Chance(1, 3) { // the timer of another node
		f.Timer.Of, f.Left[0] = f.Left[0], c.target(s, sc)
	}
	return f
}
