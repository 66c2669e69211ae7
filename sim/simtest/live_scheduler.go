package simtest

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/bubble"
	"trial/sim/cluster/run"
	"trial/sim/internal/process"
	"trial/sim/service"
	"trial/sim/service/rounds"
)

// live is the mode of Live. Any goroutine may use the simulation, and virtual time passes while all of them wait.
type live struct {
	*Cluster
	b        *bubble.Cluster
	halted   chan struct{} // closed when a failure ends the run
	haltOnce sync.Once
	ctx      context.Context
	cancel   func()
	finished atomic.Bool // the run has ended, so only the goroutine that reports it uses the simulation
	checking atomic.Bool // see checkSoon

	sudden        situation // has only the sudden kills
	given         givenFaults
	watchesOutage atomic.Bool
	outages       []rounds.Ended // under the faults that have stayed

	measured service.Pace // see measurePace
	overtime *overtime    // nil unless the run examines a stop
	ends     []processEnd // the owner of the simulation uses them
	hasFiles func() bool
	disks    sync.Map     // from the name of a machine to its *process.Disk
	mains    sync.Map     // see mainGoroutine
	counts   atomic.Int64 // calls of Count
}

func (c *live) now() clock.Instant       { return clock.Instant(c.b.Now()) }
func (c *live) ended() error             { return c.b.Err() }
func (c *live) untapped() []*Producer    { return c.producers }
func (c *live) startedWorker()           {}
func (c *live) needsCommits(string) bool { return false } // real clients may keep their offsets elsewhere
func (c *live) halt()                    { c.haltOnce.Do(func() { close(c.halted) }) }

func (c *live) enter() (leave func(), err error) {
	if c.finished.Load() {
		return func() {}, nil
	}
	return c.b.Enter()
}

func (c *live) outside(f func()) error { return c.b.Do(func(*run.Stage) { f() }) }

func (c *live) checkSoon(fails func() bool) {
	if c.ctx.Err() == nil && c.checking.CompareAndSwap(false, true) {
		go func() { // the simulation must not wait
			if fails() {
				c.stop()
			}
			c.checking.Store(false)
		}()
	}
}

func (c *live) runFor(d time.Duration) error {
	_ = c.sleep(c.b.Context(), d)
	return c.b.Err()
}

// until checks the condition at intervals that become longer.
func (c *live) until(what string, limit time.Duration, cond func() bool) error {
	const longestPause = 50 * time.Millisecond
	end := c.b.Now() + limit
	for pause := time.Millisecond; !cond(); pause = min(pause*5/4, longestPause) {
		now := c.b.Now()
		if now >= end {
			return &run.LimitError{What: what, Limit: clock.Duration(limit), At: clock.Instant(now)}
		}
		if err := c.runFor(min(pause, end-now)); err != nil {
			return err
		}
	}
	return nil
}

func (c *live) sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *live) atCall(when faults.Moment) (machine string) {
	if c.b.CallerEnded() > 0 {
		return ""
	}
	machine = c.b.Caller()
	c.judge(c.outside(func() { run.Reached(c.stage, machine, faults.RequestFault{When: when, Kind: faults.CallRequest}) }))
	return machine
}

func (c *live) atomically(f func()) error {
	if c.b.CallerEnded() > 0 {
		return context.Canceled
	}
	process.Uninterrupted(true)
	defer process.Uninterrupted(false)
	f()
	return nil
}
