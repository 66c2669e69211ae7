package simtest

import (
	"trial/faults"
	"trial/sim/cluster/run"
	"trial/sim/internal/aiming"
	"trial/sim/internal/testrun"
)

func (c *Cluster) watchSteps(a testrun.Attempt) {
	if !a.RecordsSteps {
		return
	}
	c.steps = aiming.NewSteps(len(a.Plan.Faults) == 0, len(a.Plan.Faults) > testrun.FewFaults)
	run.WatchMoments(c.stage, func(machine string, moment faults.RequestFault) { c.noteMoment(c.replicas[machine], moment) })
}

// noteStep records that a service is about to take a step.
func (c *Cluster) noteStep() {
	if c.thread != nil && c.steps != nil {
		c.thread.replica.trail.Step()
	}
}

// noteMoment records that an instance is at an injection point.
func (c *Cluster) noteMoment(r *replica, moment faults.RequestFault) {
	if c.steps != nil && !c.stoppedFaults {
		c.steps.Reach(&r.trail, r.name, moment, c.clientFaults.origin, c.now())
	}
}

// noteStrike records a fault that has begun.
func (c *Cluster) noteStrike(f run.Struck) {
	if c.steps == nil {
		return
	}
	var hit []*aiming.Trail
	for _, node := range f.Nodes {
		if r := c.replicas[node]; r != nil {
			hit = append(hit, &r.trail)
		}
	}
	c.steps.Strike(f, hit)
}
