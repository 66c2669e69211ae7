package simtest

import (
	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/rounds"
	"trial/sim/simtest/internal/testrun"
)

// chooseTimeouts sets the TCP timeouts of a run, and returns the round of its attempt without service.ShortTCPTimeouts.
func (c *Cluster) chooseTimeouts(a testrun.Attempt) service.Round {
	round, short := a.Round.SplitTCP()
	switch {
	case short || c.cfg.Scenarios != nil || c.cfg.SetsTCPTimeout(a.Plan):
		rounds.UseLinuxTimeouts(c.stage, false)
	case c.cfg.HasRandomConfigs(): // the seed's timeout is one of them, but never applies to real clients
		c.onLinux = c.cfg.Live
	default:
		rounds.UseLinuxTimeouts(c.stage, true)
		c.onLinux = true
	}
	return round
}

// noteTimeouts is called for each fault that has begun.
func (c *Cluster) noteTimeouts(f faults.Fault) {
	if c.onLinux && service.MayTimeOut(f) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen.DependsOnTCP = true
	}
}
