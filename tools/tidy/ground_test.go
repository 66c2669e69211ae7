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
	tool := &fstest.MapFile{Data: fmt.Appendf(nil, "package p\nimport %q", Module+"/tools/site")}
	err := os.CopyFS(dir, fstest.MapFS{"internal/p/p.go": file, "internal/p/p_test.go": file, "tools/p/p.go": file, "tools/p/q.go": tool, "try/q.go": tool})
	if err != nil {
		t.Fatal(err)
	}
	bad := load(t, dir).Ground()
	if len(bad) != 2 || !strings.Contains(bad[1], "try must not import tools/site;") || !strings.Contains(bad[0], "internal/p must not import sim;") {
		t.Errorf("%q", bad)
	}
}
