package simtest

import (
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/internal/testrun"
)

// noteSettings records which of the configs that a test sets during its run aren't simulated.
func (c *Cluster) noteSettings(list ...plan.Setting) {
	defer c.own()()
	p := c.stage.Plan()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range list {
		if text := plan.SettingNote(&p, s); text != "" {
			c.seen.SettingNotes = xslices.AppendNew(c.seen.SettingNotes, text)
		}
	}
}

// noteUnfired records the faults of the plan that had no effect in a finished run.
func (c *Cluster) noteUnfired() {
	c.seen.Unfired = map[string]string{}
	for _, s := range run.Unfired(c.stage) {
		c.seen.Unfired[testrun.FaultKey(s.Fault)] = s.Skipped
	}
	if !c.clientFaults.Begun {
		for _, f := range c.clientFaults.List {
			c.seen.Unfired[testrun.FaultKey(f)] = "no service had started"
		}
	}
}
