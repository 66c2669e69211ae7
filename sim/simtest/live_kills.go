package simtest

import (
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/simtest/internal/testrun"
)

// beginRound schedules the round of an attempt. Its sudden kills have an injector of their own, because a run with random faults must
// stay the same up to them.
func (c *live) beginRound(a testrun.Attempt) {
	if round := a.Round.Announced(); len(round) > 0 {
		c.beginSituation(round)
	}
	c.sudden.c, c.sudden.Stage, c.sudden.Host, c.saw.Aim = c.Cluster, c.stage, &c.sudden, a.Window
	if kills := xslices.Filter(a.Round, service.IsSudden); len(kills) > 0 {
		c.sudden.replicas.Tap = c.saw.Tap
		c.stage.OnFault(c.sudden.StruckSuddenly)
		c.sudden.Schedule(0, kills)
	}
}

func (c *live) recovered() { c.sudden.Shield(true) }

// exposed calls a wait for effects. After Calm a sudden kill may come only during such a wait, which also outlasts the recovery.
func (c *live) exposed(wait func() error) error {
	shield := func(on bool) bool {
		defer c.own()()
		return c.sudden.Shield(on)
	}
	begun, was := c.Now(), shield(false)
	err := wait()
	if err != nil {
		return err
	}
	shield(was)
	var end time.Duration
	c.pollUntil(func() bool {
		_, end = c.sudden.Sudden()
		return !c.sudden.AwaitsSudden() && c.Now() >= end
	})
	if end <= begun {
		return nil
	}
	c.calmed = max(c.calmed, end)
	return wait()
}

// held follows a check that has passed. The caller owns the simulation.
func (c *live) held(b sequence.Comparison) {
	c.noteWindows(b)
	c.measurePace(b.Check)
	c.reviewOutage(b.Check)
}

func (c *live) noteWindows(b sequence.Comparison) {
	e := promise.Exposure{MayHold: c.cfg.Faults.Kind() != service.Crashes, At: func(machine string, at time.Duration) (time.Duration, bool) {
		since, ok := c.sudden.Exposed(at)
		return since, ok && slices.Contains(b.Machines, machine)
	}}
	e.Ends = xslices.Map(c.ends, func(end processEnd) promise.ProcessEnd { return end.ProcessEnd })
	e.Survived = func(s promise.Survivor) { c.noteSurvivor(b.Name, s) }
	redelivered := false
	e.Redelivered = func() { redelivered = true }
	found := b.CrashWindows(e)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Redelivered = c.seen.Redelivered || redelivered
	c.seen.Windows.Join(found)
	at, _ := c.sudden.Sudden()
	c.seen.Windows.KilledAt = clock.Duration(at)
}
