package report

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyTheUnchangedFilesOfAnEarlierRunAreRemoved(t *testing.T) {
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	err := errors.Join(saveOwn(dir, "page.html", []byte("first")), saveOwn(dir, "page.html", []byte("second")), saveOwn(dir, "run.json", nil), saveOwn(dir, "edited.log", nil),
		os.WriteFile(in("edited.log"), []byte("notes"), 0o666), os.WriteFile(in("lcov.info"), nil, 0o666))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{{in("run.json"), ".trial-files edited.log lcov.info run.json"}, {"", "edited.log lcov.info"}, {"", "edited.log lcov.info"}} {
		err := removeOwnFiles(dir, c[0])
		left, _ := filepath.Glob(in("*"))
		if got := strings.ReplaceAll(strings.Join(left, " "), dir+string(filepath.Separator), ""); err != nil || got != c[1] {
			t.Errorf("keeping %q leaves %s, want %s; %v", c[0], got, c[1], err)
		}
	}
}
