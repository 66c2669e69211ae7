package simtest

import (
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/simtest/internal/testconfig"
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
	machines := machinesOf(c.hosted())
	records := c.saw.AsDelivered(b.Records)
	effects := promise.EffectWait(records, xslices.Filter(b.Timed(), func(x promise.Effect) bool { return slices.Contains(machines, x.Machine) }))
	commits, _ := c.saw.CommitWait(records)
	known := &c.measured
	*known = service.PaceOf(max(known.Effects, clock.Duration(effects)), max(known.Commits, clock.Duration(commits)))
}

// adjust lets a wait for missing effects in a run without faults allow for the longest pace, if the services may still hold the
// records. It ends before the limit of the run.
func (c *live) adjust(w *sequence.Wait, p promise.Kind, of promise.Records, effects []promise.Effect, complete bool) {
	lacksEffects := !complete && c.saw.Tap.Connected() && (p != promise.AtMostOnce || len(effects) == 0)
	if !lacksEffects || c.situation != nil || c.ownLimit() > 0 || c.hasHadFaults() || c.Now() > 3*promise.LongestPace {
		return
	}
	if len(effects) == 0 || slices.ContainsFunc(of, c.saw.Uncommitted) {
		w.Assumed.Effects = promise.LongestPace
	}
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
