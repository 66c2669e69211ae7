package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/atomicfile"
	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/report/overview"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
)

// rerunForReport returns the run that a report shows: again, or else a traced run of the input. was is the failure before shrinking;
// it is returned if there is no need or no way to rerun.
func (r *runner) rerunForReport(t testing.TB, in input, again, was *outcome) *outcome {
	t.Helper()
	if again == nil && (r.cfg.live && !gotest.KeepsArtifacts() || !r.repeats() || was.endsTest()) {
		return was
	} else if again == nil {
		again = new(r.runForReport(t, in))
	}
	if again.key() == was.key() {
		return again
	} else if again.key() != timedOut && again.key() != noProcess { // this must not happen; if it does, report the failure that was really found
		t.Errorf("internal error: the shrunk run failed with %q instead of %q", again.key(), was.key())
	}
	return was
}

// runForReport runs an input with its story and its artifacts.
func (r *runner) runForReport(t testing.TB, in input) outcome {
	t.Helper()
	a, files := in.attempt, r.files(t, in.plan.Seed, cmp.Or(in.replay, in.variables()))
	traced := func(a attempt) outcome { return r.traced(t, a, files) }
	again := r.explained(a, traced(a), traced)
	if gotest.KeepsArtifacts() && r.procs != nil && again.key() != "" && !exists(files.Page) { // its process has crashed
		files.Trace, files.Crash = "", &again.fails[0]
		traced(a)
	}
	return again
}

// report prints a failure: the verdict, the faults that are needed, the command that replays it, and the paths of plan and trace.
func (r *runner) report(t testing.TB, in input, o, was *outcome, how shrinking) {
	t.Helper()
	a, replay := in.attempt, cmp.Or(in.replay, in.variables())
	name := filepath.Join(t.ArtifactDir(), plan.SeedString(a.plan.Seed))
	var b strings.Builder
	b.WriteString(r.describe(a, o, was, how))
	if in.isVariant {
		b.WriteString("from:   the regression case " + in.stored + " passes, but this variant of its faults fails\n")
	} else if in.stored != "" {
		b.WriteString(gotest.KeptLine(in.stored))
	}
	if r.cfg.live && !r.procs.deterministic() {
		b.WriteString("note:   without the deterministic runtime, the replay injects the same faults, but the clients may behave differently\n")
	}
	b.WriteString("replay: " + r.line(replay))
	story := escape.Text(b.String())
	if err := atomicfile.Save(name+".plan", []byte(a.text(story))); err != nil {
		t.Errorf("cannot write the plan: %v", err)
	}
	if err := r.keepOutput(name, o); err != nil {
		t.Errorf("cannot write the output: %v", err)
	}
	if !gotest.KeepsArtifacts() {
		t.Errorf("%s\nhint:   add -artifacts for an HTML report, the trace, and a command that accepts this as a known failure", story)
		return
	}
	r.showFailure(in, o, overview.Failed, filepath.Join(filepath.Dir(name), pageName))
	files := "\ntrace:  " + name + ".trace"
	if page := filepath.Join(filepath.Dir(name), pageName); exists(page) {
		files += "\nsee:    " + page
	}
	t.Errorf("%s\nor:     %s%s", story, r.line(gotest.EnvPlan+"="+name+".plan"), files)
}

// describe returns what has failed in an outcome, and under which faults. was is the outcome before shrinking.
func (r *runner) describe(a attempt, o, was *outcome, how shrinking) string {
	var b strings.Builder
	r.ignored.addRun(&a.plan, o)
	fmt.Fprintf(&b, "%v\n", o.printed(0))
	for _, l := range o.Stack {
		b.WriteString("  " + l + "\n")
	}
	if o.key() == losslessKey {
		b.WriteString(o.story)
	}
	for i := 1; i < len(o.fails); i++ {
		if o.followsLoss(i) { // it has no time of its own
			fmt.Fprintf(&b, "also:   %s\n", o.printed(i).Text)
		} else {
			fmt.Fprintf(&b, "also:   %v\n", o.printed(i))
		}
	}
	if o.key() != losslessKey && !o.repeatsLoss() {
		b.WriteString(o.story)
	}
	for _, l := range o.SkippedShares {
		b.WriteString("note:   " + l + " in Config.Groups\n")
	}
	b.WriteString(r.durationNotes(o.TinyDurations))
	if len(o.outside) > 0 {
		b.WriteString("note:   " + o.realServers() + "\n")
	}
	b.WriteString(o.clockNotes())
	b.WriteString(o.access())
	b.WriteString(o.faultsExcept(len(was.struck()), how.runs, o.faultsInEvents()))
	b.WriteString(o.reduced(a.sizes))
	b.WriteString(o.codeLine())
	b.WriteString(how.note)
	if numbers := a.round.Numbers(); numbers != "" && !a.round.StartsEmpty() {
		b.WriteString("config: this run used " + numbers + "; to prevent that, set these numbers in the Config\n")
	}
	b.WriteString(r.settings(a))
	b.WriteString(engineLimits(a.plan.Engine, o.result.Notes))
	unseen := xslices.Filter(o.Ends, func(l string) bool { return !showsEvent(b.String(), l) })
	for _, l := range slices.Concat(unseen, o.lines) {
		b.WriteString("log:    " + l + "\n")
	}
	for _, l := range o.output[max(0, len(o.output)-fewLines):] {
		b.WriteString("output: " + l + "\n")
	}
	return b.String()
}

// files returns the artifacts of a failed run, in the folder that go test gives to the test.
func (r *runner) files(t testing.TB, seed uint64, replay string) artifacts {
	a := artifacts{Story: !r.cfg.live}
	if gotest.KeepsArtifacts() {
		a.Trace = filepath.Join(t.ArtifactDir(), plan.SeedString(seed)+".trace")
		a.Page, a.Title, a.Replay = filepath.Join(t.ArtifactDir(), pageName), t.Name(), r.line(replay)
	}
	return a
}

// keepOutput writes all that the test and its services have printed, and moves the trace and the timeline of a run
// that cannot be repeated.
func (r *runner) keepOutput(name string, o *outcome) error {
	if !gotest.KeepsArtifacts() || !r.cfg.live {
		return nil
	}
	err := atomicfile.Save(name+".log", []byte(strings.Join(o.output, "\n")+"\n"))
	if r.repeats() && !o.endsTest() || o.files.Trace == "" {
		return err
	}
	page := copyFile(o.files.Page, filepath.Join(filepath.Dir(name), pageName))
	if errors.Is(page, fs.ErrNotExist) {
		page = nil // the process of the run has crashed
	}
	return errors.Join(err, copyFile(o.files.Trace, name+".trace"), page)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// pageName is the name of a timeline among the artifacts of a subtest.
const pageName = "timeline.html"

func count(n int, what string) string { return phrase.Count(n, what) }

// showsEvent reports whether a report has an event with the time and the text of a log line. Events pad their times with zeros.
func showsEvent(report, line string) bool {
	when, text, _ := strings.Cut(line, "  ")
	at, err := time.ParseDuration(when)
	return err == nil && strings.Contains(report, " "+promise.When(at)+"  "+text+"\n")
}

// durationNotes returns the lines of a report about the tiny durations of the config and of some clients.
func (r *runner) durationNotes(ofClients []string) (text string) {
	for _, sentence := range slices.Concat(r.cfg.tinyDurations(), ofClients) {
		text += "note:   " + sentence + "\n"
		r.toldTiny = true
	}
	return text
}

// settings lists the non-default settings that a failure needs. If those are not known, Live lists all. Run may have many
// random ones, and lists none.
func (r *runner) settings(a attempt) string {
	all, head := r.cfg.differences(&a.plan), "config: this run used "
	if a.needs != nil {
		all = slices.DeleteFunc(all, func(s rounds.Difference) bool { return !slices.Contains(a.needs, s.Name()) })
		head = "config: needed to reproduce this, but not necessarily wrong: "
	}
	if len(all) == 0 || a.needs == nil && !r.cfg.live {
		return ""
	}
	return head + strings.Join(xslices.Map(all, rounds.Difference.String), ", ") + "\n"
}
