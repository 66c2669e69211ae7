package simtest

import (
	"time"

	"trial/sim/cluster/run"
	"trial/sim/service/rounds"
)

// givenFaults tracks the written and the random faults up to the next Calm, in a run of Live without a situation. Those
// that stay are judged as in a situation.
type givenFaults struct {
	rounds.Injector
	watch    *outageWatch // nil before the first long fault
	services int          // that the watch has seen
}

func (c *live) forgetGiven() { c.given = givenFaults{} }

// followGiven is called for each fault.
func (c *live) followGiven(s run.Struck) {
	if s.Skipped != "" || s.Ended || c.situation != nil {
		return
	}
	g := &c.given
	g.Stage, c.openEnded = c.stage, c.openEnded || s.Fault.Until.When != ""
	g.Follow(s)
	if g.watch != nil || !rounds.MayStay(s.Fault) {
		return
	}
	w := c.newOutageWatch(&g.Injector)
	g.watch = w
	go w.repeat(step, func(now time.Duration) (ends bool) {
		if g.watch == w {
			g.look(now)
		}
		return g.watch != w
	})
}

// look keeps the state of a fault under which the services must work. It reports whether one lasts.
func (g *givenFaults) look(now time.Duration) bool {
	w := g.watch
	if n := len(w.c.hosted()); n != g.services { // a service owes nothing for the time before its start
		g.services, w.c.outages = n, nil
		w.BeginAgain()
	}
	lasts := g.services > 0 && !w.c.openEnded && w.Lasts(now)
	if lasts {
		w.keep(now)
	}
	return lasts
}

// awaitGivenOutage lets a fault that stays last until the checks of effects can judge it.
func (c *live) awaitGivenOutage() {
	g := &c.given
	if !c.watchesOutage.Load() || c.situation != nil {
		return
	}
	ends := func() bool {
		defer c.own()()
		now, w := c.Now(), g.watch
		lasts := w != nil && g.look(now)
		return !lasts || !w.MayJudge(now) || w.decide(now, true)
	}
	for ended := ends(); !ended; ended = ends() {
		c.judge(c.runFor(outageStep))
	}
	c.yieldToOvertime()
}
