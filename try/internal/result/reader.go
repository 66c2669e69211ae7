package result

import (
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/ruling"
	"trial/try/internal/stores"
	"trial/try/internal/world"
)

// Reader reads the whole result of a run and of its references, and hands them to the checkers.
type Reader struct {
	w          *world.World
	traffic    *load.Traffic
	effects    *effect.Tracker
	refs       *References
	play       Player
	Comparison Comparison
	nextLoad   time.Duration // see ExpectLoad
	pairs      []*Reference  // of this run

	stores map[string][]stores.Store // by machine
	// tables and unread are those of the last readTables. unread has the errors by service.
	tables map[string]promise.Records
	unread map[string]error
}

// Player runs an errand with Reader.Play in a world of its own. The reference is nil unless that run has passed.
type Player func(Errand) (*Reference, *world.Outcome)

// NewReader returns the reader of a run. All runs of a trial share refs.
func NewReader(w *world.World, t *load.Traffic, effects *effect.Tracker, refs *References, play Player) *Reader {
	return &Reader{w: w, traffic: t, effects: effects, refs: refs, play: play, stores: map[string][]stores.Store{}}
}

// MarkWarm notes what the run has in common with its references.
func (c *Reader) MarkWarm() {
	c.traffic.MarkWarm()
	if c.w.Spec.Promised(spec.ResultKinds...) && !c.w.Over() {
		c.findStores()
		c.effects.MarkWorking()
	}
}

// awaitResult calls holds with growing pauses, until it returns true or nothing can change any more.
func (c *Reader) awaitResult(holds func() bool) {
	begun := c.w.Now()
	c.w.Witness.Waited = 0
	for pause := 4 * time.Second; !c.w.Over(); pause = min(2*pause, 2*time.Minute) {
		held := holds()
		wait := c.w.Wait(max(c.effects.LastOutput(), c.effects.CallsHangUntil), begun)
		if c.w.Waiting.Hasty() {
			wait.Limit = 2*world.SettleLimit + c.w.Witness.Pace.Slack()
		}
		if held {
			return
		}
		isUnconfirmed := c.effects.Outage.Deadline() == 0 && c.w.Extend(&wait, c.effects.Deadline(false), true) // an outage has its own limit
		_, end := wait.End(c.w.Now(), false)
		end = max(end, c.effects.Outage.Deadline())
		if c.w.Now() >= end {
			wait.GiveUp(c.w.Now())
			c.w.Accept(ruling.Ruling{Unconfirmed: isUnconfirmed})
			return
		}
		c.w.TellWait("waits until the result is complete")
		c.effects.Watch(min(pause, end-c.w.Now()))
	}
}
