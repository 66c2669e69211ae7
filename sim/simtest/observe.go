package simtest

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
)

// observe returns the run so far, for the check sequence. The caller owns the simulation.
func (c *Cluster) observe() sequence.Run {
	machines := machinesOf(c.hosted())
	r := sequence.Run{Witness: c.saw, Now: c.Now(), Working: c.saw.FirstRecord(), Tested: machines, CommitLine: c.commitLine,
		NoDeadline: c.noDeadline, Allowed: max(c.allowed, c.ownLimit()), Name: func(k promise.Kind) string { return string(k) },
		Surroundings: promise.Check{Machines: machines, Sent: c.everySent, Transactions: c.db.Committed(), RolledBack: c.db.RolledBack()}}
	r.Exits, r.Surroundings.Crashes = c.exits()
	c.mu.Lock()
	defer c.mu.Unlock()
	r.Faults, r.Log, r.Changed = c.log.Script.Story, slices.Clone(c.faultLog), c.changed > c.calmed
	logs := c.effects
	r.Effects = func() []promise.Effect { return slices.Concat(xslices.Map(logs, (*Effects).all)...) }
	r.Surroundings.AllEffects = r.Effects
	r.NewResult = func(machine string) (last time.Duration) {
		for _, e := range logs {
			last = max(last, promise.NewEffect(e.all(), machine))
		}
		return last
	}
	return r
}

// asHost calls a step of the check sequence that may wait. That step owns the simulation, except while it sleeps.
func (c *Cluster) asHost(step func(sequence.Host)) {
	leave := c.own()
	step(sequence.Host{Observe: c.observe, Sleep: func(d time.Duration) bool {
		leave()
		c.judge(c.runFor(d))
		leave = c.own()
		return !c.Failed()
	}})
	leave()
}

// exits returns the ends of processes that no fault has caused, and those of them that had an error.
func (c *Cluster) exits() (all, crashes []promise.Crash) {
	for _, s := range c.hosted() {
		for _, e := range s.Exits() {
			x := promise.Crash{At: e.At, Machine: e.Machine, Why: withCause(cmp.Or(e.Err, errReturned))}
			if all = append(all, x); e.Err != nil {
				crashes = append(crashes, x)
			}
		}
	}
	return all, crashes
}

var errReturned = errors.New("its function returned")
