package aiming

import (
	"trial/engine"
	"trial/faults"
)

// Aim is a fault that a repeat of some run can add.
type Aim struct {
	Key
	Class Key // shared by the aims that nearly always have the same effect
	Rank  int // 1 for those that find the most bugs
	// IsBasic marks the faults that even a one-seed test tries: a kill or pause while a service processes polled records, and
	// a rebalance that moves partitions away from an instance and back.
	IsBasic bool
	Draw    func(*engine.Stream) faults.Schedule
}

// Key tells aims apart.
type Key struct {
	Gap  // zero unless the fault waits for a service
	What string
}

// otherAim returns an aim without a gap.
func otherAim(what string, rank int, draw func(*engine.Stream) faults.Schedule) Aim {
	return Aim{Key: Key{What: what}, Class: Key{What: what}, Rank: rank, Draw: draw}
}

// aimAt returns the aim for a fault at the visits of a gap.
func aimAt(g Gap, f faults.Fault, visits []visit) Aim {
	a := Aim{Key: Key{g, string(f.Action) + f.Class}, Rank: 1, Draw: func(s *engine.Stream) faults.Schedule {
		n := len(visits)
		if g.After.action != "" { // what a fault has left behind may not last
			n = 1 + s.Pick(n)
		}
		v := visits[s.Pick(n)]
		f.At, f.Left, f.Request.Skip = v.at, []faults.Target{faults.Instance(v.machine)}, v.skip
		return faults.Schedule{f}
	}}
	switch a.Class.What = a.What; f.Action {
	case faults.Kill: // it separates two steps
		a.Class.Gap = Gap{moment: g.moment, From: g.From, To: g.To}
	case faults.Pause, faults.Reset, faults.Deny: // it delays or fails one; other faults take effect at some later step
		a.Class.Gap = Gap{moment: g.moment, To: g.To}
	}
	switch m := g.moment; {
	case m.Kind == faults.JoinRequest, m.Kind == faults.FetchRequest && !g.inPoll: // the instance isn't working on that request
		a.Rank = 3
	case m.When == faults.After && m.Kind != faults.FetchRequest && f.Action != faults.Kill: // it holds up no step
		a.Rank = 3
	case m.When == faults.Before && !g.afterPoll:
		a.IsBasic = (f.Action == faults.Kill || f.Action == faults.Pause) && (!g.inPoll || m.Kind == faults.SendRequest)
	}
	return a
}
