package simtest

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/escape"
	"trial/internal/lessgc"
	"trial/internal/service"
	"trial/internal/service/coverage"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

// Fuzz turns a [Run] or [Live] test function into a target for Go's fuzzer, which then chooses the seed and the faults:
//
//	func FuzzPayments(f *testing.F) { simtest.Fuzz(f, cfg, payments) }
//
// Every fuzz input is a valid run. The input's number is the seed for latencies and [Cluster.Rand]. Each input byte
// adds or modifies a fault of the kind selected by Config.Faults. A run gets at most eight faults and no disk faults,
// and Config.Situations is ignored. Failures are shrunk and saved as in Run. Without -fuzz, go test runs the saved
// failures, Config.Seeds built-in inputs, and the inputs in testdata/fuzz.
//
// A Live function runs in a child process, so the fuzzer gets no coverage feedback from it. The fuzzer also allows only
// eight seconds per run, and warns about slower ones. Prefer Live with Config.RandomSeeds and SIM_RUNS=10m.
func Fuzz[F Function | LiveFunction](f *testing.F, cfg Config, fn F) {
	f.Helper()
	r := newRunner(f.Name(), cfg.guided(), fn)
	first, err := r.cfg.plan(0)
	if err == nil {
		err = r.cfg.checkGuided("the fuzzer", "-fuzztime")
	}
	if err != nil {
		f.Fatal(escape.Text(err.Error()))
	}
	if r.cfg.realBrokers() {
		f.Fatal("Config.Engine: the fuzzer gives a run ten seconds, which is too short for real brokers; use simtest.Run")
	}
	for i, input := range r.cfg.choices(&first).FirstInputs(r.cfg.Seeds) {
		f.Add(uint64(i), input)
	}
	if runDir != "" {
		f.Fuzz(func(t *testing.T, _ uint64, _ []byte) { r.asChild(t) })
		return
	}
	defer r.reportTo(f)()
	defer lessgc.Borrow()()
	r.prepare(f)
	x := r.newExecutor(f)
	startsWorkers := gotest.PrepareFuzzer(f)
	if gotest.IsFuzzWorker() {
		f.Fuzz(x.fuzzInWorker)
		return
	}
	if startsWorkers && r.live {
		fmt.Fprintln(os.Stderr, "simtest: the fuzzer gets no coverage feedback from a *LiveCluster function. To try random faults without the instrumented build, "+
			"call simtest.Live and run: SIM_SEED=random SIM_RUNS=10m go test -timeout 0")
	}
	f.Fuzz(x.fuzzInTest)
	x.t, x.fuzzed = f, ""
	x.reportFound(f)
	x.conclude()
}

func (r *runner) decode(t *testing.T, seed uint64, choices []byte) input {
	t.Helper()
	p, err := r.cfg.guidedPlan(seed, func(from service.Choices) faults.Schedule { return from.Decode(choices) })
	in := input{attempt: r.attemptOf(p), name: path.Base(t.Name()), err: err}
	in.must(t)
	in.twice, in.aims = !r.live && isSampled(r.passes), true
	return in
}

// allowF lets the function report to the testing.F, the only test that it has. Inside a fuzz target that would panic.
func (r *runner) allowF() {
	if common := fieldOf(r.test, "common"); common.IsValid() {
		for _, owner := range []any{r.test, common.Addr().Interface()} { // each has such a field
			*cmp.Or(property.Field[bool](owner, "inFuzzFn"), new(bool)) = false
		}
	}
}

// fuzzInTest runs an input without -fuzz. The stored failures, or a replay line, belong to the first one, because only inputs have subtests.
func (x *executor) fuzzInTest(t *testing.T, seed uint64, choices []byte) {
	t.Helper()
	gotest.HideFuzzCallers(t)
	x.t = t
	x.allowF()
	if !x.inline {
		x.seeds = selectSeeds(t, x.cfg)
		x.planReplayOrKept()
		x.drive(func() { x.search.Run(x.ctx) })
		x.inline = true
	}
	if x.search.HasEnded() || x.search.Replays {
		t.Skip("an earlier run ended the test")
	}
	x.fuzzed = t.Name()
	in := x.decode(t, seed, choices)
	x.drive(func() { x.search.Try(in.planned()) })
}

// fuzzerPatience is less than the ten seconds after which the fuzzer takes an input for a deadlock. That is too short for shrinking.
const fuzzerPatience = 8 * time.Second

func (x *executor) fuzzInWorker(t *testing.T, seed uint64, choices []byte) {
	t.Helper()
	x.allowF()
	r, in := x.runner, x.inputFor(x.decode(t, seed, choices).planned())
	if r.procs != nil {
		r.procs.deadline = time.Now().Add(fuzzerPatience)
	}
	o := r.onceAimed(t, &in.attempt, true, func() {})
	switch key := o.key(); {
	case key == clientLock || o.skipped:
	case key == timedOut:
		r.leave(t, in, &o, slowSuffix)
	case r.isFinding(in.attempt, &o, func(control attempt) outcome { return r.once(t, control) }):
		r.leave(t, in, &o, findingSuffix)
	case key == "":
		r.passed(t, in.attempt, &o)
		if r.passes == coverage.EnoughRounds { // a worker has no end
			x.t = t
			x.decide()
		}
	default:
		r.leave(t, in, &o, gotest.PlanSuffix)
		t.Error("a run failed; its report follows")
	}
}

// These mark the plan of a run that was too slow for the fuzzer, and of one that is a finding about Kafka.
const slowSuffix, findingSuffix = ".slow", ".kafka"

func (r *runner) leave(t *testing.T, in input, o *outcome, suffix string) {
	t.Helper()
	gotest.Leave(t, in.text(escape.Text(o.fails[0].text)), suffix)
}

// reportFound repeats a run that a worker has left, and shrinks and stores its failure.
func (x *executor) reportFound(f *testing.F) {
	f.Helper()
	r, failed, slow := x.runner, gotest.Left(gotest.PlanSuffix), gotest.Left(slowSuffix)
	if len(slow) > 0 {
		r.leaveOut(f, "slow inputs", fmt.Sprintf("not checked: %s that took longer than the fuzzer allows; send fewer records", count(len(slow), "run")))
	}
	if findings := gotest.Left(findingSuffix); len(findings) > 0 {
		x.repeatLeft(f, findings[0], true)
	}
	if name := cmp.Or(append(failed, slow...)...); name != "" { // a slow run may be one that hangs
		x.repeatLeft(f, name, len(failed) > 0)
	}
}

// repeatLeft reports the run in a file that a worker has left.
func (x *executor) repeatLeft(f *testing.F, name string, hasFailed bool) {
	f.Helper()
	r := x.runner
	a, err := r.readStored(name)
	if err != nil {
		f.Fatal(err)
	}
	in := x.inputFor(input{attempt: a}.planned())
	o := r.once(f, in.attempt)
	r.nameUnsimulated(f, a, &o)
	if r.isFinding(a, &o, func(control attempt) outcome { return r.once(f, control) }) {
		x.tellFinding(f, x.judged(in.planned(), &ran{in: in, outcome: o}))
	} else if o.key() != "" {
		x.failed(x.judged(in.planned(), &ran{in: in, outcome: o}))
	} else if hasFailed {
		text, _ := os.ReadFile(name)
		f.Errorf("cannot reproduce this failure:\n%s", escape.Text(string(text)))
	}
}

func (c Config) choices(p *plan.Plan) service.Choices {
	return service.ChoicesOf(p, c.Faults.kind())
}

// guided returns the config for rapid and the fuzzer. Their faults replace the situations.
func (c Config) guided() Config {
	c.Parallel = false // they choose one run at a time
	if c.Situations != "" {
		c.Faults, c.Situations = cmp.Or(c.Faults, Everywhere), ""
	}
	return c
}

// momentWait is long enough for a real client to join its group, and to commit by itself.
const momentWait = 20 * clock.Second

// guidedPlan returns the plan with the faults that rapid or the fuzzer chooses.
func (c Config) guidedPlan(seed uint64, choose func(service.Choices) faults.Schedule) (plan.Plan, error) {
	return c.planWith(seed, func(p *plan.Plan) {
		p.Faults = choose(c.choices(p))
		if !c.services {
			return
		}
		for i := range p.Faults {
			if f := &p.Faults[i]; f.Request.When != "" { // in Live times count from the start of the cluster, and a wait has a limit
				f.At, f.Request.Within = max(f.At, clock.Instant(formingFor+time.Second)), momentWait
			}
		}
		p.Faults = p.Faults.Sorted()
	})
}
