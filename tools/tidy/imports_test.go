package tidy

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestWrongImportsAreNoticed(t *testing.T) {
	for _, c := range []struct {
		file, imported string
		allowed        bool
	}{
		{"sim/p/p.go", Module + "/host", true},
		{"host/p/p.go", Module + "/sim", false},
		{"host/p/p_test.go", Module + "/sim", true},
		{"internal/p/p.go", Module + "/clock", false},
		{"try/p/p.go", Module + "/tools/site", false},
		{"try/dependencies.go", Module + "/cmd/simrun", true},
		{"try/other.go", Module + "/cmd/simrun", false},
		{"sim/service/p.go", Module + "/sim/linux", true},
		{"sim/linux/p.go", Module + "/sim/service/known", false},
		{"sim/p.go", Module + "/sim/cluster", false},
		{"checks/internal/blackbox/p/p.go", Module + "/checks/history", true},
		{"checks/internal/blackbox/p/p.go", Module + "/engine/kafka/view", false},
		{"checks/bytes/p.go", Module + "/internal/kafka/record", false},
		{"checks/internal/model/p/p.go", Module + "/engine/kafka/group", false},
		{"sim/service/baseline/p.go", Module + "/sim/service/causes", false},
		{"engine/kafka/p.go", "example.com/library", false},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, fstest.MapFS{c.file: {Data: fmt.Appendf(nil, "package p\nimport %q", c.imported)}}); err != nil {
			t.Fatal(err)
		}
		if bad := load(t, dir).Imports(); c.allowed != (len(bad) == 0) {
			t.Errorf("%s imports %s: %q", c.file, c.imported, bad)
		}
	}
}

func TestTheArchitectureShowsEachLayer(t *testing.T) {
	page, err := os.ReadFile(root0 + "/docs/inside/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	picture := strings.Fields(strings.Split(string(page), "```")[1])
	for _, folder := range layers {
		if !strings.Contains(folder, "/internal/") && !slices.Contains(picture, path.Base(folder)) {
			t.Errorf("the picture of the layers lacks %s", folder)
		}
	}
}
