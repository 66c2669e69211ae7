package tidy

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestTheGroundDoesNotImportTheTop(t *testing.T) { report(t, ours(t).Ground()) }

func TestAnImportOfTheTopIsNoticed(t *testing.T) {
	dir := t.TempDir()
	file := &fstest.MapFile{Data: fmt.Appendf(nil, "package p\nimport (%q; %q)", Module+"/sim", Module+"/clock")}
	err := os.CopyFS(dir, fstest.MapFS{"internal/p/p.go": file, "internal/p/p_test.go": file, "internal/dev/p/p.go": file})
	if err != nil {
		t.Fatal(err)
	}
	bad := load(t, dir).Ground()
	if len(bad) != 1 || !strings.Contains(bad[0], "internal/p must not import sim;") {
		t.Errorf("%q", bad)
	}
}
