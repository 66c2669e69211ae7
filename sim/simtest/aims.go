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
	"trial/sim/internal/aiming"
	"trial/sim/internal/testconfig"
	"trial/sim/internal/testrun"
)

// aims returns those of a run that has ended.
func (c *stepper) aims() (list []aiming.Aim) {
	if c.steps == nil {
		return nil
	}
	choices := c.cfg.Choices(new(c.stage.Plan()))
	for _, g := range c.steps.Gaps {
		visits := xslices.Filter(g.Sample, func(v aiming.Visit) bool { return c.mayStrikeAt(c.clientFaults.origin.Add(clock.Duration(v.At))) })
		if len(visits) == 0 {
			continue
		}
		for _, f := range choices.At(g.Moment, c.beyondSession(visits[0].Machine)) {
			if f.Action != faults.Reset || c.db.callsOf([]string{visits[0].Machine}) > 0 {
				list = append(list, aiming.At(g.Gap, f, visits))
			}
		}
	}
	return slices.Concat(list, c.handovers(), c.partitions())
}

func (c *stepper) mayStrikeAt(at clock.Instant) bool {
	return !c.cfg.FixedPhase || time.Duration(at) < c.cfg.FaultsFor
}

func (c *stepper) beyondSession(machine string) clock.Duration {
	return service.BeyondSession(service.Timeouts{SessionMs: c.saw.Tap.UseOf(machine).Session.Milliseconds()})
}

// longPartition lets a client's request time out twice, but not its record (delivery.timeout.ms).
const longPartition = 75 * clock.Second

// partitions cut each broker off from the others for so long that clients move on to its successor, while it still answers as a
// leader and coordinator. Either all clients reach both sides, or one instance stays with that broker and the others leave it.
func (c *stepper) partitions() (list []aiming.Aim) {
	var sends []clock.Instant
	for _, p := range c.producers {
		for _, share := range []int{32, 16, 8, 4} {
			if len(p.sent) > 0 && c.mayStrikeAt(clock.Instant(p.sent[len(p.sent)/share].at)) {
				sends = append(sends, clock.Instant(clock.Ms(p.sent[len(p.sent)/share].at.Milliseconds())))
			}
		}
	}
	if len(sends) == 0 || !c.cfg.Allows(service.Brokers) || len(c.brokers) < 3 || c.cfg.Engine != nil {
		return nil
	}
	clients := xslices.Filter(run.Clients(c.stage), func(name string) bool { return name != adminName && testconfig.MayBeInstance(name) })
	victims := xslices.Filter(run.Machines(c.stage), testconfig.MayBeInstance)
	maySplit := len(victims) > 0 && c.clientFaults.begun && c.cfg.Faults.HitsServices()
	for _, broker := range c.brokers {
		cut := func(s *engine.Stream) faults.Schedule {
			return faults.Schedule{{At: sends[s.Pick(len(sends))], Action: faults.Cut, Left: []faults.Target{{Node: broker}}, Right: []faults.Target{{Node: faults.Rest}}, For: longPartition}}
		}
		if !maySplit {
			list = append(list, aiming.Other("cut "+broker, 1, cut))
			continue
		}
		list = append(list, aiming.Other("cut "+broker, 2, cut), aiming.Other("split "+broker, 1, func(s *engine.Stream) faults.Schedule {
			const mostNamed = 8 // the other clients reach both sides
			f, victim := cut(s)[0], victims[s.Pick(len(victims))]
			others := xslices.Filter(clients, func(name string) bool { return name != victim })
			f.Left, f.Right = append(f.Left, faults.Instance(victim)), append(f.Right, xslices.Map(others[:min(len(others), mostNamed)], faults.Instance)...)
			return faults.Schedule{f}
		}))
	}
	return list
}

// watchSteps records the injection points that the services reach, if the attempt asks for that.
func (c *stepper) watchSteps(a testrun.Attempt) {
	if !a.RecordsSteps {
		return
	}
	c.steps = aiming.NewSteps(len(a.Plan.Faults) == 0, len(a.Plan.Faults) > testrun.FewFaults)
	run.WatchMoments(c.stage, func(machine string, moment faults.RequestFault) { c.noteMoment(c.replicas[machine], moment) })
	c.stage.OnFault(func(f run.Struck) {
		if f.Skipped == "" && !f.Ended {
			instances := xslices.Filter(f.Nodes, func(node string) bool { return c.replicas[node] != nil })
			c.steps.Strike(f, xslices.Map(instances, func(node string) *aiming.Trail { return &c.replicas[node].trail }))
		}
	})
}

// noteStep records that a service is about to take a step.
func (c *Cluster) noteStep() {
	if t := c.thread; t != nil && c.attempt.RecordsSteps {
		t.replica.trail.Step()
	}
}

// noteMoment records that an instance is at an injection point.
func (c *stepper) noteMoment(r *replica, moment faults.RequestFault) {
	if c.steps != nil && !c.clientFaults.stopped {
		c.steps.Reach(&r.trail, r.name, moment, c.clientFaults.origin, c.now())
	}
}
