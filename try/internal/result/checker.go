package result

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/spec"
	"trial/try/internal/stores"
	"trial/try/internal/world"
)

// Checker checks the promises about the whole result of a run.
type Checker struct {
	*world.World
	traffic    *load.Traffic
	effects    *effect.Tracker
	refs       *References
	play       Player
	Comparison Comparison

	stores map[string][]stores.Store // by machine
	// tables and unread are those of the last readTables. unread has the errors by service.
	tables map[string][]tableRow
	unread map[string]error
}

// Player runs an errand with Checker.Play in a world of its own. The reference is nil unless that run has passed.
type Player func(Errand) (*Reference, *world.Outcome)

// NewChecker returns the checker of a run. All runs of a trial share refs.
func NewChecker(t *load.Traffic, effects *effect.Tracker, refs *References, play Player) *Checker {
	return &Checker{World: t.World, traffic: t, effects: effects, refs: refs, play: play, stores: map[string][]stores.Store{}}
}

// MarkWarm notes what the run has in common with its references.
func (c *Checker) MarkWarm() {
	c.traffic.MarkWarm()
	if c.Spec.Promised(spec.ResultKinds...) && !c.Over() {
		c.findStores()
		c.Progress = c.Now() // the programs have started, so further crashes are no failed starts
	}
}

// Check checks these promises at the end of a run.
func (c *Checker) Check() {
	if slices.ContainsFunc(c.Spec.Promises, (*spec.Promise).HasOneEnd) && !c.Over() { // a second end may come late
		c.effects.Settle(true)
		c.effects.Judge()
	}
	c.CheckSoFar()
}

// CheckSoFar checks them for the load so far.
func (c *Checker) CheckSoFar() {
	c.CheckStatements()
	if p := c.Spec.SameResult(); p != nil && !c.Over() {
		c.checkSameResult(p)
	}
}

// awaitResult calls holds with growing pauses, until it returns true or nothing can change any more.
func (c *Checker) awaitResult(holds func() bool) {
	begun := c.Now()
	for pause := 4 * time.Second; !c.Over(); pause = min(2*pause, 2*time.Minute) {
		held := holds()
		wait := rounds.Wait{Witness: c.Witness, Active: max(c.effects.LastOutput(), c.effects.CallsHangUntil), Progress: begun, Grown: len(c.traffic.Grown) > 0, Hasty: c.Waiting.Hasty(),
			Limit: c.Waiting.Limit}
		if c.Waiting.Hasty() {
			wait.Limit = 2 * world.SettleLimit
		}
		_, end := wait.End(c.Now(), false)
		if held || c.Now() >= end {
			return
		}
		c.Waits = "waits until the result is complete"
		c.effects.Watch(min(pause, end-c.Now()))
	}
}

// resultCheck returns a check that is ready for ExplainResult.
func (c *Checker) resultCheck(kind promise.Kind) *promise.Check {
	b := &promise.Check{Name: "the result", Kind: kind, Title: spec.Name(kind), Records: c.traffic.Inputs(), Sent: c.traffic.EverySent, Untimed: true}
	c.Inform(b)
	return b
}
