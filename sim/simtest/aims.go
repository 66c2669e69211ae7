package simtest

import (
	"slices"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/service"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// A random fault seldom falls between two particular steps of a service, such as the transaction that checks for a duplicate and
// the one that posts, and the seed's other faults then often hide its effect. So each seed of Run pays for repeats with few faults.
// A repeat adds one aimed fault to an earlier run, and is the same up to that fault. It may show new steps, such as recovery code,
// at which a later repeat aims a second fault. aimer.go chooses among the aims.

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

// aims returns those of a run that has ended.
func (c *Cluster) aims() (list []aim) {
	if c.steps == nil {
		return nil
	}
	choices := c.cfg.choices(new(c.stage.Plan()))
	for _, g := range c.steps.gaps {
		visits := xslices.Filter(g.sample, func(v visit) bool { return c.mayStrikeAt(c.clientFaults.origin.Add(clock.Duration(v.at))) })
		if len(visits) == 0 {
			continue
		}
		for _, f := range choices.At(g.moment, c.beyondSession(visits[0].machine)) {
			if f.Action != faults.Reset || c.db.callsOf([]string{visits[0].machine}) > 0 {
				list = append(list, aimAt(g.gap, f, visits))
			}
		}
	}
	return slices.Concat(list, c.handovers(), c.partitions())
}

func (c *Cluster) mayStrikeAt(at clock.Instant) bool {
	return !c.runner.fixedPhase || time.Duration(at) < c.cfg.FaultsFor
}

func (c *Cluster) beyondSession(machine string) clock.Duration {
	return service.BeyondSession(service.Timeouts{SessionMs: c.saw.Tap.UseOf(machine).Session.Milliseconds()})
}

// longPartition lets a client's request time out twice, but not its record (delivery.timeout.ms).
const longPartition = 75 * clock.Second

// partitions cut each broker off from the others for so long that clients move on to its successor, while it still answers as a
// leader and coordinator. Either all clients reach both sides, or one instance stays with that broker and the others leave it.
func (c *Cluster) partitions() (list []aim) {
	var sends []clock.Instant
	for _, p := range c.producers {
		for _, share := range []int{32, 16, 8, 4} {
			if len(p.sent) > 0 && c.mayStrikeAt(clock.Instant(p.sent[len(p.sent)/share].at)) {
				sends = append(sends, clock.Instant(clock.Ms(p.sent[len(p.sent)/share].at.Milliseconds())))
			}
		}
	}
	if len(sends) == 0 || !c.cfg.allows(service.Brokers) || len(c.brokers) < 3 || c.cfg.Engine != nil {
		return nil
	}
	clients := xslices.Filter(run.Clients(c.stage), func(name string) bool { return name != adminName && mayBeInstance(name) })
	victims := xslices.Filter(run.Machines(c.stage), mayBeInstance)
	maySplit := len(victims) > 0 && c.clientFaults.begun && c.cfg.Faults.hitsServices()
	for _, broker := range c.brokers {
		cut := func(s *engine.Stream) faults.Schedule {
			return faults.Schedule{{At: sends[s.Pick(len(sends))], Action: faults.Cut, Left: []faults.Target{{Node: broker}}, Right: []faults.Target{{Node: faults.Rest}}, For: longPartition}}
		}
		if !maySplit {
			list = append(list, otherAim("cut "+broker, 1, cut))
			continue
		}
		list = append(list, otherAim("cut "+broker, 2, cut), otherAim("split "+broker, 1, func(s *engine.Stream) faults.Schedule {
			const mostNamed = 8 // the other clients reach both sides
			f, victim := cut(s)[0], victims[s.Pick(len(victims))]
			others := xslices.Filter(clients, func(name string) bool { return name != victim })
			f.Left, f.Right = append(f.Left, faults.Instance(victim)), append(f.Right, xslices.Map(others[:min(len(others), mostNamed)], faults.Instance)...)
			return faults.Schedule{f}
		}))
	}
	return list
}
