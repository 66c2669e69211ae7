package driver

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"trial/faults"
	"trial/internal/machine/lessgc"
	"trial/internal/text/escape"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
)

// Fuzz is simtest.Fuzz.
func Fuzz(f *testing.F, of *testrun.Test) {
	f.Helper()
	r := NewRunner(of)
	first := r.InputOf(0)
	if err := cmp.Or(first.err, r.Config.CheckGuided("the fuzzer", "-fuzztime")); err != nil {
		f.Fatal(escape.Text(err.Error()))
	}
	if r.Config.RealBrokers() {
		f.Fatal("Config.Engine: the fuzzer gives a run ten seconds, which is too short for real brokers; use simtest.Run")
	}
	r.Seeds = selectSeeds(f, r.Config)
	for i := range r.Config.Seeds {
		choices := []byte{}
		if r.Config.Live { // it has no repeats that aim at the steps of a service
			choices = r.Config.Choices(&first.Plan).Share(i, r.Config.Seeds)
		}
		f.Add(r.Seeds.Seed(i), choices)
	}
	if child.RunDir != "" {
		f.Fuzz(func(t *testing.T, _ uint64, _ []byte) { child.Serve(t, of) })
		return
	}
	defer r.ReportTo(f)()
	defer lessgc.Borrow()()
	r.prepare(f)
	x, corpus := r.NewExecutor(f), gotest.ReadCorpus(f)
	startsWorkers := gotest.PrepareFuzzer(f)
	if gotest.IsFuzzWorker() {
		f.Fuzz((&fuzzWorker{Executor: x, corpus: corpus, coverage: findCoverage()}).fuzz)
		return
	}
	if startsWorkers && r.Config.Live {
		fmt.Fprintln(os.Stderr, "simtest: the fuzzer gets no coverage feedback from a *LiveCluster function. To try random faults without the instrumented build, "+
			"call simtest.Live and run: SIM_SEED=random SIM_RUNS=10m go test -timeout 0")
	}
	f.Fuzz(x.fuzzInTest)
	x.t = f
	x.reportFound(f, corpus)
	x.Conclude()
}

// exactInput begins the bytes of a saved input that lists its faults, as SIM_SHRUNK does.
const exactInput = gotest.EnvShrunk + "="

// decode returns the runs of an input of the fuzzer.
func (x *Executor) decode(seed uint64, choices []byte, isStored bool) []Input {
	if list, isExact := strings.CutPrefix(string(choices), exactInput); isExact && isStored {
		return []Input{x.exactly(seed, list)}
	}
	return x.chosen(seed, func(from service.Choices) faults.Schedule { return from.Decode(choices) }, isStored)
}

// allowF lets the function report to the testing.F, the only test that it has. Inside a fuzz target that would panic.
func (r *Runner) allowF() {
	if common := gotest.FieldOf(r.TB, "common"); common.IsValid() {
		for _, owner := range []any{r.TB, common.Addr().Interface()} { // each has such a field
			*cmp.Or(gotest.Field[bool](owner, "inFuzzFn"), new(bool)) = false
		}
	}
}

// fuzzInTest runs an input without -fuzz. The regression cases, or a replay line, belong to the first one, because only inputs have subtests.
func (x *Executor) fuzzInTest(t *testing.T, seed uint64, choices []byte) {
	t.Helper()
	gotest.HideFuzzCallers(t)
	x.t = t
	x.allowF()
	if !x.inline {
		x.tryKept()
		x.inline = true
	}
	if x.Search.HasEnded() || x.Search.Replays {
		t.Skip("an earlier run ended the test")
	}
	isBareSeed := len(choices) == 0 && strings.HasPrefix(path.Base(t.Name()), "seed#")
	x.tryChosen(x.decode(seed, choices, !isBareSeed))
}

// fuzzWorker runs the inputs of one process of the fuzzer. The fuzzer takes an input that needs ten seconds for a deadlock, so each
// input makes one run unless that fails, and repeats take the place of later inputs. The fuzzer's own process shrinks failures.
type fuzzWorker struct {
	*Executor
	corpus   gotest.Corpus
	coverage *gotest.Coverage
	pending  []Input
}

const fuzzerPatience = 8 * time.Second

func findCoverage() *gotest.Coverage {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	} else if info.Main.Path == usercode.Simulator {
		return gotest.FindCoverage("trial/examples")
	}
	return gotest.FindCoverage(info.Main.Path)
}

// next returns the run for an input, and whether the input has chosen it.
func (w *fuzzWorker) next(seed uint64, choices []byte) (in Input, isOwn bool) {
	if isStored := w.corpus.Has(seed, choices); isStored || len(w.pending) == 0 {
		if !isStored {
			if in, ok := w.aimer.next(); ok {
				return in, false
			}
		}
		w.pending, isOwn = append(w.decode(seed, choices, isStored), w.pending...), true
	}
	in, w.pending = w.pending[0], w.pending[1:]
	return in, isOwn
}

func (w *fuzzWorker) fuzz(t *testing.T, seed uint64, choices []byte) {
	t.Helper()
	w.allowF()
	in, isOwn := w.next(seed, choices)
	if in.err != nil {
		t.Fatal(escape.Text(in.err.Error()))
	}
	in = w.inputFor(in.Planned())
	if w.procs != nil {
		w.procs.Deadline = time.Now().Add(fuzzerPatience)
	}
	o := w.once(t, w.screened(in.Attempt, !in.twice))
	if o.Screened && (o.Key() != "" || o.CutShort > 0) && !o.EndsTest() { // the fuzzer may end before the next input
		o = w.once(t, in.Attempt)
	}
	leave := func(suffix string) { gotest.Leave(t, in.Text(escape.Text(o.Fails[0].Text)), suffix) }
	switch key := o.Key(); {
	case key == testrun.ClientLock || o.Skipped:
	case key == testrun.TimedOut:
		leave(slowSuffix)
	case w.IsFinding(in.Attempt, &o, func(control testrun.Attempt) testrun.Outcome { return w.once(t, control) }):
		leave(findingSuffix)
	case key != "":
		leave(gotest.PlanSuffix)
		t.Error("a run failed; its report follows")
	case in.isSeed && w.needsAllRules(&o):
		in.twice = true
		w.pending = append(w.pending, in)
	default:
		w.addPass(t, in, &o)
	}
	if isOwn {
		w.coverage.Keep(o.Pairs)
	} else {
		w.coverage.Clear()
	}
}

func (w *fuzzWorker) addPass(t *testing.T, in Input, o *testrun.Outcome) {
	t.Helper()
	if !in.isSeed {
		w.aimer.addRepeat(in, o)
		return
	}
	if next, ok := w.followUp(&Ran{In: in, Outcome: *o}); ok {
		next.In.RecordsSteps = false
		w.pending = append(w.pending, Input{Attempt: next.In.Attempt})
	}
	w.aimer.addSeed(in, o, max(share(in.index), 100))                  // the user has asked for a long search
	if w.Passed(t, in.Attempt, o); w.Passes == coverage.EnoughRounds { // a worker has no end
		w.t = t
		w.decide()
	}
}

// These mark the plan of a run that was too slow for the fuzzer, and of one that is a finding about Kafka.
const slowSuffix, findingSuffix = ".slow", ".kafka"

// reportFound repeats a run that a worker has left, and shrinks and stores its failure.
func (x *Executor) reportFound(f *testing.F, corpus gotest.Corpus) {
	f.Helper()
	failed, slow := gotest.Left(gotest.PlanSuffix), gotest.Left(slowSuffix)
	if len(slow) > 0 {
		x.leaveOut(f, "slow inputs", fmt.Sprintf("not checked: %s that took longer than the fuzzer allows; send fewer records", count(len(slow), "run")))
	}
	if findings := gotest.Left(findingSuffix); len(findings) > 0 {
		x.repeatLeft(f, findings[0], true)
	}
	if name := cmp.Or(append(failed, slow...)...); name != "" { // a slow run may be one that hangs
		x.repeatLeft(f, name, len(failed) > 0)
	}
	if found := x.failure; found != nil && len(failed) > 0 { // a repeat may have failed in place of the input that the fuzzer has saved
		corpus.ReplaceNew(f, found.in.Plan.Seed, []byte(exactInput+found.in.Shrunk()))
	}
}

// repeatLeft reports the run in a file that a worker has left.
func (x *Executor) repeatLeft(f *testing.F, name string, hasFailed bool) {
	f.Helper()
	r := x.Runner
	a, err := r.ReadStored(name)
	if err != nil {
		f.Fatal(err)
	}
	in := x.inputFor(Input{Attempt: a}.Planned())
	quick := in.Attempt
	quick.Hasty = hasFailed && !r.Config.Live // the worker has waited in full
	o := r.once(f, quick)
	r.nameUnsimulated(f, a, &o)
	if r.IsFinding(a, &o, func(control testrun.Attempt) testrun.Outcome { return r.once(f, control) }) {
		x.tellFinding(f, x.Judged(in.Planned(), &Ran{In: in, Outcome: o}))
	} else if o.Key() != "" {
		x.failed(x.Judged(in.Planned(), &Ran{In: in, Outcome: o}))
	} else if hasFailed {
		text, _ := os.ReadFile(name)
		f.Errorf("cannot reproduce this failure:\n%s", escape.Text(string(text)))
	}
}
