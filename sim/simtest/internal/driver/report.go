package driver

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/report"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/testrun"
)

// rerunForReport returns the run that a report shows: again, or else a traced run of the input. was is the failure before shrinking;
// it is returned if there is no need or no way to rerun.
func (r *Runner) rerunForReport(t testing.TB, in Input, again, was *testrun.Outcome) *testrun.Outcome {
	t.Helper()
	if again == nil && (r.Config.Live && !gotest.KeepsArtifacts() || !r.repeats() || was.EndsTest()) {
		return was
	} else if again == nil {
		again = new(r.runForReport(t, in))
	}
	if again.Key() == was.Key() {
		return again
	} else if again.Key() != testrun.TimedOut && again.Key() != testrun.NoProcess { // this must not happen; if it does, report the failure that was really found
		t.Errorf("internal error: the shrunk run failed with %q instead of %q", again.Key(), was.Key())
	}
	return was
}

// runForReport runs an input with its story and its artifacts.
func (r *Runner) runForReport(t testing.TB, in Input) testrun.Outcome {
	t.Helper()
	a, files := in.Attempt, r.files(t, in.Plan.Seed, cmp.Or(in.replay, in.Variables()))
	traced := func(a testrun.Attempt) testrun.Outcome { return r.Traced(t, a, files) }
	again := r.Explained(a, traced(a), traced)
	if gotest.KeepsArtifacts() && r.procs != nil && again.Key() != "" && !exists(files.Page) { // its process has crashed
		files.Trace, files.Crash = "", &again.Fails[0]
		traced(a)
	}
	return again
}

// report prints a failure: the verdict, the faults that are needed, the command that replays it, and the paths of plan and trace.
func (r *Runner) report(t testing.TB, in Input, o, was *testrun.Outcome, how Shrinking) {
	t.Helper()
	name := filepath.Join(t.ArtifactDir(), plan.SeedString(in.Plan.Seed))
	l := r.Describe(in.Attempt, o, was, how)
	if in.isVariant {
		l.Add("from", "the regression case "+in.stored+" passes, but this variant of its faults fails")
	} else {
		l.Add("kept", gotest.Kept(in.stored))
	}
	if r.Config.Live && !r.procs.Deterministic() {
		l.Add("note", "without the deterministic runtime, the replay injects the same faults, but the clients may behave differently")
	}
	l.Add("replay", r.Line(cmp.Or(in.replay, in.Variables())))
	if err := atomicfile.Save(name+".plan", []byte(in.Attempt.Text(gotest.Text(l)))); err != nil {
		t.Errorf("cannot write the plan: %v", err)
	}
	if err := r.keepOutput(name, o); err != nil {
		t.Errorf("cannot write the output: %v", err)
	}
	if page := filepath.Join(t.ArtifactDir(), PageName); gotest.KeepsArtifacts() {
		r.showFailure(in, o, overview.Failed, page)
		l.Add("or", r.Line(gotest.EnvPlan+"="+name+".plan"))
		if l.Add("trace", name+".trace"); exists(page) {
			l.Add("see", page)
		}
	} else {
		l.Add("hint", "add -artifacts for an HTML report, the trace, and a command that accepts this as a known failure")
	}
	t.Error(gotest.Text(l))
}

// Describe returns what has failed in an outcome, and under which faults. was is the outcome before shrinking.
func (r *Runner) Describe(a testrun.Attempt, o, was *testrun.Outcome, how Shrinking) (l report.Lines) {
	r.Ignored.addRun(&a.Plan, o)
	l.Add("", o.Printed(0).String())
	l.AddIndented(o.Stack...)
	if o.Key() == testrun.LosslessKey {
		l.Add("", o.Story)
	}
	for i := 1; i < len(o.Fails); i++ {
		if o.FollowsLoss(i) { // it has no time of its own
			l.Add("also", o.Printed(i).Text)
		} else {
			l.Add("also", o.Printed(i).String())
		}
	}
	if o.Key() != testrun.LosslessKey && !o.RepeatsLoss() {
		l.Add("", o.Story)
	}
	for _, text := range o.SkippedShares {
		l.Add("note", text+" in Config.Groups")
	}
	l = append(l, r.durationNotes(o.TinyDurations)...)
	if len(o.Outside) > 0 {
		l.Add("note", o.RealServers())
	}
	l = append(l, o.ClockNotes()...)
	l.Add("access", o.Access()...)
	l.Add("", o.FaultsExcept(len(was.Struck()), how.Runs, o.FaultsInEvents()))
	l.Add("shrunk", o.Reduced(a.Sizes))
	l.Add("codes", o.CodeLine())
	l.Add("note", how.Note)
	if numbers := a.Round.Numbers(); numbers != "" && !a.Round.StartsEmpty() {
		l.Add("config", "this run used "+numbers+"; to keep Trial from varying the cluster size, set Config.Brokers and Topic.Partitions")
	}
	l.Add("config", r.Settings(a))
	l = append(l, testrun.EngineLimits(a.Plan.Engine, o.Result.Notes)...)
	shown := l.Text(report.Layout{})
	l.Add("log", xslices.Filter(o.Ends, func(line string) bool { return !showsEvent(shown, line) })...)
	l.Add("log", o.Lines...)
	l.Add("output", o.Output[max(0, len(o.Output)-testrun.FewLines):]...)
	return l
}

// files returns the artifacts of a failed run, in the folder that go test gives to the test.
func (r *Runner) files(t testing.TB, seed uint64, replay string) testrun.Artifacts {
	a := testrun.Artifacts{Story: !r.Config.Live}
	if gotest.KeepsArtifacts() {
		a.Trace = filepath.Join(t.ArtifactDir(), plan.SeedString(seed)+".trace")
		a.Page, a.Title, a.Replay = filepath.Join(t.ArtifactDir(), PageName), t.Name(), r.Line(replay)
	}
	return a
}

// keepOutput writes all that the test and its services have printed, and moves the trace and the timeline of a run
// that cannot be repeated.
func (r *Runner) keepOutput(name string, o *testrun.Outcome) error {
	if !gotest.KeepsArtifacts() || !r.Config.Live {
		return nil
	}
	err := atomicfile.Save(name+".log", []byte(strings.Join(o.Output, "\n")+"\n"))
	if r.repeats() && !o.EndsTest() || o.Files.Trace == "" {
		return err
	}
	page := child.CopyFile(o.Files.Page, filepath.Join(filepath.Dir(name), PageName))
	if errors.Is(page, fs.ErrNotExist) {
		page = nil // the process of the run has crashed
	}
	return errors.Join(err, child.CopyFile(o.Files.Trace, name+".trace"), page)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// PageName is the name of a timeline among the artifacts of a subtest.
const PageName = "timeline.html"

func count(n int, what string) string { return phrase.Count(n, what) }

// showsEvent reports whether a report has an event with the time and the text of a log line. Events pad their times with zeros.
func showsEvent(shown, line string) bool {
	when, text, _ := strings.Cut(line, "  ")
	at, err := time.ParseDuration(when)
	return err == nil && strings.Contains(shown, " "+promise.When(at)+"  "+text+"\n")
}

// durationNotes returns the lines of a report about the tiny durations of the config and of some clients.
func (r *Runner) durationNotes(ofClients []string) (l report.Lines) {
	l.Add("note", slices.Concat(r.Config.TinyDurations(), ofClients)...)
	r.toldTiny = r.toldTiny || len(l) > 0
	return l
}

// Settings lists the non-default settings that a failure needs. If those are not known, Live lists all. Run may have many
// random ones, and lists none.
func (r *Runner) Settings(a testrun.Attempt) string {
	all, head := r.Config.Differences(&a.Plan), "this run used "
	if a.Needs != nil {
		all = slices.DeleteFunc(all, func(s rounds.Difference) bool { return !slices.Contains(a.Needs, s.Name()) })
		head = "needed to reproduce this, but not necessarily wrong: "
	}
	if len(all) == 0 || a.Needs == nil && !r.Config.Live {
		return ""
	}
	return head + strings.Join(xslices.Map(all, rounds.Difference.String), ", ")
}
