package report

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"trial/internal/data/xslices"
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
	claim := func(want string) (release func()) {
		t.Helper()
		dir, release, err := claimFolder(root, begun)
		if err != nil || dir != filepath.Join(root, want) {
			t.Fatalf("%s, %v, want %q", dir, err, want)
		}
		t.Cleanup(release)
		return release
	}
	touch(t, begun.Add(-time.Second), root, outputFile)
	touch(t, time.Now(), root, lockFile) // of a trial that was just killed
	release := claim("")
	claim("2") // the first one still writes
	touch(t, begun.Add(time.Second), root, outputFile)
	release()
	claim("3")
	begun = time.Now()
	claim("")
}

func TestOnlyTheFilesOfEarlierTrialsAreRemoved(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{root, filepath.Join(root, "2"), filepath.Join(root, "other-test")} {
		failedWith(t, Options{Artifacts: dir, Begun: time.Now()}).WritePage("a failure")
	}
	touch(t, time.Now(), root, lcovFile) // the user's
	r := sketch(t, "none")
	r.options = Options{Artifacts: root, Begun: time.Now()}
	r.RemoveEarlier()
	entries, _ := os.ReadDir(root)
	if got := xslices.Map(entries, os.DirEntry.Name); !slices.Equal(got, []string{lcovFile, "other-test"}) {
		t.Errorf("the folder has %q", got)
	}
}
