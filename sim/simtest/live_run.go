package simtest

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"trial/sim/bubble"
	"trial/sim/cluster"
	"trial/sim/internal/gotest"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// Live calls fn once for each seed and fault scenario, each time with a new cluster. Unlike in [Run], all goroutines
// run in virtual time, so unmodified Kafka clients and services work.
//
// Put all assertions inside fn. Each run happens in a child process, so code after the call to Live doesn't see the
// variables that fn changed.
//
// # The deterministic runtime
//
// Live builds the test binary a second time, with a patched Go runtime. In that binary the seed also decides goroutine
// scheduling, a kill ends the service's goroutines, and net.Dial reaches the simulated brokers. The build uses the tags
// and flags of the first one, including -race and -cover. Recent binaries are cached in the directory goruntime under
// the first writable one of $TRIAL_CACHE, trial in the user's cache directory, and trial in $GOCACHE.
//
// Live falls back to the standard runtime, and reports a pass as INCOMPLETE, if:
//
//   - the go command or the source is missing, or the Go version is not supported;
//   - rebuilding the source doesn't produce the running binary. Binaries don't record -overlay, -modfile and -coverpkg,
//     so put these in GOFLAGS when you use go test -c or Windows. Except with go test on Linux, relative paths in them
//     must be relative to the package directory or one of its parents;
//   - the build has used a third of -timeout and less than three minutes remain (the next test resumes the build);
//   - SIM_PROCESS=plain is set.
//
// # The standard runtime
//
// With the standard runtime, a seed fixes the faults but not the clients' behaviour, and:
//
//   - clients must connect through Machine.DialContext, because package net is real;
//   - a kill cancels the service's context and disconnects it from the network, its Effects and its transactions, but
//     its goroutines keep running. Callbacks of time.AfterFunc can still add effects and run transactions. An effect
//     that follows the kill counts only if the record is redelivered and gets no other effect, because a fake database
//     may have marked it as done;
//   - a graceful shutdown cancels the context, but sends no SIGTERM;
//   - a pause stops only the service's network traffic;
//   - a loop that busy-polls until a deadline fails the test, which names the loop;
//   - a run may be skipped, with a warning, if a goroutine waits for a mutex whose holder is sleeping. The test fails
//     if most runs are skipped. With SIM_PROCESS=same, the clients' clocks also stop while the holder sends a request,
//     and a retry of that request ends the test;
//   - os.Exit and log.Fatal fail the run instead of restarting the service;
//   - a run that panics produces no timeline.
//
// # Cleanups and debuggers
//
// Each child process runs TestMain and the test up to the call to Live. Cleanups that fn registers run after the
// services stop, while the brokers are still up. The test's own deferred calls and cleanups follow, and then the rest
// of TestMain. Parallel runs therefore must not share a fixture with a fixed name. A failing cleanup fails its run,
// except for a goroutine leak check, such as goleak, that was registered outside fn. No cleanups run after a service
// panics.
//
// Under Delve or gdb, and with SIM_PROCESS=same, everything runs in the test's own process on the standard runtime, so
// breakpoints work. Under a debugger on linux/amd64, clients still need no dialer. The test prints the build flags that
// give a debugger the exact run, as "simrun overlay" does.
//
// # What changes a seed's run
//
//   - any change to the test, its client libraries or the Go version, and -race
//   - the binary's name in "go tool simtest -o", which kafka-go sends to the brokers
//   - goroutines outside the simulation, real sockets, and package variables that keep their values between runs
//   - maps whose keys contain values from package unique (a netip.Addr with a zone), in later runs of one process
func Live[F LiveFunction](t *testing.T, cfg Config, fn F) {
	t.Helper()
	driver.Test(t, newTest(t.Name(), cfg, fn))
}

// liveFunction is the test function of Live.
type liveFunction func(*Cluster) error

// TakeMessages leaves that to each run.
func (liveFunction) TakeMessages(testing.TB) (undo func()) { return func() {} }

// Play runs an attempt in a bubble.
func (fn liveFunction) Play(tb testing.TB, r *testrun.Test, a testrun.Attempt, h testrun.Hooks) {
	t, hasT := tb.(*testing.T)
	if !hasT { // a bubble needs one
		h.Done(testrun.Outcome{})
		return
	}
	opts := h.Options
	noDeadline := r.Config.Situations != "" && a.Round.LiftsDeadline()
	a.Plan, a.Round = a.ShapedPlan(), a.Round.WithoutShape()
	rec := newRecorder(a.Files, &opts)
	opts.Margin, opts.Screened = true, a.Screened
	cfg := bubble.Config{Plan: a.Plan, Options: opts, Patience: r.Config.Patience, Clock: h.Clock, InOrder: a.InOrder, OwnProcess: child.RunDir != ""}
	cfg.Limit = time.Hour + 2*lengthOf(a.Round) + 16*a.Pace + sequence.LastWait + promise.LongestLoopWatch // for the faults, and for the waits after them
	if h.Note != nil {
		cfg.OnRealDial = func(address string) { h.Note(testrun.Note{Kind: testrun.NoteOutside, Text: address}) }
	}
	c := &live{Cluster: newCluster(r, a, h), hasFiles: sync.OnceValue(hasFiles)}
	c.mode, c.noDeadline = c, noDeadline
	cfg.OnOverdue, cfg.OnEnd = c.noteOverdue, c.noteEnd
	if c.probe = sharedmem.NewProbe(r.Code, a.Probe); c.probe != nil && c.probe.Erasure != nil { // also a run that fails reports them
		c.seen.Examined = c.probe.Survivors
	}
	bubble.Open(t, cfg, func(_ *testing.T, b *bubble.Cluster, err error) {
		if err != nil {
			h.Done(testrun.FailedWith("config", 0, err.Error()))
			return
		}
		c.b, c.halted, c.overtime = b, make(chan struct{}), newOvertime(a.Spared) // a wait for a channel from outside the bubble would stop its clock
		c.ctx, c.cancel = context.WithCancel(b.Context())
		c.rng = rand.New(&lockedSource{src: rand.NewPCG(a.Plan.Seed, 1)})
		_ = b.Do(func(s *cluster.Stage) {
			a.Round = c.watch(s)
			s.OnFault(c.followGiven)
			c.beginRound(a)
			rec.beforeCrash(c.Cluster, a.Plan)
		})
		o := c.playLive(t, fn)
		rec.write(c.Cluster, a.Plan, &o)
		h.Done(o)
	})
}

// playLive runs the function and the checkers.
func (c *live) playLive(t *testing.T, fn liveFunction) testrun.Outcome {
	o, r, endCase := testrun.Outcome{Live: true}, c.test, c.beginCase()
	ofTest, ofCase := gotest.LaterCleanups(t), func() []func() { return nil }
	if r.Case != nil {
		ofCase = gotest.LaterCleanups(r.Case.Rapid)
	}
	defer gotest.DivertMessages(r.TB, c.takeInLive)()
	c.form()
	if !c.Failed() && c.ended() == nil {
		done := make(chan struct{})
		go func() {
			defer close(done)
			c.watchOutage()
			c.play(fn, c.lastChecks)
		}()
		select {
		case <-done:
			o.Skipped = t.Skipped()
			if o.Skipped {
				break
			}
			if !c.exit.returned && !c.exit.stopped.Load() && c.exit.panicked == nil {
				c.failedWithoutMessage()
				break
			}
			c.endProbe()
			c.ending()
			if c.exit.panicked != nil {
				_, c.seen.Stack = r.Shorten(usercode.PanicFrames(string(c.exit.trace)))
			}
		case <-c.overtime.begins():
			return testrun.Outcome{Live: true, Seen: testrun.Seen{Hanging: c.judgeStop()}}
		case <-c.halted:
		case <-c.b.Context().Done():
		}
	}
	c.cleanUp(append(ofTest(), ofCase()...))
	if t.Failed() && (!c.Failed() || c.attempt.Tolerance != nil) {
		c.failedWithoutMessage()
	}
	if endCase(); o.Skipped || c.seen.Drawn.Skipped {
		return testrun.Outcome{Seen: testrun.Seen{Skipped: true, Drawn: c.seen.Drawn}}
	}
	if !c.endsEarly() {
		if child.RunDir == "" {
			c.b.StopServices() // this process goes on
		}
		o.Result = c.b.Finish().Result
		c.finished.Store(true)
		c.seen.Written = c.stage.Written()
		c.verdict(&o.Result)
		if err := c.ended(); err != nil && !c.Failed() { // a program cannot continue
			c.failed(testrun.Failure{Key: "program", At: c.now(), Text: err.Error()})
		}
		c.bookTraffic(c.seen.Written > 0, "no record was written")
		c.surveyServices()
		c.noteOldRequests()
	}
	return c.complete(o)
}

// lastChecks follow a function that has returned.
func (c *live) lastChecks() {
	if !c.Failed() {
		c.checkHealth()
	}
	if c.cfg.Situations != "" && (!c.Failed() || c.attempt.Tolerance != nil) {
		c.endSituation()
	}
}

// lockedSource is a source of random numbers for several goroutines.
type lockedSource struct {
	mu  sync.Mutex
	src rand.Source
}

func (s *lockedSource) Uint64() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.src.Uint64()
}
