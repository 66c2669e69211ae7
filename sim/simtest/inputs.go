package simtest

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/escape"
	"trial/internal/xslices"
	"trial/sim/cluster"
)

// input is the input of a subtest: the plan of a seed, or a plan file.
type input struct {
	attempt
	name   string
	replay string // the environment variables that select it
	final  bool   // it is neither shrunk nor stored again
	stored string // its file in testdata, if it has one
	err    error
	// judge, unless it is nil, gets the outcome first, and decides whether it is reported.
	judge func(*outcome) (report bool)
}

func (in *input) must(t *testing.T) {
	t.Helper()
	if in.err != nil {
		t.Fatal(escape.Text(in.err.Error()))
	}
}

// subtests runs some inputs as subtests.
type subtests func(*testing.T, []input)

// search runs what the config and the environment select: a replay, or else the stored failures, the situations and the seeds.
func (r *runner) search(t *testing.T, each subtests) {
	t.Helper()
	if err := r.cfg.check(); err != nil {
		t.Fatal(err)
	}
	r.seeds = selectSeeds(t, r.cfg)
	if in, replays := r.replayed(t); replays {
		each(t, []input{in})
		r.conclude(t)
		return
	}
	if !r.seeds.single {
		each(t, r.storedInputs())
	}
	switch {
	case r.over:
	case r.cfg.Situations != "":
		r.searchSituations(t, each)
	default:
		r.searchSeeds(t, each)
	}
	r.conclude(t)
}

func (r *runner) searchSeeds(t *testing.T, each subtests) {
	t.Helper()
	s, end := r.seeds, time.Now().Add(r.seeds.time)
	if deadline, has := t.Deadline(); has && s.time > 0 && end.After(deadline) {
		t.Fatalf("seeds for %v would outlast the -timeout of go test; add -timeout 0", s.time)
	}
	atOnce := 1
	if r.live { // its runs are parallel
		atOnce = cmp.Or(s.count, 2*cap(slots))
	}
	for first := 0; !r.over && (first < max(s.count, 1) || time.Now().Before(end)); first += atOnce {
		each(t, xslices.Map(s.list(first, atOnce), r.inputOf))
	}
}

func (r *runner) inputOf(seed uint64) input {
	p, err := r.cfg.plan(seed)
	return input{attempt: attempt{plan: p}, name: cluster.SeedString(seed), replay: seedVariable(seed), err: err}
}

// replayed returns the input of a replay line, if the environment has one.
func (r *runner) replayed(t *testing.T) (in input, replays bool) {
	t.Helper()
	if file := os.Getenv(envPlan); file != "" {
		a, err := readPlan(file)
		if err == nil {
			err = r.cfg.adopt(&a.plan)
		}
		if err != nil {
			t.Fatalf("%s: %s", envPlan, escape.Text(err.Error()))
		}
		if abs, err := filepath.Abs(file); err == nil {
			file = abs
		}
		return input{attempt: a, name: filepath.Base(file), replay: envPlan + "=" + cluster.ShellWord(file), final: true}, true
	}
	shrunk := os.Getenv(envShrunk)
	if shrunk == "" {
		return in, false
	} else if !r.seeds.single {
		t.Fatalf("%s needs the %s of the same replay line", envShrunk, envSeed)
	}
	in = r.inputOf(r.seeds.seed(0))
	if in.err == nil {
		in.err = in.applyShrunk(shrunk)
	}
	in.replay, in.final = in.replay+" "+shrunkVariable(shrunk), true
	return in, true
}

// noteUse notes whether a part of the test has checked or done anything in this run. If it has in no run, the test fails with
// the complaint. One run is not enough, because faults can prevent every effect.
func (c *Cluster) noteUse(complaint string, used bool) { c.uses[complaint] = c.uses[complaint] || used }

// passed notes a run without a failure.
func (r *runner) passed(o *outcome) {
	r.passes++
	for complaint, used := range o.uses {
		if !used {
			r.unused[complaint]++
		}
	}
	r.occurred = append(r.occurred, o.script.tally...)
	r.hasTargets = r.hasTargets || o.machines > 0
}

// failed shrinks, stores and reports a failure, unless the config wants it.
func (r *runner) failed(t *testing.T, in input, o *outcome) {
	t.Helper()
	if want := r.cfg.WantFailure; want != "" && strings.Contains(o.fails[0].text, want) {
		t.Log("the wanted failure: ", escape.Text(o.fails[0].String()))
		r.found, r.over = true, true
		return
	}
	first := !r.shrunk
	how := r.shrinkFirst(&in, o)
	if first {
		r.store(t, &in, o)
	}
	r.report(t, in, o, how)
	// Only a test with fixed seeds and without services on simulated clients reports each of its seeds.
	r.over = r.over || r.seeds.fresh || r.cfg.RandomSeeds || r.seeds.time > 0 || o.machines > 0 || in.final
}

// enoughRuns is a number of seeds of which some have a fault that hits any service that works.
const enoughRuns = 10

// conclude judges the runs of a test together.
func (r *runner) conclude(t *testing.T) {
	t.Helper()
	for _, complaint := range slices.Sorted(maps.Keys(r.unused)) {
		if r.unused[complaint] == r.passes && (r.passes >= enoughRuns || r.cfg.Faults == NoFaults && !r.seeds.single) {
			t.Errorf("%s in %s, so it tests nothing; correct or remove it", escape.Text(complaint), count(r.passes, "run"))
		}
	}
	meantForClients := r.hasTargets && r.cfg.Faults.hitsServices() || r.cfg.Faults.sparesBrokers()
	switch {
	case t.Failed() || r.found || r.passes == 0:
	case r.cfg.WantFailure != "":
		t.Errorf("Config.WantFailure: no failure with %q in %s, with %v", r.cfg.WantFailure, count(r.passes, "run"), r.occurred)
	case !r.live && meantForClients && r.passes >= enoughRuns && len(r.occurred.of(ofClients)) == 0:
		t.Errorf("no fault has hit a client in %d runs, so they do not test what Config.Faults names: start a Service and send it records before Calm, or write simtest.Brokers", r.passes)
	case r.passes > 1:
		t.Logf("%d runs passed, with %v", r.passes, r.occurred)
	}
}
