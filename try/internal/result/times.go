package result

import (
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/try/internal/load"
)

// A result may rightly depend on the clocks: a key expires, and a row has the date. So the references that confirm a difference
// have the times of the run, and others have not. What differs between them is not compared.

// jumps returns the events in which the clocks of this run have jumped. Their times count from the branch point.
func (c *Reader) jumps() (list []faults.Fault) {
	for _, in := range c.w.Injector.Injections {
		if service.Jumps(in.Fault) && len(in.Hits) > 0 {
			list = append(list, faults.Fault{At: clock.Instant(in.Due - c.traffic.WarmAt()), Action: in.Action, By: in.By, For: in.For})
		}
	}
	return list
}

// skewedErrands returns an errand for each error that a clock of this run has had. All its machines have that error, and keep it:
// a service is still blamed if it fails because two clocks differ, or because one that was ahead is corrected.
func (c *Reader) skewedErrands(sends []load.Send) []Errand {
	var skews []time.Duration
	for _, in := range c.w.Injector.Injections {
		switch in.Action {
		case faults.ClockAhead:
			skews = xslices.AppendNew(skews, time.Duration(in.By))
		case faults.ClockBack:
			skews = xslices.AppendNew(skews, -time.Duration(in.By))
		}
	}
	return xslices.Map(skews, func(skew time.Duration) Errand {
		return Errand{Seed: c.w.Seed, Sends: load.Packed(c.w.Spec, sends), skew: skew}
	})
}

// changeClocks gives a reference the clocks of its errand. It returns how long that takes.
func (c *Reader) changeClocks(e Errand) (span time.Duration) {
	if e.skew != 0 {
		for _, m := range c.w.Machines {
			m.SetClock(e.skew)
		}
	}
	for _, f := range e.jumps {
		span = max(span, time.Duration(f.At.Add(f.For)))
		c.w.At(c.w.Now()+time.Duration(f.At), func() { c.w.FastForward(f) })
	}
	return span
}
