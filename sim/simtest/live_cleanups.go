package simtest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"trial/internal/process"
	"trial/sim/simtest/internal/property"
)

// cleanupsOf returns the functions that Cleanup of a testing.T or a rapid.T has registered. Neither package can run only some of them,
// but those of a run must run in its bubble. With an unknown version the list is empty, and they run at the end of the test.
func cleanupsOf(t any) *[]func() {
	return cmp.Or(property.Field[[]func()](t, "cleanups"), new([]func()))
}

// laterCleanups returns a function that takes the cleanups which are registered from now on.
func laterCleanups(t any) (take func() []func()) {
	list := cleanupsOf(t)
	before := len(*list)
	return func() []func() {
		later := slices.Clone((*list)[before:])
		*list = (*list)[:before]
		return later
	}
}

// afterCleanups calls f when all other cleanups of a test have run.
func afterCleanups(t *testing.T, f func()) {
	list := cleanupsOf(t)
	*list = slices.Insert(*list, 0, f)
}

// cleanUp runs the cleanups of a run, the latest first. The services have stopped by then, and the brokers still respond.
func (c *Cluster) cleanUp(cleanups []func()) {
	if len(cleanups) == 0 {
		return
	}
	if process.CanKill { // Go's own runtime cannot end a service that ignores its context
		c.live.b.StopServices()
	}
	c.live.cancel()
	for _, f := range slices.Backward(cleanups) {
		done := make(chan struct{})
		go func() { // FailNow ends only this goroutine
			defer close(done)
			f()
		}()
		select {
		case <-done:
		case <-time.After(c.cfg.Limit):
			c.failed(failure{"cleanup", c.now(), fmt.Sprintf("a test cleanup did not return within %v of virtual time", c.cfg.Limit)})
		}
	}
}

// stackHead begins the stack of a goroutine.
var stackHead = regexp.MustCompile(`[Gg]oroutine \d+ `)

// failedInCleanup adds the failure of a cleanup or a deferred call from before the run. A checker of leaks lists the goroutines
// that the run has left standing, which is no failure.
func (o *outcome) failedInCleanup(output string) {
	if !stackHead.MatchString(output) {
		o.fails, o.output = []failure{{failedT, unknown, "the test failed"}}, append(o.output, outputOf(output, "")...)
	}
}
