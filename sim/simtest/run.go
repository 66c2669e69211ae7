package simtest

import (
	"path"
	"reflect"
	"runtime"
	"testing"
	"time"

	"trial/internal/machine/lessgc"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// Function is the type of a test function. If it returns an error, the run fails.
type Function interface {
	func(*Cluster) | func(*Cluster) error
}

// Run calls fn once for each seed, each time with a new cluster. Each seed is a subtest named after the seed. fn uses
// simulated clients; to test code that uses a real client library, call [Live]. The package documentation describes
// failure reports and the environment variables that select seeds.
//
// fn and its services may report to t, as in assert.Equal(t, ...). The first error then ends that seed, as Fatalf
// would, and is shrunk and replayed; Cluster.Errorf lets the run continue. t.Skip skips the seed. A run also fails if
// it waits for a channel or a lock for Config.Patience.
//
// On linux/amd64, time.Now, timers, tickers and context deadlines follow virtual time in fn and its services, and
// os.Exit or log.Fatal fails the seed. time.Sleep and a blocking receive from a timer take real time, while virtual time
// stands still. time.AfterFunc and further goroutines get the real clock, which makes a pass INCOMPLETE. Elsewhere the
// clock is always real, a pass is INCOMPLETE if a service reaches it through direct calls, and os.Exit ends all tests.
func Run[F Function](t *testing.T, cfg Config, fn F) {
	t.Helper()
	defer lessgc.Borrow()()
	driver.Test(t, newTest(t.Name(), cfg, fn))
}

// newTest returns the test for a Function or a LiveFunction. Its caller's caller is the user's code.
func newTest(name string, cfg Config, fn any) *testrun.Test {
	x := &testrun.Test{Name: name}
	switch f := fn.(type) {
	case func(*Cluster):
		x.Function = steppedFunction(func(c *Cluster) error { f(c); return nil })
	case func(*Cluster) error:
		x.Function = steppedFunction(f)
	case func(*LiveCluster):
		x.Function = liveFunction(func(c *Cluster) error { f(&LiveCluster{c, c.mode.(*live)}); return nil })
	case func(*LiveCluster) error:
		x.Function = liveFunction(func(c *Cluster) error { return f(&LiveCluster{c, c.mode.(*live)}) })
	}
	_, isLive := x.Function.(liveFunction)
	if x.Config = cfg.internal().WithDefaults(isLive); child.Debugged() { // a breakpoint stops virtual time
		x.Config.Patience = 1000 * time.Hour
	}
	file, _ := runtime.FuncForPC(reflect.ValueOf(fn).Pointer()).FileLine(reflect.ValueOf(fn).Pointer())
	_, caller, _, _ := runtime.Caller(2)
	x.Dirs = []string{path.Dir(file), path.Dir(caller)}
	return x
}

// steppedFunction is the test function of Run.
type steppedFunction func(*Cluster) error

func (steppedFunction) TakeMessages(t testing.TB) (undo func()) {
	return gotest.DivertMessages(t, takeInRun)
}

// Play gives the run a goroutine, so that Fatalf can end the function. The supervisor of another engine needs the whole
// run on that one goroutine.
func (fn steppedFunction) Play(_ testing.TB, r *testrun.Test, a testrun.Attempt, h testrun.Hooks) {
	var o testrun.Outcome
	c, done := newStepper(newCluster(r, a, h)), make(chan struct{})
	hasFailed := func() bool { return r.TB != nil && !r.Config.IsParallel() && r.TB.Failed() }
	hadFailed := hasFailed()
	go func() {
		opts := h.Options
		rec := newRecorder(a.Files, &opts)
		opts.Margin, opts.Screened = true, a.Screened
		c.open(a, opts)
		plays := len(c.log.Fails) == 0 && c.stage.Err() == nil
		endCase := c.beginCase()
		defer func() {
			if plays {
				c.ending()
			}
			endCase()
			o = c.finish()
			rec.write(c.Cluster, a.Plan, &o)
			c.endThreads()
			c.over.Store(true)
			close(done)
		}()
		if plays {
			c.startClock()
			defer c.enterScope("", &c.scope)()
			c.playStepped(fn)
		}
	}()
	if blocked := c.awaitRun(done); blocked != nil {
		h.Done(*blocked)
		return
	}
	if o.Key() == "" && !hadFailed && hasFailed() { // it stays failed, so no other run can show this
		o.Fails = []testrun.Failure{{Key: testrun.FailedT, At: testrun.UnknownTime, Text: "the test failed in this run, through t.Fail, a subtest or a data race"}}
	}
	h.Done(o)
}

func (c *stepper) playStepped(fn steppedFunction) {
	defer func() {
		if e := &c.exit; e.panicked == nil && !e.returned && !e.stopped.Load() {
			c.goexited()
		}
	}()
	c.play(fn.withCleanups, func() {})
}

// open starts the simulation of a run of Run.
func (c *stepper) open(a testrun.Attempt, opts run.RunOptions) {
	var p plan.Plan
	p, c.clientFaults.List = testconfig.SplitFaults(a.Plan)
	stage := run.Open(p, opts)
	run.TapClients(stage)
	round := c.watch(stage)
	if c.watchSteps(a); len(round) > 0 {
		c.beginSituation(round)
	}
	c.form()
}

// finish ends a run of Run.
func (c *stepper) finish() testrun.Outcome {
	o := testrun.Outcome{Panicked: c.exit.panicked}
	if c.steps != nil {
		o.Aims, o.Pairs = c.aims(), c.steps.Pairs
	}
	if c.clientFaults.Begun {
		c.seen.Machines = len(run.Machines(c.stage))
	}
	c.halted = true
	if c.exit.skipped && len(c.log.Fails) == 0 {
		c.stage.Abandon()
		return testrun.Outcome{Output: c.exit.skipText, Seen: testrun.Seen{Skipped: true, Drawn: c.seen.Drawn}}
	} else if c.stepping || c.endsEarly() { // the first means that the function has ended inside an event
		c.stage.Abandon()
	} else if c.attempt.SkipsFinalChecks && c.log.Script.Count == 0 && c.stage.Err() == nil {
		o.Result.Events = run.EventsSoFar(c.stage)
		c.stage.Abandon()
	} else {
		c.stage.EndMachines()
		run.RestartStopping(c.stage)
		o.Result = c.stage.Finish()
		c.verdict(&o.Result)
		// Refused records are not an error here: the function decides whether they are.
		c.bookTraffic(o.Result.Verdict != run.Empty || o.Result.Acked > 0 || o.Result.Delivered > 0, "no record was acknowledged or delivered")
		c.surveyServices()
	}
	if gap := c.realClock.Load(); gap != nil && len(c.services) > 0 {
		c.seen.Gaps = append(c.seen.Gaps, *gap)
	}
	return c.complete(o)
}

// Seeds returns n seeds for a test. They are derived from the name of the test, so that they never change. SIM_SEED selects one
// seed, or fresh ones with "random". SIM_RUNS sets their number, and -short limits them to three.
func Seeds(t testing.TB, n int) []uint64 {
	t.Helper()
	s := gotest.SelectSeeds(t, n, 0, false)
	if s.Time > 0 {
		t.Fatalf("%s: this test needs a number of runs, such as 1000, and not a time", gotest.EnvRuns)
	}
	seeds := make([]uint64, s.Count)
	for i := range seeds {
		seeds[i] = s.Seed(i)
	}
	return seeds
}
