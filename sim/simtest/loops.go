package simtest

import (
	"slices"
	"sync/atomic"
	"time"

	"trial/internal/service/promise"
	"trial/internal/xslices"
)

// watchLoops applies the rule against endless redelivery, whatever the test function waits for.
func (c *Cluster) watchLoops() {
	var isChecking atomic.Bool
	c.saw.WatchLoops(func() {
		switch {
		case c.cfg.AllowCrashLoops && !c.mindsLoops.Load():
		case c.live == nil:
			c.halted = c.halted || c.checkLoops()
		case c.live.ctx.Err() == nil && isChecking.CompareAndSwap(false, true):
			go func() { // the driver must not wait
				if c.checkLoops() {
					c.stop()
				}
				isChecking.Store(false)
			}()
		}
	})
}

// checkLoops reports whether a loop has failed the run.
func (c *Cluster) checkLoops() bool {
	loops, crashes := c.loops(), crashesOf(c.hosted())
	defer c.own()()
	f := loops.Check()
	if f != nil {
		c.broke(f.Key(), f.Promise, f, crashes)
		c.tellVaried(f)
		c.violate(f.Key(), "", f, c.codeOf(f, crashes))
	}
	return f != nil
}

// loops returns the rule for the run so far. The caller must not own the simulation yet.
func (c *Cluster) loops() promise.Loops {
	services := c.hosted()
	l := promise.Loops{Witness: c.saw, Now: c.Now(), Exits: exitsOf(services), Name: goName, Surroundings: promise.Check{Machines: machinesOf(services)}}
	if l.Allowed = c.allowed; !c.hasDefaultLimit() {
		l.Allowed = max(l.Allowed, c.cfg.Limit)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	l.Recovered = c.faultLog.Recovered()
	if c.changed > c.calmed { // the test may have denied a permission, or deleted a topic
		l.Recovered = l.Now
	}
	logs := c.effects
	l.Effects = func() []promise.Effect { return slices.Concat(xslices.Map(logs, (*Effects).all)...) }
	l.NewResult = func(machine string) (last time.Duration) {
		for _, e := range logs {
			last = max(last, promise.NewEffect(e.all(), machine))
		}
		return last
	}
	return l
}

// awaitLoops waits until a loop that may have begun has either ended or failed the run. thorough is as for promise.Loops.Unresolved.
func (c *Cluster) awaitLoops(thorough bool) {
	isUnresolved := func() bool {
		if c.Failed() || c.cfg.AllowCrashLoops && !thorough {
			return false
		}
		loops := c.loops()
		defer c.own()()
		return loops.Unresolved(thorough)
	}
	for c.loopWatch < promise.LongestLoopWatch && isUnresolved() {
		c.judge(c.runFor(time.Second))
		c.loopWatch += time.Second
	}
}
