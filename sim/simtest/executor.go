package simtest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/coverage"
	"trial/internal/service/search"
	"trial/internal/testcache"
	"trial/sim/internal/gotest"
)

// executor makes the runs of Run or of Live for one search, and reports each as a subtest.
type executor struct {
	*runner
	ctx    context.Context
	search *search.Search
	t      testing.TB // the subtest of the run that is being reported, or else the test
	root   testing.TB // the test

	base      input          // of the first seed
	start     clock.Duration // of each situation in its run
	firstRead clock.Duration // the start of those that precede the first commit
	first     string         // the first situation of the present stage
	longest   atomic.Int64   // the real time of a run that has passed

	aimer               aimer
	passedWithoutFaults bool // the first repeat had no failure and nothing to warn about

	yield   func(search.Attempt, func()) bool // see drive
	reports []func()                          // see later

	failure *foundFailure // the latest one
	told    *ran          // the latest run that was reported
	choices int           // of rapid or the fuzzer

	inline      bool   // rapid or the fuzzer has made the subtest
	skip        string // why the subtest ends as skipped, or ""
	selected    int    // subtests that have run
	drawsFaults bool   // the user repeats a seed without naming its faults
	hasServices bool
	misplaced   bool   // one such warning is enough
	lastWords   string // of the first run that the -timeout has ended
}

// warningRuns limits the shrinking of a warning, and of the further mistakes with Config.KeepGoing.
const warningRuns = 20

func (r *runner) newExecutor(t testing.TB) *executor {
	t.Helper()
	x := &executor{runner: r, ctx: context.Background(), t: t, root: t}
	p := search.Plan{Trial: r.trialName(), Mistakes: r.mistakes(t), Then: x.aimAfter, Jobs: 1, KeepGoing: r.cfg.KeepGoing && !r.cfg.expectsFailure()}
	if r.procs != nil && !selectsSubtests(t) {
		p.Jobs = cap(slots)
	} else if r.isParallel() && !selectsSubtests(t) {
		p.Jobs = runtime.GOMAXPROCS(0)
	}
	if r.repeats() {
		p.ShrinkRuns, p.Baseline = min(max(r.cfg.ShrinkRuns, 0), warningRuns), p.KeepGoing && gotest.KeepsArtifacts()
		p.OnlyEntries = p.Baseline
	}
	if r.cfg.realBrokers() { // go test does not see the files that their processes read
		testcache.Avoid()
	}
	x.search = &search.Search{Plan: p, Executor: x, Observer: x}
	return x
}

// isParallel reports whether several runs of Run may happen in this process at the same time.
func (r *runner) isParallel() bool {
	return r.cfg.Parallel && !r.live && !r.cfg.realBrokers()
}

// ran is a run with its input.
type ran struct {
	in input
	outcome
	differs string // from a second run, or ""
}

func ranOf(o *search.Outcome) *ran { return o.Run.(*ran) }

// Declare implements search.Executor.
func (x *executor) Declare(calm *search.Outcome) (*service.Setting, *service.Map) {
	o := ranOf(calm)
	isBlind := slices.ContainsFunc(o.Claims, func(c claim) bool { return c.Status == coverage.Unreadable })
	if o.survey == nil || isBlind {
		return nil, nil
	}
	x.start, x.firstRead = clock.Duration(o.survey.Healthy), clock.Duration(o.survey.FirstRead)
	s := service.SettingOf(&x.base.plan)
	s.Executor, s.Kinds, s.MindsRepeats = catalog.Live, []string{service.AllFaults}, true // the test may have checks of its own
	if kind := string(x.cfg.Faults); slices.Contains(service.FaultKinds, kind) {
		s.Kinds = []string{kind}
	}
	s.Possible = func(f faults.Fault) bool {
		if hasOwnFaults := o.script.count > 0; service.Stays(f) && hasOwnFaults { // Kafka need not survive both
			return false
		}
		return catalog.Of(f.Action).Target != catalog.Permissions || !x.base.plan.Audited()
	}
	x.allowWide(s, o)
	x.search.HasDeadline = o.survey.Timed
	for _, v := range o.survey.Services {
		s.Machines = append(s.Machines, v.Machines...)
	}
	m := &service.Map{Services: o.survey.Services, Events: o.survey.Events, Inputs: feedInputs()}
	m.SetPace(o.survey.Pace)
	x.adoptPace(o.survey.Pace)
	return s, m
}

// Parse implements search.Executor. The faults are a value of SIM_SHRUNK.
func (x *executor) Parse(seed uint64, faults string) (search.Attempt, error) {
	in := x.exactly(seed, faults)
	if in.err != nil {
		in.err = fmt.Errorf("cannot run a regression case; fix or remove its entry in %s: %w", baseline.FileName, in.err)
	}
	return in.planned(), in.err
}

// inputFor returns the input of an attempt. The times of a listed situation count from when the services work.
func (x *executor) inputFor(a search.Attempt) input {
	in, isOwn := a.Own.(input)
	if !isOwn && a.Schedule[0].StartsEmpty() {
		in = x.base.withRound("", a.Schedule[0].Shifted(x.firstRead))
	} else if !isOwn {
		in = x.base.withRound("", a.Schedule[0].Shifted(x.start))
	} else if len(a.Schedule) > 0 {
		in.round = a.Schedule[0]
	}
	if !x.search.Replays { // see withWindow
		in.window = a.Window
	}
	in.pace = max(in.pace, x.base.pace)
	if in.want == "" { // a shrinker with a wanted key decides by itself
		in.hasty = a.Hasty && a.Purpose == search.Shrinking
	}
	if a.Situation != nil {
		in.name, in.twice = a.Situation.Name, a.Situation.Name == x.first
	}
	if list := x.search.Mistakes; len(list.Accepted()) > 0 || a.Surveys {
		in.tolerance = &tolerance{list, x.search.Entry(baseline.Entry{Faults: in.shrunk()}, a), a.Surveys}
	}
	return in
}

// Run implements search.Executor.
func (x *executor) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	run, begun := &ran{in: x.inputFor(a)}, time.Now()
	if run.in.err != nil {
		return &search.Outcome{Attempt: a, Result: search.Fatal, Run: run}
	}
	isNeedless := func() bool { return errors.Is(context.Cause(ctx), context.Canceled) } // at the -timeout a run tells where it was
	stop := make(chan struct{})
	defer context.AfterFunc(ctx, func() {
		if isNeedless() {
			close(stop)
		}
	})()
	if ctx.Err() != nil {
		return &search.Outcome{Attempt: a, Run: run}
	}
	x.execute(a, run, stop)
	if next, ok := x.followUp(run); ok && len(a.Schedule) == 0 && !isNeedless() {
		x.execute(a, next, stop)
		if run.takeFollowUp(&next.outcome) {
			run = next
		}
	}
	run.in.recordsSteps = false
	if len(run.script.repeated) == 0 { // the plan alone gives the same run
		run.in.repeatsFaults = false
	}
	run.finding = a.Counts && !a.Surveys && x.isFinding(run.in.attempt, &run.outcome, func(control attempt) outcome {
		control.stop = stop
		return x.once(x.testOfRuns(), control)
	})
	if isNeedless() {
		return &search.Outcome{Attempt: a, Run: run}
	}
	o, took, longest := x.judged(a, run), time.Since(begun), time.Duration(x.longest.Load())
	if o.Result == search.Pass {
		x.longest.Store(int64(max(longest, took)))
	}
	// A function that waits for a lost record never ends.
	o.Unconfirmed = o.Result == search.Interrupted && longest > 0 && took > 3*longest+gotest.ReportTime
	return o
}

// execute runs an input and sets its outcome.
func (x *executor) execute(a search.Attempt, run *ran, stop <-chan struct{}) {
	own := run.in.attempt
	own.stop = stop
	switch {
	case x.live && x.procs == nil:
		run.outcome = x.here(x.t.(*testing.T), own, x.files(x.t, a.Seed, own.variables()))
		x.nameUnsimulated(x.t, own, &run.outcome)
	case a.Counts && !a.Surveys:
		x.runAndCompare(run, own)
		if x.live || x.cfg.expectsFailure() || x.cfg.KeepGoing { // otherwise only the shrunk run needs its cause
			run.outcome = x.explained(own, run.outcome, x.repeatWhole)
		}
	default:
		run.outcome = x.repeat(own, run.in.want)
	}
}

// runAndCompare runs an attempt. To check determinism, it reruns every failure and a sample of the passes, and compares the results.
// One of the two runs is screened, and in Run also hasty.
func (x *executor) runAndCompare(run *ran, a attempt) {
	first, second := a, a
	first.screened, second.screened = !run.in.twice && x.mayScreen(), run.in.twice && x.mayScreen()
	first.hasty, second.hasty = first.screened && !x.live, second.screened && !x.live
	if x.live {
		run.outcome = x.exec(first, x.firstFiles(run.in), "")
	} else {
		run.outcome = x.run(first, nil, "")
	}
	if !x.live && run.key() != "" && run.CutShort == 0 { // nothing can interrupt the second run
		defer gotest.PrintAtTimeout(x.root, run.printed(0).String(), x.replayLine(run.in))()
	}
	isSample := run.in.twice && !x.isSingle && run.result.Events < manyEvents
	if x.needsAllRules(&run.outcome) || x.repeats() && (isSample || run.key() != "") && !run.endsTest() {
		x.compare(run, x.repeat(second, ""), a)
	}
	if run.differs == "" {
		x.nameUnsimulated(x.testOfRuns(), a, &run.outcome)
	} else if run.key() != "" && len(run.outside) > 0 {
		run.fails, run.differs = run.blameRealServers(), ""
	}
}

// compare sets the outcome of a run from its first one and a second one. a is their attempt with all rules.
func (x *executor) compare(run *ran, second outcome, a attempt) {
	if run.Screened && second.key() != timedOut {
		run.outcome, second = second, run.outcome
	}
	if second.Screened && second.key() != timedOut && differ(&run.outcome, &second) != "" { // a rule may have ended only one of them
		second = x.repeat(a, "")
	}
	if second.key() == noProcess {
		run.outcome = second
	} else if second.key() != timedOut { // the first run has its result
		run.differs = differ(&run.outcome, &second)
	}
	if run.differs != "" && run.key() == "" {
		run.outcome = second
	}
}

// testOfRuns returns the subtest of a run, or the test if there are several jobs, because the subtest may then change meanwhile.
func (x *executor) testOfRuns() testing.TB {
	if x.search.Jobs == 1 {
		return x.t
	}
	return x.root
}

// firstFiles returns the artifacts of the first run of an input of Live.
func (x *executor) firstFiles(in input) (files artifacts) {
	if !gotest.KeepsArtifacts() {
		return files
	}
	name := filepath.Join(x.procs.dir, fmt.Sprint(gotest.Hash(in.String())))
	files.Trace = name + ".trace"
	if !x.deterministic() { // otherwise a failed run is repeated for its timeline
		files.Page, files.Title, files.Replay = name+".html", x.name+"/"+in.name, x.replayLine(in)
	}
	return files
}

// judged returns a run as the search needs it.
func (x *executor) judged(a search.Attempt, run *ran) *search.Outcome {
	planned, key := len(run.in.round)+len(run.in.plan.Faults), run.key()
	o := &search.Outcome{Attempt: a, Result: search.Pass, Run: run, Rounds: min(planned+len(run.struck()), 1), Faults: run.in.shrunk(),
		Virtual: time.Duration(run.result.Virtual), Met: run.Met, Killed: run.Killed, Windows: x.windowsOf(a, run), Unchecked: run.unchecked(), Seen: &service.Map{},
		Exits: run.Repaired.Exits, Overdue: run.Repaired.Overdue, Standstill: run.Repaired.Standstill, AsPlanned: planned == 0 || len(run.struck()) > 0}
	o.DependsOnTCP, o.Warnings = run.DependsOnTCP, run.Repaired.Outputs
	if s := run.survey; s != nil && a.Situation != nil {
		o.Seen.Services, o.Seen.Outlasted, o.Missed, o.AsPlanned, o.Misplaced = s.Services, s.Outlasted, s.Missed, !s.Deviates, len(s.Misplaced) > 0
	} else if run.in.isCase || !o.AsPlanned {
		why := run.missed()
		if o.AsPlanned = why == ""; !o.AsPlanned {
			o.Missed = why + "; correct it or delete it"
		}
	}
	// Two runs of one seed that differ end the test, with one exception: a pass in the second build only becomes INCOMPLETE. Its author
	// has run plain go test, and has not asked for runs that repeat.
	switch isUnsteady := run.differs != "" && (key != "" || !x.twin); {
	case key == timedOut:
		o.Result = search.Interrupted
	case isUnsteady, key == cClient, key == unsimulated, key == noProcess:
		o.Result = search.Fatal
	case run.skipped || key == clientLock:
		o.Result, o.Missed, o.AsPlanned = search.Skipped, "its run was skipped", false
	case key != "":
		all := x.mistakesOf(run)
		o.Result, o.Virtual = search.Fail, max(o.Virtual, time.Duration(run.fails[0].at)) // the run can end without a result
		o.Failure = search.Failure{Key: key, Mistake: all[0], Further: all[1:], MayHideOthers: run.Broken != "", Unavoidable: run.finding}
	}
	if run.endsTest() { // it takes much real time in little virtual time
		o.Virtual = x.cfg.ShrinkTime / 8
	}
	return o
}
