package simtest

import (
	"bufio"
	"cmp"
	"os"
	"testing"

	"trial/internal/escape"
	"trial/sim/internal/gotest"
)

// runTest is simtest.Run and simtest.Live. In a child process it makes only the run that the parent has asked for.
func runTest(t *testing.T, x *test) {
	t.Helper()
	x.call = gotest.CountCall(t)
	defer x.reportTo(t)()
	if x.cfg.live && runDir != "" {
		serveParent(t, x)
		return
	}
	r := runnerOf(x)
	r.prepare(t)
	r.newExecutor(t).runAll()
}

// runner makes the runs of one test.
type runner struct {
	*test
	*totals
	procs *processes // nil if the runs happen in this process
	seeds gotest.Seeds

	shrunk   bool // one failure was shrunk: others are only reported
	found    bool // the failure of Config.WantCode or Config.WantFailure
	isSingle bool // a rapid case that must pass in only one run
}

// runnerOf returns a runner whose runs happen in this process.
func runnerOf(x *test) *runner {
	r := &runner{test: x, totals: &totals{}}
	if x.cfg.Plan != nil {
		x.cfg.Plan = r.watching(x.cfg.Plan)
	}
	return r
}

// prepare chooses where the runs of Live happen.
func (r *runner) prepare(t testing.TB) {
	t.Helper()
	if !r.cfg.live || r.cfg.check() != nil { // a wrong config must not wait for the build
		return
	}
	var gap string
	if r.procs, gap = newProcesses(t, r.test); gap != "" {
		r.leaveOut(t, weakRuntime, gap)
	}
}

// once runs an attempt. t may be nil if the runs repeat.
func (r *runner) once(t testing.TB, a attempt) outcome {
	return r.withoutAccepted(a, r.withReferences(a, func(a attempt) outcome {
		if r.procs != nil {
			return r.procs.run(a)
		}
		return r.here(t, a)
	}))
}

// repeat is once for a test whose runs repeat. A failure with the key want ends the run at once.
func (r *runner) repeat(a attempt, want string) outcome {
	a.EndsAt = want
	return r.once(nil, a)
}

// traced is repeat with artifacts.
func (r *runner) traced(t testing.TB, a attempt, files artifacts) outcome {
	a.Files = files
	return r.once(t, a)
}

// here runs an attempt in this process.
func (r *runner) here(t testing.TB, a attempt) (o outcome) {
	h, hasEnded := hooks{Done: func(done outcome) { o = done }}, false
	defer func() {
		if !hasEnded && o.key() != "" { // a bubble panics if goroutines of the run are left
			t.Error(escape.Text(r.describe(a, &o, &o, shrinking{})))
		}
	}()
	if a.Files.Trace != "" {
		f, err := os.Create(a.Files.Trace)
		w := bufio.NewWriter(f)
		h.Options.Trace = w
		defer func() {
			if err := cmp.Or(err, w.Flush(), f.Close()); err != nil {
				t.Errorf("cannot write the trace: %v", err)
			}
		}()
	}
	r.fn.Play(t, r.test, a, h)
	hasEnded = true
	return o
}

// weakRuntime is the subject of that shortfall.
const weakRuntime = "deterministic runtime"

// repeats reports whether a second run of an attempt is the same.
func (r *runner) repeats() bool { return !r.cfg.live || r.procs.deterministic() && r.procs != nil }

func (r *runner) repeatWhole(a attempt) outcome { return r.repeat(a, "") }
