package detruntime

import (
	"errors"
	"go/build"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// installed is the Go that has built this test.
var installed = Toolchain{Root: build.Default.GOROOT, Version: runtime.Version()}

// This test fails if the source of the installed Go lacks the anchor of an edit. GOTOOLCHAIN=go1.27.5 checks another version,
// which the go command downloads.
func TestEveryEditFitsTheInstalledGo(t *testing.T) {
	tool := installed
	files, err := patch(tool)
	if err != nil {
		t.Fatalf("%s: %v", tool.Version, err)
	}
	for name, text := range files {
		original, err := os.ReadFile(filepath.Join(tool.Root, "src", filepath.FromSlash(name)))
		if err == nil && string(original) == text {
			t.Errorf("%s is not changed", name)
		}
	}
	for _, e := range edits {
		if e.why == "" || e.text+e.before+e.after == "" {
			t.Errorf("%s: the edit of %q has no reason or no text", e.file, e.anchor)
		}
	}
}

func TestAnotherGoSourceIsReported(t *testing.T) {
	tool := installed
	tool.Root = sourceWithout(t, tool, "func (p *Pool) Get() any {")
	dir := t.TempDir()
	_, err := Write(dir, tool, nil)
	var unsupported *UnsupportedError
	if !errors.As(err, &unsupported) || len(unsupported.Missing) != 1 {
		t.Fatalf("got %v, want one missing anchor", err)
	}
	for _, want := range []string{"sync/pool.go", "found 0 times instead of 1", "func (p *Pool) Get() any {", "new object each time"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q is not in the message:\n%v", want, err)
		}
	}
	if written, _ := os.ReadDir(dir); len(written) > 0 {
		t.Errorf("files were written: %v", written)
	}
}

// sourceWithout makes a GOROOT with the files that are edited. They do not have the given text.
func sourceWithout(t *testing.T, tool Toolchain, text string) string {
	t.Helper()
	root := t.TempDir()
	files, err := patch(tool)
	if err != nil {
		t.Fatal(err)
	}
	for name := range files {
		name = filepath.Join("src", filepath.FromSlash(name))
		original, err := os.ReadFile(filepath.Join(tool.Root, name))
		if errors.Is(err, os.ErrNotExist) {
			continue // it is a new file
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := writeFile(filepath.Join(root, name), strings.ReplaceAll(string(original), text, "")); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestOverlayIsWrittenOnceAndRepaired(t *testing.T) {
	tool, dir := installed, t.TempDir()
	overlay, err := Write(dir, tool, nil)
	if err != nil {
		t.Fatal(err)
	}
	replace, err := readOverlay(overlay, "/")
	if err != nil {
		t.Fatal(err)
	}
	proc := replace[filepath.Join(tool.Root, "src", "runtime", "proc.go")]
	before, err := os.Stat(proc)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(replace[filepath.Join(tool.Root, "src", "runtime", "det_locks.go")]); err != nil {
		t.Fatal(err)
	}
	again, err := Write(dir, tool, nil)
	if err != nil || again != overlay {
		t.Errorf("the second call wrote %s (%v), the first %s", again, err, overlay)
	}
	if after, err := os.Stat(proc); err != nil || !os.SameFile(before, after) {
		t.Errorf("proc.go was written again: %v", err)
	}
	for from, to := range replace {
		if _, err := os.Stat(to); err != nil {
			t.Errorf("%s: %v", from, err)
		}
	}
}

func TestUnusedRuntimesAreRemoved(t *testing.T) {
	tool, dir := installed, t.TempDir()
	overlay, err := Write(dir, tool, nil)
	if err != nil {
		t.Fatal(err)
	}
	age := func(name string, by time.Duration) string {
		name = filepath.Join(dir, name)
		when := time.Now().Add(-by)
		if err := errors.Join(os.MkdirAll(name, 0o755), os.WriteFile(filepath.Join(name, usedFile), nil, 0o600), os.Chtimes(filepath.Join(name, usedFile), when, when)); err != nil {
			t.Fatal(err)
		}
		return name
	}
	unused, recent := age("go1.26.0-old", keepUnused+time.Hour), age("go1.26.0-new", keepUnused-time.Hour)
	age(filepath.Base(filepath.Dir(overlay)), keepUnused-time.Hour)
	if _, err := Write(dir, tool, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(unused); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("an unused runtime is still there: %v", err)
	}
	if _, err := os.Stat(recent); err != nil {
		t.Error(err)
	}
	info, err := os.Stat(filepath.Join(filepath.Dir(overlay), usedFile))
	if err != nil || time.Since(info.ModTime()) > time.Minute {
		t.Errorf("the runtime in use is not marked: %v", err)
	}
}

func TestAnUnknownCompilerGetsOnlyCommonFlags(t *testing.T) {
	if flags := quickCompile(Toolchain{Root: t.TempDir()}, 16); flags != "-dwarf=false" {
		t.Errorf("an unknown compiler on many cores gets %q", flags)
	}
}

// The go command ignores a pattern of -gcflags that matches no package.
func TestPackagesThatAreNotInlinedExist(t *testing.T) {
	for _, pattern := range notInlined {
		if folder, isOwn := strings.CutPrefix(strings.TrimSuffix(pattern, "/..."), module+"/"); isOwn {
			if _, err := os.Stat(filepath.Join("../..", folder)); err != nil {
				t.Error(err)
			}
		} else if !strings.HasPrefix(pattern, "github.com/") {
			t.Errorf("%s is not in the module %s", pattern, module)
		}
	}
}
