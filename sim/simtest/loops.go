package simtest

import (
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
)

// checkLoops reports whether a loop has failed the run.
func (c *Cluster) checkLoops() bool {
	defer c.own()()
	f := c.observe().Loop()
	if f != nil {
		c.broke(c.Now(), f.Key(), f.Promise, f)
		c.tellVaried(f)
		c.violate(f.Key(), "", f, c.codeOf(f))
	}
	return f != nil
}

func (c *Cluster) allowsLoops() bool { return c.cfg.AllowCrashLoops && !c.mindsLoops.Load() }

// awaitLoops is sequence.Host.AwaitLoops, with one limit for all checks of a run.
func (c *Cluster) awaitLoops() {
	if !c.Failed() && !c.allowsLoops() {
		c.asHost(func(h sequence.Host) {
			c.loopWatch += h.AwaitLoops(c.mindsLoops.Load(), promise.LongestLoopWatch-c.loopWatch)
		})
	}
}
