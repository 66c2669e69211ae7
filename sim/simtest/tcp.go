package simtest

import (
	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/rounds"
)

// chooseTimeouts sets the TCP timeouts of a run, and returns the round of its attempt without service.ShortTCPTimeouts.
func (c *Cluster) chooseTimeouts(a attempt) service.Round {
	round, short := a.round.SplitTCP()
	switch {
	case short || c.cfg.scenarios != nil || c.cfg.setsTCPTimeout(a):
		rounds.UseLinuxTimeouts(c.stage, false)
	case c.cfg.hasRandomConfigs(): // the seed's timeout is one of them, but never applies to real clients
		c.onLinux = c.cfg.services
	default:
		rounds.UseLinuxTimeouts(c.stage, true)
		c.onLinux = true
	}
	return round
}

// setsTCPTimeout reports whether Config.Plan has changed the timeout of the seed.
func (c Config) setsTCPTimeout(a attempt) bool {
	if c.Plan == nil {
		return false
	}
	c.Plan = nil
	drawn, _ := c.plan(a.plan.Seed) // it has its timing profile even if only Config.Plan makes it valid
	return drawn.Net.TCPTimeout != a.plan.Net.TCPTimeout
}

// noteTimeouts is called for each fault that has begun.
func (c *Cluster) noteTimeouts(f faults.Fault) {
	if c.onLinux && service.MayTimeOut(f) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen.DependsOnTCP = true
	}
}
