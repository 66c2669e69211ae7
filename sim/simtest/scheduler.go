package simtest

import (
	"context"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
)

// scheduler lets the user's code and the simulation take turns. [stepper] implements it for Run, and [live] for Live.
type scheduler interface {
	now() clock.Instant
	// ended returns why the run has ended early, or nil. halt ends it because of a failure.
	ended() error
	halt()

	// enter gives the simulation to the calling goroutine, which must not wait until it leaves.
	enter() (leave func(), err error)
	// outside calls f with the simulation, on a goroutine that no fault can kill or pause.
	outside(f func()) error
	// checkSoon is for an event of the simulation. It calls a check, and ends the run if that fails.
	checkSoon(fails func() bool)

	// These let virtual time pass. until returns a run.LimitError after the limit, and sleep the error of ctx if that ends.
	runFor(d time.Duration) error
	until(what string, limit time.Duration, cond func() bool) error
	sleep(ctx context.Context, d time.Duration) error

	// atCall is an injection point of the calling service. It returns its machine, or "" for the test function.
	atCall(when faults.Moment) (machine string)
	addEffect(e *Effects, id string)
	// atomically calls f so that no kill divides it. It returns an error instead if the calling process has ended.
	atomically(f func()) error
}

// mode is what [stepper] and [live] do differently around the faults and the checks of a test.
type mode interface {
	scheduler
	startedWorker()                            // a simulated group member or transactional producer
	untapped() []*Producer                     // those whose frames the tap does not read
	faultBegan(f faults.Fault, nodes []string) // of any origin

	// The steps of Calm, in their order.
	awaitStops()
	awaitGivenOutage()
	forgetGiven()
	recovered()

	// The steps of a check of effects, in their order.
	exposed(wait func() error) error
	adjust(w *sequence.Wait, p promise.Kind, of promise.Records, effects []promise.Effect, complete bool)
	held(b sequence.Comparison)
	stalledGoroutines(f *promise.Failure) report.Lines
	checkResumed(e *Effects, p promise.Kind, of promise.Records)
	needsCommits(group string) bool // see promise.CommitWait
}

// own is enter for code of the test, which ends if the run has. Every exported method that uses the simulation begins with it.
func (c *Cluster) own() (leave func()) {
	leave, err := c.enter()
	c.judge(err)
	return leave
}
