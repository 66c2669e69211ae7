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
	claim := func(want string) {
		t.Helper()
		if dir, err := claimFolder(root, begun); err != nil || dir != filepath.Join(root, want) {
			t.Errorf("%s, %v, want %q", dir, err, want)
		}
	}
	touch(t, begun.Add(-time.Second), root, outputFile, lockFile) // of a trial that was killed long ago
	claim("")
	claim("2") // the first one still writes
	touch(t, begun.Add(time.Second), root, outputFile)
	if err := os.Remove(filepath.Join(root, lockFile)); err != nil {
		t.Fatal(err)
	}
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
