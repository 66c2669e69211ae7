package internal_test

import (
	"os"
	"testing"
	"testing/fstest"

	"trial/sim/linux"
	"trial/sim/testkit/trytest"
	"trial/try/internal/report"
	"trial/try/internal/world"
)

// covered returns the report of a pass that has run some lines of a file, and its LCOV.
func covered(t *testing.T, file string, lines linux.FileCoverage) (rep *report.Report, lcov string) {
	rep, _ = concluded(t, sketchWith(t, "none", report.Options{Artifacts: t.TempDir()}), ended(world.Outcome{Code: linux.Coverage{"app": {file: lines}}}))
	return rep, trytest.ReadText(t, rep.Artifacts["lcov"])
}

func TestAPassNamesTheHandlersThatNeverRan(t *testing.T) {
	rep, lcov := covered(t, "src/billing.py", linux.FileCoverage{3: {Reached: true}, 41: {Handler: true}, 50: {Reached: true, Handler: true, Handled: true}})
	match(t, rep.VerboseText(), `\ncode: +2 of 3 lines .* 1 of 2 error handlers .* never ran: billing.py:41\n`)
	match(t, lcov, "^TN:\nSF:src/billing.py\nDA:3,1\nDA:41,0\nBRDA:41,0,0,0\nDA:50,1\nBRDA:50,0,0,1\nBRF:2\nBRH:1\nLF:3\nLH:2\nend_of_record\n$")
}

func TestALineThatHasRunHasATakenBranch(t *testing.T) {
	_, lcov := covered(t, "app.js", linux.FileCoverage{7: {Reached: true, Handler: true}})
	match(t, lcov, "DA:7,1\nBRDA:7,0,0,0\nBRDA:7,0,1,1\nBRF:2\nBRH:1\n")
}

// sourcesWith returns the sources of a project whose files have one line each.
func sourcesWith(t *testing.T, names ...string) (x *report.Sources, dir string) {
	s, files := sketch(t, "none").spec, fstest.MapFS{}
	for _, name := range names {
		files[name] = &fstest.MapFile{Data: []byte("work()\n")}
	}
	trytest.Must(0, os.CopyFS(s.Dir, files))
	return report.NewSources(s), s.Dir
}

func TestAFileOfAnImageIsTheClosestOneOfTheProject(t *testing.T) {
	x, _ := sourcesWith(t, "a/main.py", "main.py", "src/shop/main.py", "a/twin.py", "b/twin.py")
	for name, want := range map[string]string{"/in-image/main.py": "main.py", "/in-image/shop/main.py": "src/shop/main.py", "/in-image/twin.py": "/in-image/twin.py"} {
		if got := x.Find("app", name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
