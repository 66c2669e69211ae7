package report

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"trial/internal/xslices"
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

func TestOnlyTheFilesOfAnEarlierTrialAreRemoved(t *testing.T) {
	dir := t.TempDir()
	check := func(recorded string, want ...string) {
		t.Helper()
		removeArtifacts(dir, recorded)
		entries, _ := os.ReadDir(dir)
		if got := xslices.Map(entries, os.DirEntry.Name); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
	touch(t, time.Now(), dir, "notes.txt", recordFile)
	check("", "notes.txt", recordFile)
	touch(t, time.Now(), dir, outputFile, timelineFile, "n1.log")
	check(filepath.Join(dir, ".", recordFile), "notes.txt", outputFile, recordFile)
	check("", "notes.txt", outputFile)
}
