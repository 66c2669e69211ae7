package simtest

import (
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/simtest/internal/aiming"
	"trial/sim/simtest/internal/testrun"
)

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
	if c.steps != nil && !c.clientFaults.Stopped {
		c.steps.Reach(&r.trail, r.name, moment, c.clientFaults.Origin, c.now())
	}
}

// aims returns those of a run that has ended.
func (c *stepper) aims() []aiming.Aim {
	r := aiming.Run{Steps: c.steps, Config: c.cfg, Stage: c.stage, Tap: c.saw.Tap, Origin: c.clientFaults.Origin, HitsClients: c.clientFaults.Begun,
		Admin: adminName, Calls: c.db.CallsOf}
	for _, p := range c.producers {
		r.Sends = append(r.Sends, xslices.Map(p.sent, func(s *Sent) time.Duration { return s.at }))
	}
	for _, v := range c.services {
		s := v.(*simulatedService)
		r.Services = append(r.Services, aiming.Service{Name: s.name, Machines: s.machines, Started: s.started, Polls: s.polls, Commits: len(s.commits)})
	}
	return r.Aims()
}
