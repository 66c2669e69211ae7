package simtest

import (
	"trial/engine"
	"trial/faults"
)

// aim is a fault that a repeat of some run can add.
type aim struct {
	aimKey
	class aimKey // shared by the aims that nearly always have the same effect
	rank  int    // 1 for those that find the most bugs; see aimer.cost
	// isBasic marks the faults that even a one-seed test tries: a kill or pause while a service processes polled records, and
	// a rebalance that moves partitions away from an instance and back.
	isBasic bool
	draw    func(*engine.Stream) faults.Schedule
}

type aimKey struct {
	gap  // zero unless the fault waits for a service
	what string
}

// otherAim returns an aim without a gap.
func otherAim(what string, rank int, draw func(*engine.Stream) faults.Schedule) aim {
	return aim{aimKey: aimKey{what: what}, class: aimKey{what: what}, rank: rank, draw: draw}
}

// aimAt returns the aim for a fault at the visits of a gap.
func aimAt(g gap, f faults.Fault, visits []visit) aim {
	a := aim{aimKey: aimKey{g, string(f.Action) + f.Class}, rank: 1, draw: func(s *engine.Stream) faults.Schedule {
		n := len(visits)
		if g.after.action != "" { // what a fault has left behind may not last
			n = 1 + s.Pick(n)
		}
		v := visits[s.Pick(n)]
		f.At, f.Left, f.Request.Skip = v.at, []faults.Target{faults.Instance(v.machine)}, v.skip
		return faults.Schedule{f}
	}}
	switch a.class.what = a.what; f.Action {
	case faults.Kill: // it separates two steps
		a.class.gap = gap{moment: g.moment, from: g.from, to: g.to}
	case faults.Pause, faults.Reset, faults.Deny: // it delays or fails one; other faults take effect at some later step
		a.class.gap = gap{moment: g.moment, to: g.to}
	}
	switch m := g.moment; {
	case m.Kind == faults.JoinRequest, m.Kind == faults.FetchRequest && !g.inPoll: // the instance isn't working on that request
		a.rank = 3
	case m.When == faults.After && m.Kind != faults.FetchRequest && f.Action != faults.Kill: // it holds up no step
		a.rank = 3
	case m.When == faults.Before && !g.afterPoll:
		a.isBasic = (f.Action == faults.Kill || f.Action == faults.Pause) && (!g.inPoll || m.Kind == faults.SendRequest)
	}
	return a
}
