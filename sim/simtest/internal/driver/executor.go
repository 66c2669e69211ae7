package driver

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
	"trial/internal/data/xslices"
	"trial/internal/machine/testcache"
	"trial/sim/internal/gotest"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// Executor makes the runs of Run or of Live for one search, and reports each as a subtest.
type Executor struct {
	*Runner
	Ctx    context.Context
	Search *search.Search
	t      testing.TB // the subtest of the run that is being reported, or else the test
	root   testing.TB // the test

	base      Input          // of the first seed
	start     clock.Duration // of each situation in its run
	firstRead clock.Duration // the start of those that precede the first commit
	first     string         // the first situation of the present stage
	longest   atomic.Int64   // the real time of a run that has passed

	aimer               aimer
	passedWithoutFaults bool // the first repeat had no failure and nothing to warn about

	yield   func(search.Attempt, func()) bool // see drive
	reports []func()                          // see later

	failure *foundFailure // the latest one
	told    *Ran          // the latest run that was reported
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

// NewExecutor returns the executor for a new search.
func (r *Runner) NewExecutor(t testing.TB) *Executor {
	t.Helper()
	x := &Executor{Runner: r, Ctx: context.Background(), t: t, root: t}
	p := search.Plan{Trial: r.TrialName(), Mistakes: r.mistakes(t), Then: x.AimAfter, Jobs: 1, KeepGoing: r.Config.KeepGoing && !r.Config.ExpectsFailure()}
	if r.procs != nil && !selectsSubtests(t) {
		p.Jobs = cap(child.Slots)
	} else if r.Config.IsParallel() && !selectsSubtests(t) {
		p.Jobs = runtime.GOMAXPROCS(0)
	}
	if r.repeats() {
		p.ShrinkRuns, p.Baseline = min(max(r.Config.ShrinkRuns, 0), warningRuns), p.KeepGoing && gotest.KeepsArtifacts()
		p.OnlyEntries = p.Baseline
	}
	if r.Config.RealBrokers() { // go test does not see the files that their processes read
		testcache.Avoid()
	}
	x.Search = &search.Search{Plan: p, Executor: x, Observer: x}
	return x
}

// Ran is a run with its input.
type Ran struct {
	In Input
	testrun.Outcome
	Differs string // from a second run, or ""
}

// RanOf returns the run behind an outcome of the search.
func RanOf(o *search.Outcome) *Ran { return o.Run.(*Ran) }

// Declare implements search.Executor.
func (x *Executor) Declare(calm *search.Outcome) (*service.Setting, *service.Map) {
	o := RanOf(calm)
	isBlind := slices.ContainsFunc(o.Claims, func(c testrun.Claim) bool { return c.Status == coverage.Unreadable })
	if o.Survey == nil || isBlind {
		return nil, nil
	}
	x.start, x.firstRead = clock.Duration(o.Survey.Healthy), clock.Duration(o.Survey.FirstRead)
	s := service.SettingOf(&x.base.Plan)
	s.Executor, s.Kinds, s.MindsRepeats = catalog.Live, []string{service.AllFaults}, true // the test may have checks of its own
	if kind := string(x.Config.Faults); slices.Contains(service.FaultKinds, kind) {
		s.Kinds = []string{kind}
	}
	s.Possible = func(f faults.Fault) bool {
		if hasOwnFaults := o.Script.Count > 0; service.Stays(f) && hasOwnFaults { // Kafka need not survive both
			return false
		}
		return catalog.Of(f.Action).Target != catalog.Permissions || !x.base.Plan.Audited()
	}
	x.allowWide(s, o)
	x.Search.HasDeadline = o.Survey.Timed
	for _, v := range o.Survey.Services {
		s.Machines = append(s.Machines, v.Machines...)
	}
	m := &service.Map{Services: o.Survey.Services, Events: o.Survey.Events, Inputs: feedInputs()}
	m.SetPace(o.Survey.Pace)
	x.adoptPace(o.Survey.Pace)
	return s, m
}

// Parse implements search.Executor. The faults are a value of SIM_SHRUNK.
func (x *Executor) Parse(seed uint64, faults string) (search.Attempt, error) {
	in := x.exactly(seed, faults)
	if in.err != nil {
		in.err = fmt.Errorf("cannot run a regression case; fix or remove its entry in %s: %w", baseline.FileName, in.err)
	}
	return in.Planned(), in.err
}

// inputFor returns the input of an attempt. The times of a listed situation count from when the services work.
func (x *Executor) inputFor(a search.Attempt) Input {
	in, isOwn := a.Own.(Input)
	if !isOwn && a.Schedule[0].StartsEmpty() {
		in = x.base.withRound("", a.Schedule[0].Shifted(x.firstRead))
	} else if !isOwn {
		in = x.base.withRound("", a.Schedule[0].Shifted(x.start))
	} else if len(a.Schedule) > 0 {
		in.Round = a.Schedule[0]
	}
	if !x.Search.Replays { // see withWindow
		in.Window = a.Window
	}
	in.Pace = max(in.Pace, x.base.Pace)
	if in.want == "" { // a shrinker with a wanted key decides by itself
		in.Hasty = a.Hasty && a.Purpose == search.Shrinking
	}
	if a.Situation != nil {
		in.name, in.twice = a.Situation.Name, a.Situation.Name == x.first
	}
	if list := x.Search.Mistakes; len(list.Accepted()) > 0 || a.Surveys {
		in.Tolerance = &testrun.Tolerance{Mistakes: list, Run: x.Search.Entry(baseline.Entry{Faults: in.Shrunk()}, a), Surveys: a.Surveys}
	}
	return in
}

// Run implements search.Executor.
func (x *Executor) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	run, begun := &Ran{In: x.inputFor(a)}, time.Now()
	if run.In.err != nil {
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
		if takeFollowUp(&run.Outcome, &next.Outcome) {
			run = next
		}
	}
	run.In.simplify(&run.Outcome)
	run.Finding = a.Counts && !a.Surveys && x.IsFinding(run.In.Attempt, &run.Outcome, func(control testrun.Attempt) testrun.Outcome {
		control.Stop = stop
		return x.once(x.testOfRuns(), control)
	})
	if isNeedless() {
		return &search.Outcome{Attempt: a, Run: run}
	}
	o, took, longest := x.Judged(a, run), time.Since(begun), time.Duration(x.longest.Load())
	if o.Result == search.Pass {
		x.longest.Store(int64(max(longest, took)))
	}
	// A function that waits for a lost record never ends.
	o.Unconfirmed = o.Result == search.Interrupted && longest > 0 && took > 3*longest+gotest.ReportTime
	return o
}

// execute runs an input and sets its outcome.
func (x *Executor) execute(a search.Attempt, run *Ran, stop <-chan struct{}) {
	own := run.In.Attempt
	own.Stop = stop
	switch {
	case x.Config.Live && x.procs == nil:
		files := x.files(x.t, a.Seed, own.Variables())
		files.Trace = "" // each run would leave one
		run.Outcome = x.Traced(x.t, own, files)
		x.nameUnsimulated(x.t, own, &run.Outcome)
	case a.Counts && !a.Surveys:
		x.RunAndCompare(run, own)
		if x.Config.Live || x.Config.ExpectsFailure() || x.Config.KeepGoing { // otherwise only the shrunk run needs its cause
			run.Outcome = x.Explained(own, run.Outcome, x.RepeatWhole)
		}
	default:
		run.Outcome = x.Repeat(own, run.In.want)
	}
}

// RunAndCompare runs an attempt. To check determinism, it reruns every failure and a sample of the passes, and compares the results.
// One of the two runs is screened.
func (x *Executor) RunAndCompare(run *Ran, a testrun.Attempt) {
	first, second := x.screened(a, !run.In.twice), x.screened(a, run.In.twice)
	run.Outcome = x.Traced(nil, first, x.firstFiles(run.In))
	if !x.Config.Live && run.Key() != "" && run.CutShort == 0 { // nothing can interrupt the second run
		defer gotest.PrintAtTimeout(x.root, run.Printed(0).String(), x.replayLine(run.In))()
	}
	isSample := run.In.twice && !x.isSingle && run.Result.Events < manyEvents
	if x.needsAllRules(&run.Outcome) || x.repeats() && (isSample || run.Key() != "") && !run.EndsTest() {
		x.compare(run, x.Repeat(second, ""), a)
	}
	if run.Differs == "" {
		x.nameUnsimulated(x.testOfRuns(), a, &run.Outcome)
	} else if run.Key() != "" && len(run.Outside) > 0 {
		run.Fails, run.Differs = noVerdict(run.RealServers()), ""
	}
}

// compare sets the outcome of a run from its first one and a second one. a is their attempt with all rules.
func (x *Executor) compare(run *Ran, second testrun.Outcome, a testrun.Attempt) {
	if run.Screened && second.Key() != testrun.TimedOut {
		run.Outcome, second = second, run.Outcome
	}
	if second.Screened && second.Key() != testrun.TimedOut && testrun.Differ(&run.Outcome, &second) != "" { // a rule may have ended only one of them
		second = x.Repeat(a, "")
	}
	if second.Key() == testrun.NoProcess {
		run.Outcome = second
	} else if second.Key() != testrun.TimedOut { // the first run has its result
		run.Differs = testrun.Differ(&run.Outcome, &second)
	}
	if run.Differs != "" && run.Key() == "" {
		run.Outcome = second
	}
}

// testOfRuns returns the subtest of a run, or the test if there are several jobs, because the subtest may then change meanwhile.
func (x *Executor) testOfRuns() testing.TB {
	if x.Search.Jobs == 1 {
		return x.t
	}
	return x.root
}

// firstFiles returns the artifacts of the first run of an input in a child process.
func (x *Executor) firstFiles(in Input) (files testrun.Artifacts) {
	if x.procs == nil || !gotest.KeepsArtifacts() {
		return files
	}
	name := filepath.Join(x.procs.Dir, fmt.Sprint(gotest.Hash(in.String())))
	files.Trace = name + ".trace"
	if !x.procs.Deterministic() { // otherwise a failed run is repeated for its timeline
		files.Page, files.Title, files.Replay = name+".html", x.Name+"/"+in.name, x.replayLine(in)
	}
	return files
}

// Judged returns a run as the search needs it.
func (x *Executor) Judged(a search.Attempt, run *Ran) *search.Outcome {
	planned, key := len(run.In.Round)+len(run.In.Plan.Faults), run.Key()
	o := &search.Outcome{Attempt: a, Result: search.Pass, Run: run, Rounds: min(planned+len(run.Struck()), 1), Faults: run.In.Shrunk(),
		Virtual: time.Duration(run.Result.Virtual), Met: run.Met, Observed: run.Observed, Unchecked: run.WhyUnchecked(), Seen: &service.Map{}}
	if a.Own == nil { // the times of its kills count as those of its round; see inputFor
		o.Windows.Longest = xslices.Map(o.Windows.Longest, func(w service.Window) service.Window { return w.Since(x.start) })
	}
	if s := run.Survey; s != nil && a.Situation != nil {
		o.Seen.Services, o.Seen.Outlasted, o.Misplaced = s.Services, s.Outlasted, len(s.Misplaced) > 0
	} else if o.Missed, o.AsPlanned = "", planned == 0 || len(run.Struck()) > 0; run.In.isCase || !o.AsPlanned {
		why := run.Missed()
		if o.AsPlanned = why == ""; !o.AsPlanned {
			o.Missed = why + "; correct it or delete it"
		}
	}
	// Two runs of one seed that differ end the test, with one exception: a pass in the second build only becomes INCOMPLETE. Its author
	// has run plain go test, and has not asked for runs that repeat.
	switch isUnsteady := run.Differs != "" && (key != "" || !x.procs.IsTwin()); {
	case key == testrun.TimedOut:
		o.Result = search.Interrupted
	case isUnsteady, key == testrun.CgoClient, key == testrun.Unsimulated, key == testrun.NoProcess:
		o.Result = search.Fatal
	case run.Skipped || key == testrun.ClientLock:
		o.Result, o.Missed, o.AsPlanned = search.Skipped, "its run was skipped", false
	case key != "":
		all := x.mistakesOf(run)
		o.Result, o.Virtual = search.Fail, max(o.Virtual, time.Duration(run.Fails[0].At)) // the run can end without a result
		o.Failure = search.Failure{Key: key, Mistake: all[0], Further: all[1:], MayHideOthers: run.Broken != "", Unavoidable: run.Finding}
	}
	if run.EndsTest() { // it takes much real time in little virtual time
		o.Virtual = x.Config.ShrinkTime / 8
	}
	return o
}

// adoptPace gives the pace to all further runs.
func (x *Executor) adoptPace(p service.Pace) {
	x.base.Pace = time.Duration(p.Effects)
	x.later(func() {
		x.t.Helper()
		for _, text := range p.Notes() {
			x.t.Log(text)
		}
		for _, s := range p.Shortfalls() {
			x.leaveOut(x.t, s.Subject, s.Text)
		}
	})
}

// withWindow gives a replay the window of its sudden kill. Only the run without that kill shows that the work went on after the
// commit. The search does not get the window, because an accepted mistake would then cover more than its listed situations.
func (x *Executor) withWindow(in Input) Input {
	kill := service.Schedule{in.Round}.Sudden()
	if kill == nil || !x.repeatsInProcesses() { // a debugger must see only the run that fails
		return in
	}
	plain := in
	plain.Round = in.Round.Announced()
	windows := x.Run(x.Ctx, plain.Planned()).Windows.Longest
	in.Window = xslices.Find(windows, func(w *service.Window) bool { return service.WithTime(w.Kill) == service.WithTime(*kill) })
	return in
}

// allowWide says which numbers the test has left open. Its own faults and a changed plan are meant for the usual cluster.
// Only a process of its own keeps a run that relies on these numbers from failing the test.
func (x *Executor) allowWide(s *service.Setting, calm *Ran) {
	c := x.Config
	if x.procs == nil || c.Plan != nil || c.RandomConfigs || calm.Script.Count > 0 {
		return
	}
	s.MayAddBrokers = c.OpenBrokers
	s.MayAddPartitions = c.Set["num.partitions"] == "" && !slices.ContainsFunc(c.Topics, func(t testconfig.Topic) bool { return t.Partitions > 0 })
}

// Overtime implements search.Executor. It needs another process, because the goroutines of such a run never end. Without one, a note
// counts the overdue stops.
func (x *Executor) Overtime(_ context.Context, a search.Attempt, index int, stop exits.Stop) *exits.Warning {
	if x.procs == nil {
		return nil
	}
	in := x.inputFor(a)
	in.Spared = &testrun.SparedStop{Index: index, Idle: stop.Idle}
	o := x.Repeat(in.Attempt, "")
	if o.Hanging != nil && o.Starts > 1 && x.procs.Deterministic() {
		x.blameVariablesForStop(in.Attempt, stop, o.Hanging)
	}
	return o.Hanging
}

// feedInputs returns the variations of a feed. The test owns its keys and values, so only timestamps vary. Go tests do not shrink
// warnings, so each variation has its own situation.
func feedInputs() []service.Input {
	list := service.TimeInputs(service.Timestamp)
	for i, name := range []string{"a timestamp that is out of order", "a timestamp that is late", "a timestamp that is ahead"} {
		list[i].Situation = name
	}
	return list
}
