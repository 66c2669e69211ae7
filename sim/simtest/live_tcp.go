package simtest

import (
	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/rounds"
)

// tcpTimeouts are those of the real clients in a run of Live. Random faults last seconds, and so do most written ones. They keep the
// short timeouts of the seed, on which released tests and their stored draws rely.
type tcpTimeouts int

const (
	ofPlan         tcpTimeouts = iota // for the whole run
	untilLongFault                    // those of the plan, and then those of Linux
	timeoutsOfLinux
)

// chooseTimeouts returns the round of an attempt without service.ShortTCPTimeouts.
func (c *Cluster) chooseTimeouts(a attempt) service.Round {
	round, short := a.round.SplitTCP()
	switch {
	case short || c.cfg.setsTCPTimeout(a):
		c.tcp = ofPlan
	case len(round.Announced()) > 0:
		c.useLinuxTimeouts()
	default:
		c.tcp = untilLongFault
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

func (c *Cluster) useLinuxTimeouts() {
	c.tcp = timeoutsOfLinux
	rounds.UseLinuxTimeouts(c.stage, true)
}

// adaptTimeouts is called for each fault that has begun.
func (c *Cluster) adaptTimeouts(f faults.Fault) {
	if !service.MayTimeOut(f) {
		return
	}
	if c.tcp == untilLongFault && rounds.MayStay(f) && f.Until.Kind != faults.GaveUp {
		c.useLinuxTimeouts()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.DependsOnTCP = c.tcp == timeoutsOfLinux
}
