package checks

import "trial/clock"

// Jumps are the moments at which all wall clocks of a run were advanced together, in order.
type Jumps []Jump

// Jump is one of them.
type Jump struct {
	At clock.Instant
	By clock.Duration
}

// OnFault adds the jump that an event reports, if any.
func (j *Jumps) OnFault(e *FaultEvent) {
	if e.Kind == Skew && e.Node == 0 {
		*j = append(*j, Jump{e.At, e.By})
	}
}

// Until returns the sum of the jumps up to an instant.
func (j Jumps) Until(at clock.Instant) (sum clock.Duration) {
	for _, x := range j {
		if x.At <= at {
			sum += x.By
		}
	}
	return sum
}

// Wall returns how far the wall clocks have come at an instant, since the start of the run.
func (j Jumps) Wall(at clock.Instant) clock.Instant { return at.Add(j.Until(at)) }

// Last returns the instant of the latest jump, or 0.
func (j Jumps) Last() clock.Instant {
	if len(j) == 0 {
		return 0
	}
	return j[len(j)-1].At
}
