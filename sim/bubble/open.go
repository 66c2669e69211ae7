package bubble

import (
	"context"
	"errors"
	"testing"
	"time"

	"trial/sim/cluster"
	"trial/sim/internal/process"
)

// Open starts the cluster inside a synctest bubble and calls f. Unlike Run, it does not wait for the topics, and f ends
// the run itself with Finish. err is not nil if the config is not valid. Package sim/simtest uses it.
func Open(t *testing.T, cfg Config, f func(t *testing.T, c *Cluster, err error)) {
	t.Helper()
	if cfg.Patience == 0 {
		cfg.Patience = time.Minute
	}
	w := watch(cfg)
	defer close(w.stop)
	w.locks.inBubble(t, func(t *testing.T) {
		follow(cfg.Plan.Seed, cfg.InOrder)
		t.Helper()
		c, err := start(t.Context(), cfg, w)
		if err == nil {
			process.UseNetwork(&plainNet{c: c, app: c.first(), onReal: cfg.OnRealDial})
			defer time.Sleep(closing)
			defer c.end()
		}
		f(t, c, err)
	})
}

// closing is the time in which goroutines of closed clients can end. Some sleep once more after Close has
// returned (sarama). When the test function has returned, the bubble's clock stops.
const closing = 10 * time.Second

// StopServices ends all faults and shuts all services down gracefully. Finish does not do this, since the process can
// exit after it.
func (c *Cluster) StopServices() { c.endServices(true) }

// Finish ends the fault phase and runs the checkers. After that no broker responds.
func (c *Cluster) Finish() Result { return c.finish() }

// Err returns the reason why the run ended early, or nil.
func (c *Cluster) Err() error {
	if c.ctx.Err() == nil {
		return nil
	}
	return context.Cause(c.ctx)
}

var errEnded = errors.New("the cluster has ended")

// Do runs f in the goroutine of the driver, between two events. f must not wait.
func (c *Cluster) Do(f func(s *cluster.Stage)) error {
	if !c.do(func() {
		c.d.entered.Store(true)
		defer c.d.entered.Store(false)
		f(c.d.live.Stage())
	}) {
		return errEnded
	}
	return nil
}

// Enter gives the calling goroutine exclusive access to the simulation until it calls leave. In between, it must not
// block or wake other goroutines. Calls can be nested.
func (c *Cluster) Enter() (leave func(), err error) {
	if c.d.entered.Load() { // no other goroutine runs now, so the caller itself has entered
		return func() {}, nil
	}
	process.Uninterrupted(true)
	granted := make(chan struct{})
	k := &call{done: make(chan struct{})}
	k.f = func() {
		c.d.entered.Store(true)
		close(granted)
		c.d.wait() // this also returns if the caller is killed
		c.d.entered.Store(false)
	}
	if c.box.send(k) {
		select {
		case <-granted:
			return func() { c.d.entered.Store(false); process.Uninterrupted(false) }, nil
		case <-k.done: // the driver has ended
		}
	}
	process.Uninterrupted(false)
	return nil, errEnded
}
