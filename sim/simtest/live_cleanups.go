package simtest

import (
	"fmt"
	"slices"
	"time"

	"trial/sim/internal/process"
	"trial/sim/simtest/internal/testrun"
)

// cleanUp runs the cleanups of a run, the latest first. The services have stopped by then, and the brokers still respond.
func (c *live) cleanUp(cleanups []func()) {
	if len(cleanups) == 0 {
		return
	}
	if process.CanKill { // Go's own runtime cannot end a service that ignores its context
		c.b.StopServices()
	}
	c.cancel()
	for _, f := range slices.Backward(cleanups) {
		done := make(chan struct{})
		go func() { // FailNow ends only this goroutine
			defer close(done)
			f()
		}()
		select {
		case <-done:
		case <-time.After(c.cfg.Limit):
			c.failed(testrun.Failure{Key: "cleanup", At: c.now(), Text: fmt.Sprintf("a test cleanup did not return within %v of virtual time", c.cfg.Limit)})
		}
	}
}
