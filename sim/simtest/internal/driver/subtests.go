package driver

import (
	"cmp"
	"fmt"
	"iter"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/internal/gotest"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/overview"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// drive calls the search as a coroutine, and makes its subtests and its reports outside it. So only helpers lie between a report and
// the test, and go test prints the line of the user.
func (x *Executor) drive(work func()) {
	x.t.Helper()
	next, stop := iter.Pull2(func(yield func(search.Attempt, func()) bool) {
		x.yield = yield
		work()
	})
	defer stop()
	for {
		a, run, more := next()
		x.flush()
		if !more {
			return
		}
		x.subtest(a, run)
	}
}

// Frame implements search.Observer: each run becomes a subtest.
func (x *Executor) Frame(a search.Attempt, run func()) { x.yield(a, run) }

func (x *Executor) subtest(a search.Attempt, run func()) {
	test := x.t.(*testing.T)
	test.Helper()
	if x.inline {
		run()
		return
	}
	test.Run(x.inputFor(a).name, func(t *testing.T) {
		t.Helper()
		x.t, x.skip, x.selected = t, "", x.selected+1
		run()
		x.flush()
		if x.skip != "" {
			t.Skip(escape.Text(x.skip))
		}
	})
	x.t = test
}

// later leaves the report of a run to drive.
func (x *Executor) later(report func()) { x.reports = append(x.reports, report) }

func (x *Executor) flush() {
	x.t.Helper()
	reports := x.reports
	x.reports = nil
	for _, report := range reports {
		report()
	}
}

// Ran implements search.Observer.
func (x *Executor) Ran(judged *search.Outcome) {
	x.later(func() {
		x.t.Helper()
		x.tellRun(judged)
	})
}

func (x *Executor) tellRun(judged *search.Outcome) {
	t, run := x.t, RanOf(judged)
	in, o := run.In, &run.Outcome
	t.Helper()
	x.accepted = append(x.accepted, judged.Met.IDs()...)
	x.tiny = xslices.Union(x.tiny, o.TinyDurations)
	x.showAccepted(in, judged.Met)
	switch x.told = run; {
	case o.Skipped && x.Case != nil: // rapid draws another case
	case in.err != nil:
		t.Error(escape.Text(in.err.Error()))
	case judged.Result == search.Interrupted:
		x.skip = testrun.TooLong
		if o.Key() == testrun.TimedOut {
			x.lastWords = cmp.Or(x.lastWords, in.name+": "+gotest.Text(x.Describe(in.Attempt, o, o, Shrinking{}))+"\nreplay: "+x.replayLine(in))
		}
	case judged.Result == search.Pass && x.Search.Replays && run.absentInstance() != "":
		t.Error(escape.Text(fmt.Sprintf("a fault names %s, but the test's instances are %q", run.absentInstance(), run.Instances)))
	case judged.Result == search.Pass:
		x.tellPass(judged)
	case run.Differs != "":
		t.Error(escape.Text(run.Differs + "\n" + run.ClockNotes().Text(report.Layout{}) + "replay: " + x.replayLine(in)))
		if o.Key() != "" && x.Config.Live {
			x.report(t, in, x.rerunForReport(t, in, nil, o), o, Shrinking{Runs: -1})
		}
	case o.Skipped:
		x.showRun(in, o, overview.Unchecked)
		x.skip, x.Skipped = cmp.Or(strings.TrimSpace(strings.Join(o.Output, "\n")), judged.Missed), x.Skipped+1
	case o.Key() == testrun.ClientLock:
		x.showRun(in, o, overview.Unchecked)
		x.Incomplete = append(x.Incomplete, in.name+": "+o.Fails[0].String())
		x.skip = fmt.Sprintf("not checked, because the standard Go runtime cannot finish this run: %v\nreplay: %s", o.Fails[0], x.replayLine(in))
	case judged.EndAccepted:
		if judged.Excused && !o.Complete {
			x.leaveOut(t, "checks after "+judged.Mistake.Subject, "an accepted failure aborts the test function, so its later checks do not run; use Errorf instead of Fatalf, or accept this gap too")
		}
		x.showRun(in, o, overview.Known)
		x.skip = fmt.Sprintf("%s accepts this failure: %v", baseline.FileName, o.Printed(0))
	case judged.WarnsOnly() && judged.Unavoidable:
		x.tellFinding(t, judged)
	case judged.WarnsOnly():
		x.skip = "only a warning, because a correct service may fail here too: " + x.warnOfFailed(t, in, o, x.warningOfFailure(judged))
	default:
		x.failed(judged)
	}
}

func (x *Executor) tellPass(judged *search.Outcome) {
	t, run := x.t, RanOf(judged)
	in, o, state := run.In, &run.Outcome, overview.Passed
	t.Helper()
	if run.Differs != "" {
		x.leaveOut(t, "determinism", run.Differs)
	}
	if x.Search.Replays && in.replay == "" {
		x.warnIfMissed(run)
	}
	if len(judged.Met.Accepted) > 0 {
		state = overview.Known
	}
	if x.Case == nil { // rapid has its own log
		t.Log(o.PassText())
	}
	x.Passed(t, in.Attempt, o)
	x.showRun(in, o, state)
	x.repairs.add(in.name, &o.Seen)
	x.hasServices = x.hasServices || o.Services > 0
	if judged.Misplaced && !x.misplaced {
		x.misplaced = true
		x.warnOfPassed(t, in, search.Misplaced(strings.Join(o.Survey.Misplaced, "\n")))
	}
}

// warnIfMissed warns if a replay has passed only because its faults no longer strike.
func (x *Executor) warnIfMissed(replay *Ran) {
	x.t.Helper()
	if why := replay.Missed(); why != "" {
		x.printWarning(x.t, "this replay does not prove a fix, because "+why+"; run the whole test")
	}
}

// failed shrinks, stores and reports a failure, unless the config wants it.
func (x *Executor) failed(judged *search.Outcome) {
	t, in, o := x.t, RanOf(judged).In, &RanOf(judged).Outcome
	t.Helper()
	if o.IsWanted(x.Config) {
		x.tellWanted(judged)
		return
	}
	if judged.Result == search.Fatal {
		x.showFailure(in, o, overview.Failed, "")
		t.Error(escape.Text(o.Fails[0].Text))
		return
	}
	isStorable := x.isStorable(in, o)
	defer x.announce(t, &in, o)()
	small, how := x.shrinkFirst(&in, judged, func(a testrun.Attempt) testrun.Outcome { return x.runForReport(t, Input{Attempt: a}) })
	small = x.rerunForReport(t, in, small, o)
	in.simplify(small)
	if isInterrupted := how.Runs < 0 || how.Runs > 0 && small == o; isStorable && !(isInterrupted && in.stored != "") {
		in.stored = x.store(t, in.Attempt, small)
	}
	if x.failure = (&foundFailure{in, small, o, how}); x.Case == nil { // rapid first shrinks the draws
		x.reportFailure()
	}
	if !x.Search.KeepGoing {
		x.Search.Offers = append(x.Search.Offers, x.Search.OffersOf(judged, x.Judged(judged.Attempt, &Ran{In: in, Outcome: *small}))...)
	}
}

// foundFailure is a shrunk failure: small is the outcome of the shrunk run, and was that of the original run.
type foundFailure struct {
	in         Input
	small, was *testrun.Outcome
	how        Shrinking
}

func (x *Executor) reportFailure() {
	x.t.Helper()
	if f := x.failure; f != nil {
		x.report(x.t, f.in, f.small, f.was, f.how)
	}
}

// Repaired implements search.Observer.
func (x *Executor) Repaired(judged *search.Outcome, warnings []exits.Warning, accepted []string) {
	x.accepted = append(x.accepted, accepted...)
	for _, w := range warnings {
		in, isNew := RanOf(judged).In, x.repairs.told.Add(w)
		if isNew {
			x.later(func() {
				x.t.Helper()
				x.warnOfPassed(x.t, in, w)
			})
		}
	}
}

// Explain implements search.Observer.
func (x *Executor) Explain(judged *search.Outcome) (headline, story, replay string) {
	run := RanOf(judged)
	if len(run.Fails) > 0 {
		headline, story, _ = strings.Cut(run.Fails[0].Text, "\n") // a test may fail with any message
	}
	return headline, story, x.replayLine(run.In)
}

// Listed implements search.Observer.
func (x *Executor) Listed(list []service.Situation, _ int) {
	if len(list) > 0 {
		x.first = list[0].Name
	}
}

// Warned does nothing, because Ran reports the warning.
func (x *Executor) Warned(service.Situation, *search.Outcome) {}

// Doing does nothing, because go test shows the progress.
func (x *Executor) Doing(string) {}
