package internal_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/testkit/trytest"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

func touch(t *testing.T, at time.Time, dir string, names ...string) {
	for _, name := range names {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, nil, 0o666); err != nil {
			t.Fatal(err)
		} else if err := os.Chtimes(file, at, at); err != nil {
			t.Fatal(err)
		}
	}
}

func TestTrialsThatOverlapGetFoldersOfTheirOwn(t *testing.T) {
	root, begun := t.TempDir(), time.Now().Add(-time.Hour)
	write := func(want string, meanwhile func()) {
		t.Helper()
		run := failedAt(ruling.Failure{})
		run.Timeline = func(string, string) ([]byte, error) {
			meanwhile()
			return nil, errors.ErrUnsupported
		}
		r := sketchWith(t, "none", report.Options{Artifacts: root, Begun: begun})
		if err := r.Conclude(&run); err != nil || r.Artifacts["output"] != report.OutputIn(filepath.Join(root, want)) {
			t.Fatalf("%v, %v, want %q", r.Artifacts, err, want)
		}
	}
	touch(t, begun.Add(-time.Second), root, "output.log")
	touch(t, time.Now(), root, ".lock") // of a trial that was just killed
	write("", func() { write("2", func() {}) })
	write("3", func() {})
	begun = time.Now()
	write("", func() {})
}

func TestOnlyTheFilesOfEarlierTrialsAreRemoved(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{root, filepath.Join(root, "2"), filepath.Join(root, "other-test")} {
		failedWith(t, report.Options{Artifacts: dir, Begun: time.Now()}).WritePage("a failure")
	}
	touch(t, time.Now(), root, "lcov.info") // the user's
	sketchWith(t, "none", report.Options{Artifacts: root, Begun: time.Now()}).RemoveEarlier()
	entries, _ := os.ReadDir(root)
	if got := xslices.Map(entries, os.DirEntry.Name); !slices.Equal(got, []string{"lcov.info", "other-test"}) {
		t.Errorf("the folder has %q", got)
	}
}

func TestOnlyTheUnchangedFilesOfAnEarlierRunAreRemoved(t *testing.T) {
	dir := t.TempDir()
	r := failedWith(t, report.Options{Artifacts: dir, Begun: time.Now()})
	r.WritePage("first")
	r.WritePage("second")
	trytest.Must(0, os.WriteFile(report.OutputIn(dir), []byte("notes"), 0o666))
	touch(t, time.Now(), dir, "lcov.info")
	for _, c := range [][2]string{{report.RecordIn(dir), ".trial-files lcov.info output.log run.json"}, {"", "lcov.info output.log"}, {"", "lcov.info output.log"}} {
		next := sketchWith(t, "none", report.Options{Artifacts: dir, Recorded: c[0], Begun: time.Now()})
		next.RemoveEarlier()
		if got := strings.Join(xslices.Map(trytest.Must(os.ReadDir(dir)), os.DirEntry.Name), " "); len(next.Notes) > 0 || got != c[1] {
			t.Errorf("replaying %q leaves %s, want %s; %v", c[0], got, c[1], next.Notes)
		}
	}
}
