package simtest

import (
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/internal/testconfig"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// The run without faults of Live measures the pace. The other runs get it with their input, so replay lines and stored failures
// have it.

// hasHadFaults also counts those of the function of the test.
func (c *Cluster) hasHadFaults() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.log.Script.Story, func(f promise.Fault) bool { return f.Own >= 0 })
}

// measurePace follows a check whose promise holds. Only the effects of services count, because a test may copy others at its end.
func (c *live) measurePace(b *promise.Check) {
	if c.cfg.Situations == "" || c.situation != nil || c.hasHadFaults() {
		return
	}
	isHosted := map[string]bool{}
	for _, v := range c.hosted() {
		for _, machine := range v.Machines() {
			isHosted[machine] = true
		}
	}
	records := c.saw.AsDelivered(b.Records)
	effects := promise.EffectWait(records, xslices.Filter(b.Timed(), func(x promise.Effect) bool { return isHosted[x.Machine] }))
	commits, _ := c.saw.CommitWait(records)
	known := &c.measured
	*known = service.PaceOf(max(known.Effects, clock.Duration(effects)), max(known.Commits, clock.Duration(commits)))
}

// assumedPace returns the pace that a wait for missing effects allows in a run without faults, if the services may still hold the
// records. It ends before the limit of the run.
func (c *Cluster) assumedPace(of promise.Records, effects []promise.Effect) (p promise.Pace) {
	if c.live == nil || c.situation != nil || c.ownLimit() > 0 || c.hasHadFaults() || c.Now() > 3*promise.LongestPace {
		return p
	}
	holds := len(effects) == 0
	for _, r := range of {
		holds = holds || c.saw.Uncommitted(r)
	}
	if holds {
		p.Effects = promise.LongestPace
	}
	return p
}

// limit returns Config.Limit. The default is longer for a slow service; a limit that the test has set stays as it is.
func (c *Cluster) limit() time.Duration {
	if c.ownLimit() == 0 {
		return c.cfg.Limit + c.saw.Pace.Slack()
	}
	return c.cfg.Limit
}

// ownLimit returns Config.Limit if the test has set it, and otherwise 0.
func (c *Cluster) ownLimit() time.Duration {
	if c.cfg.Limit == testconfig.DefaultLimit+c.situation.length() {
		return 0
	}
	return c.cfg.Limit
}
