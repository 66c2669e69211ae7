package simtest

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/property"
	"trial/sim/simtest/internal/testrun"
)

func init() {
	property.Run = func(c property.Case) (property.Outcome, error) {
		c.Test.Helper()
		return driver.Case(testOfCase(&c))
	}
	property.Wanted = child.WantedCase
}

func testOfCase(c *property.Case) *testrun.Test {
	x := newTest(c.Test.Name(), c.Config.(Config).guided(), c.Function)
	x.Case = c
	return x
}

// beginCase precedes a run in this process. Its result takes over what the function has told rapid.
func (c *Cluster) beginCase() (end func()) {
	r := c.test
	if r.Case == nil || r.Case.Begin == nil {
		return func() {}
	}
	r.Case.Runs++
	ending := r.Case.Begin()
	return func() {
		e := ending(c.exit.panicked)
		c.mu.Lock()
		defer c.mu.Unlock()
		if e.Skipped || e.Failure != "" { // rapid ends a function with a panic
			c.log.Fails = slices.DeleteFunc(c.log.Fails, func(f testrun.Failure) bool { return f.Key == testrun.PanicKey+c.exit.at })
		}
		if c.exit.panicked = nil; e.Failure != "" {
			c.log.Fails = append(c.log.Fails, testrun.Failure{Key: "rapid " + c.exit.at, At: c.now(), Text: strings.TrimSpace(e.Failure)})
		}
		e.Skipped = e.Skipped && len(c.log.Fails) == 0
		c.seen.Drawn, c.exit.skipped = e, c.exit.skipped || e.Skipped
	}
}

// withCleanups is the function of Run, followed by the cleanups that it gives to rapid. They may check that run.
func (fn steppedFunction) withCleanups(c *Cluster) error {
	if r := c.test; r.Case != nil {
		take := gotest.LaterCleanups(r.Case.Rapid)
		defer func() {
			for _, f := range take() {
				defer f()
			}
		}()
	}
	return fn(c)
}

// Fuzz turns a [Run] or [Live] test function into a target for Go's fuzzer:
//
//	func FuzzPayments(f *testing.F) { simtest.Fuzz(f, cfg, payments) }
//
// An input's number is a seed, with the faults and aimed repeats that it has in Run, and its bytes add up to eight
// faults. Config.Situations is ignored. Failures are shrunk and saved as in Run. Without -fuzz, go test runs the
// regression cases, Config.Seeds seeds, and the inputs in testdata/fuzz. For a Live function, each of those seeds gets
// up to three more faults, such as a kill after a database call, so that ten seeds try every kind.
//
// On linux/amd64, an input is interesting only if it covers new code in your module, or hits a step of a service with a
// new kind of fault. A Live function runs in a child process, so the fuzzer gets no coverage feedback from it. The fuzzer
// also allows only eight seconds per run, and warns about slower ones. Prefer Live with Config.RandomSeeds and SIM_RUNS=10m.
func Fuzz[F Function | LiveFunction](f *testing.F, cfg Config, fn F) {
	f.Helper()
	driver.Fuzz(f, newTest(f.Name(), cfg.guided(), fn))
}
