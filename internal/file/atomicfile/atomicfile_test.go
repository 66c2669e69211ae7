//go:build unix

package atomicfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantFile(t *testing.T, name, content string, mode fs.FileMode) {
	t.Helper()
	got, err := os.ReadFile(name)
	check(t, err)
	info, err := os.Lstat(name)
	check(t, err)
	if string(got) != content || info.Mode() != mode {
		t.Errorf("the file has %q and mode %v, want %q and %v", got, info.Mode(), content, mode)
	}
}

func TestSaveKeepsLinksAndModesAndDisturbsNoReader(t *testing.T) {
	name, link := filepath.Join(t.TempDir(), "file"), filepath.Join(t.TempDir(), "link")
	check(t, Save(name, nil))
	check(t, Write(name, []byte("old"), 0o660))
	check(t, os.Symlink(name, link))
	reader, err := os.Open(name)
	check(t, err)
	defer reader.Close()
	check(t, Save(link, []byte("new")))
	wantFile(t, name, "new", 0o660)
	old, err := io.ReadAll(reader)
	if string(old) != "old" {
		t.Errorf("an earlier reader got %q, %v", old, err)
	}
	check(t, Write(link, []byte("secret"), 0o600))
	wantFile(t, link, "secret", 0o600)
	wantFile(t, name, "new", 0o660)
}

func TestSaveWritesToAPipe(t *testing.T) {
	r, w, err := os.Pipe()
	check(t, err)
	defer r.Close()
	check(t, Save(fmt.Sprint("/dev/fd/", w.Fd()), []byte("text")))
	check(t, w.Close())
	got, err := io.ReadAll(r)
	if string(got) != "text" {
		t.Errorf("the pipe has %q, %v", got, err)
	}
}

func TestAFailureNamesTheFileAndLeavesNoDraft(t *testing.T) {
	dir := t.TempDir()
	folder, missing := filepath.Join(dir, "folder"), filepath.Join(dir, "missing", "file")
	check(t, os.Mkdir(folder, 0o777))
	err := Save(missing, nil)
	if !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), missing) {
		t.Errorf("in a missing folder: %v", err)
	}
	err = Write(folder, nil, 0o644)
	left, _ := os.ReadDir(dir)
	if err == nil || strings.Contains(err.Error(), DraftPrefix) || len(left) != 1 {
		t.Errorf("in place of a folder: %v; the files are %v", err, left)
	}
}
