package simtest

import (
	"testing"

	"trial/internal/escape"
	"trial/sim/cluster"
)

// Live calls the function with a new cluster for every seed, as Run does, but in virtual
// time for all its goroutines. So Kafka clients and services that need no changes can run there.
//
// Live builds the test a second time, with a deterministic Go runtime, and starts that binary for each run. There a kill ends
// goroutines, net.Dial reaches the simulated brokers, and a seed gives one run. If that build is impossible, a pass is INCOMPLETE,
// and says what it has not checked (docs/reference/go.md).
//
// The process of a run repeats TestMain and the test up to this call, and then their cleanups. Code after the call sees nothing of
// what the function has done to variables, so assertions belong into the function. Under a debugger and with SIM_PROCESS=same,
// everything runs in the process of the test.
func Live[F LiveFunction](t *testing.T, cfg Config, fn F) {
	t.Helper()
	r := newRunner(t.Name(), cfg, fn)
	r.call = countCall(t)
	if runDir != "" {
		r.asChild(t)
		return
	}
	r.prepare(t)
	r.newExecutor(t).test()
}

// here runs an attempt in this process.
func (r *runner) here(t *testing.T, a attempt, files artifacts) (o outcome) {
	t.Helper()
	hasEnded := false
	defer func() {
		if !hasEnded && o.key() != "" { // the bubble panics if goroutines of the run are left
			t.Error(escape.Text(r.describe(a, &o, &o, shrinking{})))
		}
	}()
	r.inBubble(t, a, cluster.RunOptions{}, files, "", func(done outcome) { o = done })
	hasEnded = true
	return r.withoutAccepted(a, o)
}

// exec runs an attempt in a process of its own.
func (r *runner) exec(a attempt, files artifacts, want string) outcome {
	o := r.procs.runBuilt(a, order{artifacts: files, Want: want, Spared: a.spared, Tolerance: a.tolerance, Window: a.window, Probe: a.probe})
	o.live, o.repeats, o.files = true, r.deterministic(), files
	return r.withoutAccepted(a, o)
}
