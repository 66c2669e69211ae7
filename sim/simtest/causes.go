package simtest

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
)

// broke is called before a guarantee that was violated at a time is reported with a key. It looks for a cause outside the service's code.
func (c *Cluster) broke(at time.Duration, key, title string, f *promise.Failure) {
	claim := c.claimName(title)
	_, crashes := c.exits()
	c.mu.Lock()
	defer c.mu.Unlock()
	var replicas []known.Replica
	for _, machine := range machinesOf(c.services) {
		replicas = append(replicas, known.Replica{Name: machine, Started: lastEnd(machine, c.log.Script.Story, crashes)})
	}
	p := coverage.Recognize(f, c.saw, at, xslices.Filter(replicas, func(r known.Replica) bool { return c.stage.Up(r.Name) }))
	if p != nil {
		coverage.Explain(f, p)
	} else {
		coverage.NameBug(f, c.saw.Tap, at, replicas)
	}
	key = testrun.KeyWith(f.Weakness, key)
	c.noteMistake(key, search.MistakeOf(f, c.log.Script.Tally.Families(), p))
	if c.log.PlaceOf(key) == 0 {
		c.seen.Broken = title
		c.seen.BrokenClaim = claim
		hasEnded := slices.ContainsFunc(replicas, func(r known.Replica) bool { return r.Started > 0 })
		c.seen.StandsStill = f.Weakness == nil && (f.MissingToTheEnd() || f.Kind == promise.Stopped)
		if c.cfg.Live && hasEnded && c.seen.StandsStill {
			c.seen.Shared = sharedmem.Obstacle()
		}
	}
}

// lastEnd returns when the previous process of a machine has ended, or 0.
func lastEnd(machine string, story promise.Faults, crashes []promise.Crash) (at time.Duration) {
	for _, f := range story {
		if f.Ends(machine) {
			at = time.Duration(f.At)
		}
	}
	for _, x := range crashes {
		if x.Machine == machine {
			at = max(at, x.At)
		}
	}
	return at
}
