package simtest

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/simtest/internal/aiming"
	"trial/sim/simtest/internal/virtualtime"
	"trial/sim/verdict"
)

// stepper is the mode of Run. The test function steps the simulation whenever it waits, and the services run between two events.
type stepper struct {
	*Cluster
	clock     *virtualtime.Clock // nil if package time stays real
	realClock atomic.Pointer[verdict.Shortfall]
	threads   []*thread
	replicas  map[string]*replica
	steps     *aiming.Steps // nil unless the run records them
	halted    bool          // no thread continues
	stepping  bool          // the simulation runs
}

func newStepper(c *Cluster) *stepper {
	s := &stepper{Cluster: c, replicas: map[string]*replica{}}
	c.mode = s
	return s
}

// errHalted interrupts blocking calls in the test function once a service has failed the test.
var errHalted = errors.New("a service has ended the run")

func (c *stepper) now() clock.Instant { return c.stage.Now() }

func (c *stepper) ended() error {
	if c.halted {
		return errHalted
	}
	return c.stage.Err()
}

func (c *stepper) halt() {
	if c.thread != nil && c.thread.scope.Load().isMain() {
		c.halted = true
	}
}

func (c *stepper) enter() (leave func(), err error) {
	c.checkGoroutine()
	if c.thread != nil {
		c.thread.endIfDead()
	}
	return func() {}, nil
}

func (c *stepper) outside(f func()) error {
	if c.thread != nil {
		c.thread.outside(f)
	} else {
		f()
	}
	return nil
}

func (c *stepper) checkSoon(fails func() bool) { c.halted = c.halted || fails() }

func (c *stepper) runFor(d time.Duration) error {
	if c.thread != nil {
		c.thread.sleep(d)
		return nil
	}
	return c.step(func() (err error) {
		const piece = 5 * time.Second // a service or a loop may end the run
		for ; d > piece && err == nil && !c.halted; d -= piece {
			err = c.stage.RunFor(clock.Duration(piece))
		}
		return cmp.Or(err, c.stage.RunFor(clock.Duration(min(d, piece))))
	})
}

func (c *stepper) until(what string, limit time.Duration, cond func() bool) error {
	if c.thread != nil {
		return c.thread.until(what, limit, recheck, cond)
	}
	return c.step(func() error {
		return c.stage.Await(what, clock.Duration(limit), func() bool {
			c.stepping = false // between two events the condition may poll
			c.clock.FireTimers()
			met := c.halted || cond()
			c.stepping = true
			return met
		})
	})
}

// step runs the simulation for the test function.
func (c *stepper) step(advance func() error) error {
	if c.stepping {
		c.fatal(c.where(), "a client callback or a service's condition must not block, because it runs inside a simulation event")
	}
	c.stepping = true
	err := advance()
	c.stepping = false
	c.clock.FireTimers()
	return cmp.Or(c.ended(), err)
}

func (c *stepper) sleep(ctx context.Context, d time.Duration) error {
	if deadline, ok := ctx.Deadline(); ok && c.clock != nil {
		first := min(d, max(time.Until(deadline), 0))
		if c.RunFor(first); first == d || ctx.Err() != nil {
			return ctx.Err()
		}
		d -= first // that deadline was set in real time
	}
	c.RunFor(d)
	return ctx.Err()
}

func (c *stepper) atCall(when faults.Moment) (machine string) {
	t := c.thread
	if t == nil {
		return ""
	}
	t.atEffect(when)
	return t.replica.name
}

func (c *stepper) addEffect(e *Effects, id string) {
	e.add(id, c.atCall(faults.Before))
	c.atCall(faults.After)
}

func (c *stepper) atomically(f func()) error {
	f()
	return nil
}

// adjust makes no LastWait without services, because only the test function itself could then add an effect.
func (c *stepper) adjust(w *sequence.Wait, p promise.Kind, _ promise.Records, _ []promise.Effect, _ bool) {
	w.Hasty, w.Patient = p == promise.AtMostOnce, w.Patient && len(c.hosted()) > 0
}

// Only real clients need these steps.
func (*stepper) untapped() []*Producer                                { return nil }
func (*stepper) faultBegan(faults.Fault, []string)                    {}
func (*stepper) awaitStops()                                          {}
func (*stepper) awaitGivenOutage()                                    {}
func (*stepper) forgetGiven()                                         {}
func (*stepper) recovered()                                           {}
func (*stepper) exposed(wait func() error) error                      { return wait() }
func (*stepper) held(sequence.Comparison)                             {}
func (*stepper) stalledGoroutines(*promise.Failure) report.Lines      { return nil }
func (*stepper) checkResumed(*Effects, promise.Kind, promise.Records) {}
