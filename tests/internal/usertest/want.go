package usertest

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/service/baseline"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/testkit/pagetest"
)

// Want is the expected result of a test: its exit status, one finding in the data of its HTML report, and a pattern for its output.
// The zero value wants a pass. Unlike the sentences of a report, these survive a new wording.
type Want struct {
	isRed, isWarning     bool
	kind, subject, cause string
	events               []string
	output               string
}

// Pass and Fail want only an exit status. Lost and Repeated want a record without a side effect, or with several.
var (
	Pass, Fail     = Want{}, Want{isRed: true}
	Lost, Repeated = Failure(promise.Lost), Failure(promise.Repeated)
)

// Failure wants a test that fails with a finding of one kind.
func Failure[Kind ~string](kind Kind) Want { return Want{isRed: true, kind: string(kind)} }

// Warning wants a pass with a warning of one kind.
func Warning[Kind ~string](kind Kind) Want { return Want{isWarning: true, kind: string(kind)} }

// Gap wants a pass with a coverage gap.
func Gap(subject string) Want { return Warning(baseline.Incomplete).About(subject) }

// NothingChecked wants a test that fails because a part of it checked nothing.
func NothingChecked(subject string) Want { return Failure("nothing-checked").About(subject) }

// Red wants the test to fail, as a strict one does with a warning or a gap.
func (w Want) Red() Want { w.isRed = true; return w }

// About sets a pattern for the subject of the finding.
func (w Want) About(subject string) Want { w.subject = subject; return w }

// Because sets a pattern for the whole code of the finding's cause; see promise.Code.
func (w Want) Because(cause string) Want { w.cause = cause; return w }

// After sets events that the finding must have in this order. Each is a ledger.Kind, which a blank and a machine may follow.
func (w Want) After(events ...string) Want { w.events = events; return w }

// Saying sets a pattern for the output, as for Result.Match. It is for prefixes, commands, and names or texts from the user's code.
func (w Want) Saying(pattern string) Want { w.output = pattern; return w }

func (w Want) fits(s overview.Story) bool {
	events := w.events
	for _, step := range s.Steps {
		if len(events) > 0 && (events[0] == string(step.Kind) || events[0] == fmt.Sprint(step.Kind, " ", step.Machine)) {
			events = events[1:]
		}
	}
	return s.Warning == w.isWarning && s.Kind == w.kind && len(events) == 0 && regexp.MustCompile(w.subject).MatchString(s.Subject) &&
		(w.cause == "" || regexp.MustCompile("^("+w.cause+")$").MatchString(string(s.CauseCode)))
}

// Expect runs a command that ends with the flags of a test, and returns the groups of the pattern for its output.
func (f Folder) Expect(t testing.TB, line string, w Want) []string {
	t.Helper()
	if w.kind == "" {
		return f.Run(t, line).Expect(t, w)
	}
	return f.RunWithArtifacts(t, line, t.TempDir()).Expect(t, w)
}

// RunWithArtifacts runs a command that ends with the flags of a test, and keeps the artifacts of that test in a folder.
func (f Folder) RunWithArtifacts(t testing.TB, line, dir string) Result {
	t.Helper()
	r := f.Run(t, line+" -test.artifacts -test.outputdir="+escape.ShellWord(dir))
	r.artifacts = dir
	return r
}

// Expect returns the groups of the pattern for the output. If w has a finding, the test must have kept its artifacts.
func (r Result) Expect(t testing.TB, w Want) []string {
	t.Helper()
	if r.Failed != w.isRed {
		t.Fatalf("failed: %v, want %v:\n%s", r.Failed, w.isRed, r.Output)
	}
	if w.kind != "" {
		if found := r.Page(t).Stories; !slices.ContainsFunc(found, w.fits) {
			t.Fatalf("no finding matches %+v in\n%s\n%s", w, strings.Join(xslices.Map(found, values), "\n"), r.Output)
		}
	}
	return r.Match(t, w.output)
}

func values(s overview.Story) string {
	events := xslices.Map(s.Steps, func(x overview.Step) string { return fmt.Sprint(x.Kind, " ", x.Machine) })
	return fmt.Sprintf("warning %v, kind %q, subject %q, cause %q, events %q", s.Warning, s.Kind, s.Subject, s.CauseCode, events)
}

// Page returns the data of the only HTML report among the artifacts.
func (r Result) Page(t testing.TB) overview.Doc {
	t.Helper()
	var files []string
	Must(t, filepath.WalkDir(r.artifacts, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Base(path) == overview.FileName {
			files = append(files, path)
		}
		return err
	}))
	if len(files) != 1 {
		t.Fatalf("want one HTML report, got %q:\n%s", files, r.Output)
	}
	return pagetest.Read[overview.Doc](t, files[0])
}
