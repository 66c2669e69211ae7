package simtest

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/atomicfile"
	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/report/overview"
	"trial/internal/service/promise"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
)

// rerunForReport returns the run that a report shows: again, or else a traced run of the input. was is the failure before shrinking;
// it is returned if there is no need or no way to rerun.
func (r *runner) rerunForReport(t testing.TB, in input, again, was *outcome) *outcome {
	t.Helper()
	if again == nil && (r.live && !gotest.KeepsArtifacts() || !r.repeats() || was.endsTest()) {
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
	traced := func(a attempt) outcome {
		o, err := r.traced(a, files)
		if err != nil {
			t.Errorf("cannot write the trace: %v", err)
		}
		return o
	}
	again := r.explained(a, traced(a), traced)
	if gotest.KeepsArtifacts() && again.key() != "" && !exists(files.Page) { // its process has crashed
		f := again.fails[0]
		files.Trace, files.Crash = "", &note{At: f.at, Key: f.key, Text: f.text}
		r.exec(a, files, "")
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
	if r.live && !r.deterministic() {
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
	for _, l := range o.stack {
		b.WriteString("  " + l + "\n")
	}
	if o.key() == losslessKey {
		b.WriteString(o.story)
	}
	for i := 1; i < len(o.fails); i++ {
		if o.followsLoss(i) { // it has no time of its own
			fmt.Fprintf(&b, "also:   %s\n", o.printed(i).text)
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
	unseen := xslices.Filter(o.ends, func(l string) bool { return !showsEvent(b.String(), l) })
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
	a := artifacts{Trace: filepath.Join(t.ArtifactDir(), plan.SeedString(seed)+".trace"), Story: !r.live}
	if gotest.KeepsArtifacts() {
		a.Page, a.Title, a.Replay = filepath.Join(t.ArtifactDir(), pageName), t.Name(), r.line(replay)
	}
	return a
}

// repeats reports whether a second run of an attempt is the same.
func (r *runner) repeats() bool { return !r.live || r.deterministic() && r.procs != nil }

// fewLines is the number of lines of the service's output in a report.
const fewLines = 10

// keepOutput writes all that the test and its services have printed, and moves the trace and the timeline of a run
// that cannot be repeated.
func (r *runner) keepOutput(name string, o *outcome) error {
	if !gotest.KeepsArtifacts() || !r.live {
		return nil
	}
	err := atomicfile.Save(name+".log", []byte(strings.Join(o.output, "\n")+"\n"))
	if r.repeats() && !o.endsTest() || o.files.Trace == "" {
		return err
	}
	page := move(o.files.Page, filepath.Join(filepath.Dir(name), pageName))
	if errors.Is(page, fs.ErrNotExist) {
		page = nil // the process of the run has crashed
	}
	return errors.Join(err, move(o.files.Trace, name+".trace"), page)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// move copies a file, since the folder of the artifacts may be on another disk.
func move(from, to string) error {
	b, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return atomicfile.Save(to, b)
}

// pageName is the name of a timeline among the artifacts of a subtest.
const pageName = "timeline.html"

// traced repeats an attempt and writes its trace.
func (r *runner) traced(a attempt, files artifacts) (outcome, error) {
	if r.live {
		return r.exec(a, files, ""), nil
	} else if !gotest.KeepsArtifacts() {
		return r.runWith(a, nil, files, ""), nil
	}
	f, err := os.Create(files.Trace)
	if err != nil {
		return r.run(a, nil, ""), err
	}
	w := bufio.NewWriter(f)
	o := r.runWith(a, w, files, "")
	err = w.Flush()
	if e := f.Close(); err == nil {
		err = e
	}
	return o, err
}

// struck returns the faults of the report, without the lines that end faults.
func (o *outcome) struck() promise.Faults {
	return xslices.Filter(o.script.story, func(e promise.Fault) bool { return e.Own >= 0 })
}

// faults counts and lists the faults of a failure. used is shrinking.runs.
func (o *outcome) faults(before, used int) string { return o.faultsExcept(before, used, nil) }

// faultsExcept is faults, but does not list those that are shown already.
func (o *outcome) faultsExcept(before, used int, shown promise.Faults) string {
	n := len(o.struck())
	if n == 0 && (before == 0 || used <= 0) {
		return "0 faults injected\n"
	}
	head := count(n, "fault") + " injected"
	if used > 0 && n < before {
		head += fmt.Sprintf(" (shrunk from %d in %s)", before, count(used, "run"))
	}
	others := xslices.Filter(o.script.story, func(f promise.Fault) bool {
		return !slices.ContainsFunc(shown, func(s promise.Fault) bool { return s.At == f.At && s.Text == f.Text })
	})
	left := xslices.Count(others, func(f promise.Fault) bool { return f.Own >= 0 })
	switch isLong := n > fewFaults && !(o.live && testing.Verbose()); {
	case left == 0:
		return head + "\n"
	case isLong && o.live && used <= 0 && (!o.repeats || o.endsTest()):
		return head + "; go test -v lists them\n"
	case isLong && used < 0:
		return head + ", not shrunk; the replay command lists them, and shrinks them if you remove SIM_SHRUNK\n"
	case isLong && o.live && used > 0 && n >= before:
		return fmt.Sprintf("%s; shrinking removed none in %s, and go test -v lists them\n", head, count(used, "run"))
	case left < n:
		head += "; not shown above"
	}
	return head + ":\n" + o.script.faultList(others)
}

// reduced says which sizes shrinking has made smaller.
func (o *outcome) reduced(sizes []size) string {
	var all []string
	for _, z := range o.script.sizes {
		i := slices.IndexFunc(sizes, func(x size) bool { return x.what == z.what })
		if i < 0 || sizes[i].n >= z.n {
			continue
		}
		if name, ok := strings.CutPrefix(z.what, copiesKey+" "); ok {
			all = append(all, fmt.Sprintf("%s of %s instead of %d", count(sizes[i].n, "instance"), name, z.n))
		} else {
			all = append(all, fmt.Sprintf("Count(%d) = %d", z.n, sizes[i].n))
		}
	}
	if len(all) == 0 {
		return ""
	}
	return "shrunk: the replay uses " + strings.Join(all, ", ") + "\n"
}

// fewFaults is the number of faults that are printed even if they were not shrunk.
const fewFaults = 3

func count(n int, what string) string { return phrase.Count(n, what) }

// line returns the command that runs this test with the given environment variable.
func (r *runner) line(env string) string {
	if r.drawn != nil {
		return strings.TrimSpace(gotest.Command(env, r.name) + " " + r.drawn.Replay)
	}
	return gotest.Command(env, r.name)
}
