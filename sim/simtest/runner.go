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
	x.Call = gotest.CountCall(t)
	defer x.ReportTo(t)()
	if x.Config.Live && runDir != "" {
		serveParent(t, x)
		return
	}
	r := runnerOf(x)
	r.prepare(t)
	r.NewExecutor(t).RunAll()
}

// runner makes the runs of one test.
type runner struct {
	*test
	*totals
	procs *processes // nil if the runs happen in this process
	Seeds gotest.Seeds

	shrunk   bool // one failure was shrunk: others are only reported
	found    bool // the failure of Config.WantCode or Config.WantFailure
	isSingle bool // a rapid case that must pass in only one run
}

// runnerOf returns a runner whose runs happen in this process.
func runnerOf(x *test) *runner {
	r := &runner{test: x, totals: &totals{}}
	if x.Config.Plan != nil {
		x.Config.Plan = r.watching(x.Config.Plan)
	}
	return r
}

// prepare chooses where the runs of Live happen.
func (r *runner) prepare(t testing.TB) {
	t.Helper()
	if !r.Config.Live || r.Config.Check() != nil { // a wrong config must not wait for the build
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
			return r.procs.Run(a)
		}
		return r.here(t, a)
	}))
}

// Repeat is once for a test whose runs repeat. A failure with the key want ends the run at once.
func (r *runner) Repeat(a attempt, want string) outcome {
	a.EndsAt = want
	return r.once(nil, a)
}

// Traced is repeat with artifacts.
func (r *runner) Traced(t testing.TB, a attempt, files artifacts) outcome {
	a.Files = files
	return r.once(t, a)
}

// here runs an attempt in this process.
func (r *runner) here(t testing.TB, a attempt) (o outcome) {
	h, hasEnded := hooks{Done: func(done outcome) { o = done }}, false
	defer func() {
		if !hasEnded && o.Key() != "" { // a bubble panics if goroutines of the run are left
			t.Error(escape.Text(r.Describe(a, &o, &o, shrinking{})))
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
	r.Function.Play(t, r.test, a, h)
	hasEnded = true
	return o
}

// weakRuntime is the subject of that shortfall.
const weakRuntime = "deterministic runtime"

// repeats reports whether a second run of an attempt is the same.
func (r *runner) repeats() bool { return !r.Config.Live || r.procs.Deterministic() && r.procs != nil }

func (r *runner) RepeatWhole(a attempt) outcome { return r.Repeat(a, "") }
