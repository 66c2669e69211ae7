package simtest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/internal/escape"
	"trial/internal/process"
	"trial/sim/cluster"
)

// deterministic reports whether a seed gives the same run in every process.
const deterministic = process.CanKill

// Live calls the function with a new cluster for every seed, as Run does, but in virtual
// time for all its goroutines. So Kafka clients and services that need no changes can run there.
//
// Each run is a process of its own, which starts the test again and exits when the run is
// complete. So deferred functions and cleanups of the test are not called there, and only
// the calls of LiveCluster and its services count as the result. With SIM_PROCESS=same and with simrun test -cover, everything
// runs in the process of the test.
//
// With simrun test, a seed gives the same run in every process, and a failure is shrunk
// and replayed. With go test, a seed only gives the same faults.
func Live[F LiveFunction](t *testing.T, cfg Config, fn F) {
	t.Helper()
	cfg.FaultsFor, cfg.services = cmp.Or(cfg.FaultsFor, time.Minute), true
	r := newRunner(t.Name(), cfg, fn)
	switch f := any(fn).(type) {
	case func(*LiveCluster):
		r.fn = func(c *Cluster) error { f(&LiveCluster{c}); return nil }
	case func(*LiveCluster) error:
		r.fn = func(c *Cluster) error { return f(&LiveCluster{c}) }
	}
	r.live, r.call = true, countCall(t)
	if runDir != "" {
		r.asChild(t, r.call)
		return
	}
	exe, err := os.Executable()
	if err != nil || sameProcess() {
		r.search(t, r.here)
		return
	}
	r.procs = &processes{r: r, exe: exe, test: t.Name(), call: r.call, dir: t.TempDir(), stop: make(chan struct{})}
	r.procs.deadline, _ = t.Deadline()
	defer r.procs.wait()
	r.search(t, r.allLive)
	r.procs.tellUnchecked(t)
}

// here runs inputs in this process.
func (r *runner) here(t *testing.T, inputs []input) {
	t.Helper()
	for _, in := range inputs {
		if r.over {
			return
		}
		t.Run(in.name, func(t *testing.T) {
			t.Helper()
			in.must(t)
			r.inBubble(t, in.attempt, cluster.RunOptions{}, r.files(t, in.plan.Seed, in.replay), "", func(o outcome) { t.Helper(); r.result(t, in, &o) })
		})
	}
}

// result is the result of a seed: one run, and a second one if the run failed or is the first of the test.
type result struct {
	done     chan struct{}
	first    outcome
	second   outcome
	repeated bool
}

// allLive starts the runs of the next seeds while it reports one.
func (r *runner) allLive(t *testing.T, inputs []input) {
	t.Helper()
	results := make([]*result, len(inputs))
	start := func(i int) {
		if i < len(inputs) && results[i] == nil && inputs[i].err == nil {
			results[i] = &result{done: make(chan struct{})}
			r.procs.all.Go(func() { r.runSeed(inputs[i], results[i], i == 0) })
		}
	}
	ahead := cap(slots)
	if f := flagValue("test.run"); strings.Count(f, "/") > strings.Count(t.Name(), "/") {
		ahead = 0 // -run selects some of the seeds
	}
	for i, in := range inputs {
		t.Run(in.name, func(t *testing.T) {
			t.Helper()
			in.must(t)
			for k := range ahead + 1 {
				start(i + k)
			}
			<-results[i].done
			r.judgeLive(t, in, results[i])
			results[i].first, results[i].second = outcome{}, outcome{}
		})
		if r.over {
			break
		}
	}
}

// tellUnchecked names the runs that go test could not complete. They say nothing about the user's code, but the test
// does not pass on a minority of its runs.
func (p *processes) tellUnchecked(t testing.TB) {
	t.Helper()
	if len(p.unchecked) == 0 {
		return
	}
	text := escape.Text(fmt.Sprintf("not checked: %d of %s, which plain go test cannot complete; %s checks them:\n  %s",
		len(p.unchecked), count(p.judged, "run"), deterministicTest(), strings.Join(p.unchecked, "\n  ")))
	if 2*len(p.unchecked) > p.judged {
		t.Error(text)
	} else {
		t.Log(text)
	}
}

func (r *runner) runSeed(in input, res *result, twice bool) {
	defer close(res.done)
	var files artifacts
	if kept() {
		files.Trace = filepath.Join(r.procs.dir, in.name+".trace")
	}
	if kept() && !deterministic { // otherwise a failed run is repeated for its timeline
		files.Page, files.Title, files.Replay = filepath.Join(r.procs.dir, in.name+".html"), r.name+"/"+in.name, r.line(in.replay)
	}
	res.first = r.exec(in.attempt, files, "")
	if res.repeated = deterministic && (twice || res.first.key() != "") && !res.first.endsTest(); res.repeated {
		res.second = r.exec(in.attempt, artifacts{}, "")
	}
}

// exec runs an attempt in a process of its own.
func (r *runner) exec(a attempt, files artifacts, want string) outcome {
	o := r.procs.run(a, order{artifacts: files, Want: want})
	o.live, o.files = true, files
	return o
}

// judgeLive reports the result of a seed, and whether its second run differs.
func (r *runner) judgeLive(t *testing.T, in input, res *result) {
	t.Helper()
	o := &res.first
	r.procs.judged++
	if o.key() == clientLock {
		r.procs.unchecked = append(r.procs.unchecked, in.name+": "+o.fails[0].String())
	}
	r.over = o.endsTest() || res.second.endsTest()
	why := differ(o, &res.second)
	if !res.repeated || why == "" {
		r.result(t, in, o)
		return
	}
	if !r.over {
		t.Error(escape.Text(why + "\nreplay: " + r.line(in.replay)))
	}
	if o.key() == "" {
		o = &res.second
	}
	if o.key() != "" {
		r.report(t, in, o, shrinking{runs: -1})
	}
}

// result reports the outcome of a seed. It shrinks the first failure, if the runs can be repeated.
func (r *runner) result(t *testing.T, in input, o *outcome) {
	t.Helper()
	if in.judge != nil {
		report := in.judge(o)
		if !report {
			t.Skip("a correct service need not survive this: ", escape.Text(o.fails[0].String()))
		}
	}
	if o.skipped {
		t.Skip(escape.Text(strings.TrimSpace(strings.Join(o.output, "\n"))))
	}
	if o.key() == "" {
		for _, l := range slices.Concat(o.lines, o.output) {
			t.Log(escape.Text(l))
		}
		t.Logf("pass: %d records written, %v, %s of virtual time, hash %#016x", o.written, o.script.tally, ms(clock.Instant(o.result.Virtual)), o.result.Hash)
		r.passed(o)
		return
	}
	if o.key() == clientLock {
		t.Skipf("not checked, because plain go test cannot complete this run: %s\nreplay: %s", escape.Text(o.fails[0].String()), r.line(in.replay))
	}
	if o.key() == cClient {
		t.Fatal(o.fails[0].text)
	}
	r.failed(t, in, o)
}

// wait ends the processes that still run.
func (p *processes) wait() {
	close(p.stop)
	p.all.Wait()
}
