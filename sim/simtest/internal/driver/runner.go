package driver

import (
	"bufio"
	"cmp"
	"os"
	"testing"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testrun"
)

// Test is simtest.Run and simtest.Live. In a child process it makes only the run that the parent has asked for.
func Test(t *testing.T, x *testrun.Test) {
	t.Helper()
	x.Call = gotest.CountCall(t)
	defer x.ReportTo(t)()
	if x.Config.Live && child.RunDir != "" {
		child.Serve(t, x)
		return
	}
	r := NewRunner(x)
	r.prepare(t)
	r.NewExecutor(t).RunAll()
}

// Runner makes the runs of one test.
type Runner struct {
	*testrun.Test
	*totals
	procs *child.Processes // nil if the runs happen in this process
	Seeds gotest.Seeds

	shrunk   bool // one failure was shrunk: others are only reported
	found    bool // the failure of Config.WantCode or Config.WantFailure
	isSingle bool // a rapid case that must pass in only one run
}

// NewRunner returns a runner whose runs happen in this process.
func NewRunner(x *testrun.Test) *Runner {
	r := &Runner{Test: x, totals: &totals{}}
	if x.Config.Plan != nil {
		x.Config.Plan = r.watching(x.Config.Plan)
	}
	return r
}

// prepare chooses where the runs of Live happen.
func (r *Runner) prepare(t testing.TB) {
	t.Helper()
	if !r.Config.Live || r.Config.Check() != nil { // a wrong config must not wait for the build
		return
	}
	var gap string
	if r.procs, gap = child.NewProcesses(t, r.Test); gap != "" {
		r.leaveOut(t, weakRuntime, gap)
	}
}

// once runs an attempt. t may be nil if the runs repeat.
func (r *Runner) once(t testing.TB, a testrun.Attempt) testrun.Outcome {
	return r.withoutAccepted(a, r.withReferences(a, func(a testrun.Attempt) testrun.Outcome {
		if r.procs != nil {
			return r.procs.Run(a)
		}
		return r.here(t, a)
	}))
}

// Repeat is once for a test whose runs repeat. A failure with the key want ends the run at once.
func (r *Runner) Repeat(a testrun.Attempt, want string) testrun.Outcome {
	a.EndsAt = want
	return r.once(nil, a)
}

// Traced is repeat with artifacts.
func (r *Runner) Traced(t testing.TB, a testrun.Attempt, files testrun.Artifacts) testrun.Outcome {
	a.Files = files
	return r.once(t, a)
}

// here runs an attempt in this process.
func (r *Runner) here(t testing.TB, a testrun.Attempt) (o testrun.Outcome) {
	h, hasEnded := testrun.Hooks{Done: func(done testrun.Outcome) { o = done }}, false
	defer func() {
		if !hasEnded && o.Key() != "" { // a bubble panics if goroutines of the run are left
			t.Error(gotest.Text(r.Describe(a, &o, &o, Shrinking{})))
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
	r.Function.Play(t, r.Test, a, h)
	hasEnded = true
	return o
}

// weakRuntime is the subject of that shortfall.
const weakRuntime = "deterministic runtime"

// repeats reports whether a second run of an attempt is the same.
func (r *Runner) repeats() bool { return !r.Config.Live || r.repeatsInProcesses() }

// repeatsInProcesses reports whether each run has a child process with the deterministic runtime, as control runs and sudden kills need.
func (r *Runner) repeatsInProcesses() bool { return r.procs != nil && r.procs.Deterministic() }

// RepeatWhole is Repeat with all final checks.
func (r *Runner) RepeatWhole(a testrun.Attempt) testrun.Outcome { return r.Repeat(a, "") }
