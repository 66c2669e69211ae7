package simtest

import (
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/service"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
	"trial/sim/internal/testconfig"
)

// clientFaults are the faults of "service K" in a plan of Run. Their times count from the start of the first service, and they
// wait for their moments until Calm, or the end of Config.FaultsFor. So they hit the work of a service, however short or late that is.
type clientFaults struct {
	list    faults.Schedule
	begun   bool
	calmed  bool             // Calm has been called
	stopped bool             // it has ended the faults
	waits   []clock.Duration // that scheduleClientFaults has added
	origin  clock.Instant    // the start of the first service

	// Also for Live.
	scheduled clock.Instant // the start of the latest fault phase that has them
	until     clock.Instant // when those that have occurred end
}

// untilCalm is longer than any run.
const untilCalm = 1000 * clock.Hour

// startedWorker is called after the start of a group member or of a transactional producer.
func (c *Cluster) startedWorker() {
	if c.live == nil && c.cfg.Faults.HitsWorkers() {
		c.beginClientFaults()
	}
}

func (c *Cluster) beginClientFaults() {
	x := &c.clientFaults
	if x.begun {
		return
	}
	x.begun, x.origin, x.scheduled, x.until = true, c.now(), c.now(), c.now()
	c.scheduleClientFaults(x.list)
}

func (c *Cluster) scheduleClientFaults(list faults.Schedule) {
	for _, f := range list {
		at, wait := c.clientFaults.origin.Add(clock.Duration(f.At)), untilCalm
		if _, isDrawn := testconfig.NumberOf(f.Left[0]); isDrawn && c.cfg.FixedPhase {
			wait = c.cfg.FaultPhase() - clock.Duration(at)
		}
		if wait <= 0 {
			continue
		} else if f.Request.When != "" && f.Request.Within == 0 {
			f.Request.Within = wait
			c.clientFaults.waits = xslices.AppendNew(c.clientFaults.waits, wait)
		}
		c.stage.At(at, func() { run.StrikeClient(c.stage, f) })
	}
}

// occurred notes a fault of the run, and returns it as the plan has it.
func (x *clientFaults) occurred(f faults.Fault) faults.Fault {
	if service.HitsService(f) {
		x.until = max(x.until, f.At.Add(f.For))
	}
	if slices.Contains(x.waits, f.Request.Within) {
		f.Request.Within = 0
	}
	return f
}

// How long services must do nothing until they count as resting: with stable groups, and while a member is missing.
const (
	stableRest   = 10 * time.Second
	unstableRest = time.Minute
)

// awaitClientFaults lets the services work through their backlog under their random faults. A session outlasts most loads, so
// without this wait no member would be removed, and no fault would hit the work after a rebalance.
func (c *Cluster) awaitClientFaults() {
	x := &c.clientFaults
	leave := c.own()
	waits := x.begun && !x.calmed && (len(x.list) > 0 || c.attempt.RecordsSteps && len(c.attempt.Plan.Faults) == 0)
	x.calmed = true
	leave()
	for from := c.Now(); waits; c.judge(c.runFor(time.Second)) {
		now, faultsEnd := c.Now(), time.Duration(x.until)
		moved, _ := c.saw.Quiet(now, true)
		rested := now - max(moved, c.lastEffect(), faultsEnd)
		neverRests := now >= max(from, faultsEnd)+2*unstableRest
		if rested >= unstableRest || rested >= stableRest && c.saw.Settled(now) || neverRests {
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
