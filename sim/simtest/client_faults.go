package simtest

import (
	"time"

	"trial/sim/simtest/internal/faultphase"
)

func (c *stepper) startedWorker() {
	if c.cfg.Faults.HitsWorkers() {
		c.clientFaults.Begin()
	}
}

// Services count as resting after stableRest without work if their groups are stable, and otherwise after faultphase.UnstableRest.
const stableRest = 10 * time.Second

// awaitClientFaults lets the services work through their backlog under their random faults. A session outlasts most loads, so
// without this wait no member would be removed, and no fault would hit the work after a rebalance.
func (c *Cluster) awaitClientFaults() {
	x := &c.clientFaults
	leave := c.own()
	waits := x.Begun && !x.Calmed && (len(x.List) > 0 || c.attempt.RecordsSteps && len(c.attempt.Plan.Faults) == 0)
	x.Calmed = true
	leave()
	for from := c.Now(); waits; c.judge(c.runFor(time.Second)) {
		now, faultsEnd := c.Now(), time.Duration(x.Until)
		moved, _ := c.saw.Quiet(now, true)
		rested := now - max(moved, c.lastEffect(), faultsEnd)
		neverRests := now >= max(from, faultsEnd)+2*faultphase.UnstableRest
		if rested >= faultphase.UnstableRest || rested >= stableRest && c.saw.Settled(now) || neverRests {
			return
		}
	}
}

func (c *Cluster) lastEffect() (at time.Duration) {
	for _, e := range c.effects {
		if all := e.all(); len(all) > 0 {
			at = max(at, all[len(all)-1].At)
		}
	}
	return at
}
