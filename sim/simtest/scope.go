package simtest

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"trial/internal/data/xslices"
	"trial/internal/text/traceback"
	"trial/sim/cluster/plan"
	"trial/sim/internal/process"
	"trial/sim/simtest/internal/coroutine"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
	"trial/sim/simtest/internal/virtualtime"
)

// scope is the test function or a service's process in Run, with all goroutines that it starts. Through it, a call of time.Now,
// os.Exit or t.Errorf finds its run, also among parallel ones.
type scope struct {
	c       *stepper
	machine string  // "" for the test function
	main    uintptr // traceback.Self of the only goroutine that may use the cluster
	number  int     // of that goroutine in a stack dump
}

var scopes sync.Map // from traceback.Family to *scope

// enterScope labels the calling goroutine, and those that it starts, as code of a machine in this run. The deadlock watchdog reads current.
func (c *stepper) enterScope(machine string, current *atomic.Pointer[scope]) (leave func()) {
	s := &scope{c, machine, traceback.Self(), traceback.Current().ID}
	family := traceback.NewFamily("test", c.test.Name, "seed", plan.SeedString(c.attempt.Plan.Seed), "in", s.name())
	catchExits()
	current.Store(s)
	scopes.Store(family, s)
	return func() { scopes.Delete(family) }
}

// currentScope returns nil outside the runs of Run.
func currentScope() *scope {
	if family := traceback.CurrentFamily(); family != nil {
		if s, ok := scopes.Load(family); ok {
			return s.(*scope)
		}
	}
	return nil
}

func (s *scope) isMain() bool { return s != nil && s.main == traceback.Self() }

func (s *scope) name() string {
	if s.machine == "" {
		return "the test function"
	}
	return s.machine
}

// checkGoroutine ends a goroutine that a service of Run has started, before it races with the simulation.
func (c *Cluster) checkGoroutine() {
	if s := c.scope.Load(); s == nil || s.isMain() {
		return
	}
	if s := currentScope(); s != nil && s.machine != "" && !s.isMain() {
		c.failed(testrun.Failure{Key: testrun.Unsimulated, At: testrun.UnknownTime, Text: fmt.Sprintf("%s: %s called simtest from a goroutine that it started, as errgroup does. "+
			"In Run, a service has a single goroutine; test concurrent code with simtest.Live", c.where(), s.machine)})
		c.stop()
	}
}

var realBeforeExit atomic.Pointer[func(code int)]

// catchExits lets os.Exit, and so the Fatal of any logger, fail its run instead of ending all tests of the package.
var catchExits = sync.OnceFunc(func() { process.Redirect("os.runtime_beforeExit", beforeExit, &realBeforeExit, os.Exit) })

func beforeExit(code int) {
	if s := currentScope(); s != nil {
		at, callee := s.c.test.CallOfUser()
		s.c.fatal(at, "%s called %s, which exits with status %d; return an error instead", s.name(), callee, code)
	}
	(*realBeforeExit.Load())(code)
}

// frozen returns the failure of a scope that has kept virtual time from passing, and its goroutine.
func (s *scope) frozen() (testrun.Failure, usercode.Goroutine) {
	g := *cmp.Or(xslices.Find(usercode.AllStacks(), func(g *usercode.Goroutine) bool { return g.ID == s.number }), &usercode.Goroutine{})
	f := testrun.Failure{Key: testrun.FrozenKey, At: testrun.UnknownTime, Text: fmt.Sprintf("virtual time has stopped: %s did not call a blocking simtest method for %v of real time (%s). "+
		"In Run, code must not wait for a channel, a lock or time.Sleep; use Process.Sleep or Await, or simtest.Live. If it is only slow, raise Config.Patience",
		s.name(), s.c.cfg.Patience, g.Status())}
	s.c.test.Place(&f, g)
	return f, g
}

// awaitRun waits until done is closed, unless the test function blocks on a channel or a lock. It may compute or do I/O for any time.
func (c *stepper) awaitRun(done <-chan struct{}) (blocked *testrun.Outcome) {
	progress := func() int64 {
		c.mu.Lock()
		defer c.mu.Unlock()
		return int64(len(c.log.Script.Calls))
	}
	for range coroutine.Stalls(done, c.cfg.Patience, progress) {
		s := c.scope.Load()
		if s == nil {
			continue
		}
		f, g := s.frozen()
		waiter := xslices.Find(g.Frames, func(f *usercode.Frame) bool { return c.test.OriginOf(f.Fn, f.File) != memory.Standard })
		if (g.WaitsForChannel() || g.WaitsForLock()) && waiter != nil && c.test.OriginOf(waiter.Fn, waiter.File) != memory.Simulator {
			c.failed(f)
			c.mu.Lock()
			defer c.mu.Unlock()
			return &testrun.Outcome{Journal: testrun.Journal{Fails: slices.Clone(c.log.Fails), Script: c.log.Script, Lines: c.log.Lines}}
		}
	}
	return nil
}

var redirectClock = sync.OnceValue(func() bool { return virtualtime.Redirect(clockOfCaller) })

// startClock gives virtual time to the test function and the services, if the platform allows that.
func (c *stepper) startClock() {
	if redirectClock() {
		c.clock = virtualtime.New(c.Now, func() { c.noteRealClock("for a callback") })
	}
}

// clockOfCaller returns nil if the calling goroutine gets real time.
func clockOfCaller() *virtualtime.Clock {
	s := currentScope()
	switch {
	case s == nil || s.c.clock == nil || s.machine == "" && s.c.cfg.Engine != nil: // another engine runs on the test's goroutine
	case s.isMain():
		return s.c.clock
	default:
		s.c.noteRealClock("on a goroutine that " + s.name() + " started")
	}
	return nil
}

// noteRealClock notes the first call of a run that has got real time.
func (c *stepper) noteRealClock(how string) {
	if c.realClock.Load() == nil {
		c.realClock.CompareAndSwap(nil, virtualtime.GapOfCaller(c.test.Code, how))
	}
}
