package explanations

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/baseline"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

// innocent are the bugs of testdata/lines, whose older baseline entries name an innocent line.
var innocent = []struct{ bug, flags, code, line string }{
	{"leader", "--faults 'brief: 1s cut leader of invoices-0 | rest for 15s'", "acks-1", "app.py:15"},
	{"age", "--faults 'brief: 1s kill app-2 for 14s'", "other-code-path", "app.py:25"},
	{"marker", "--replicas 1 --faults 'brief: 1s kill app-1 before send for 1s'", "marked-before-output", "app.py:23"},
}

// copyOfExamples returns a copy of examples/mistakes that also has testdata/lines, so that a test can add baselines.
func copyOfExamples(t *testing.T) string {
	root := t.TempDir()
	dir := filepath.Join(root, "examples/mistakes")
	usertest.Must(t, os.CopyFS(dir, os.DirFS(suite.Path("examples/mistakes"))))
	usertest.Must(t, os.CopyFS(filepath.Join(dir, "lines"), os.DirFS(suite.Path(testdata, "lines"))))
	for _, name := range []string{"go.mod", "go.sum"} {
		usertest.Must(t, os.WriteFile(filepath.Join(root, name), []byte(usertest.Read(t, suite.Path(name))), 0o666))
	}
	return dir
}

func TestNoInnocentLineIsNamed(t *testing.T) {
	detect.Resume(t)
	installClients(t, benchOf(t))
	dir := copyOfExamples(t)
	for _, c := range innocent {
		r := try(t, filepath.Join(dir, "lines"), "BUG="+c.bug, c.flags).report()
		if r.Code != c.code || len(r.Lines) == 0 || r.Lines[0] != c.line {
			t.Errorf("%s: want the cause %s at %q:\n%s", c.bug, c.code, c.line, r.Text)
		}
	}
}

// Entries without these keys are those of earlier releases, which also compare the cause.
var versionKeys = regexp.MustCompile(`(?m)^ +(version|observed): .*\n`)

// Commit 6514e04b wrote testdata/baselines, each for the case in the file's first line. Many of these failures now get another cause
// or another line.
func TestABaselineOutlastsABetterExplanation(t *testing.T) {
	installClients(t, benchOf(t))
	files, err := filepath.Glob(suite.Path(testdata, "baselines", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d baselines: %v", len(files), err)
	}
	detect.Rows(t, xslices.Map(files, filepath.Base), func(t *testing.T, i int) bool {
		entries := usertest.Read(t, files[i])
		header, _, _ := strings.Cut(entries, "\n")
		words := strings.SplitN(header, " ", 4) // #, the service, a variable and the flags
		dir := filepath.Join(copyOfExamples(t), words[1])
		for _, text := range []string{entries, versionKeys.ReplaceAllString(entries, "")} {
			usertest.Must(t, os.WriteFile(filepath.Join(dir, baseline.FileName), []byte(text), 0o666))
			r := try(t, dir, words[2], words[3])
			if r.Verdict != "pass" || !slices.ContainsFunc(r.Accepted, func(a accepted) bool { return a.Runs > 0 }) {
				t.Errorf("want that the failure occurs, and is accepted by\n%s\n%s", text, r.Text)
			}
		}
		return true
	})
}
