package gobuild

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"trial/internal/testkit/tier"
)

func TestAPackageOfAnotherModuleHasItsOwnVersions(t *testing.T) {
	tier.Need(t, tier.Normal, "it starts go")
	const (
		main    = "package main\nimport _ \"example.com/lib\""
		lib     = "module example.com/lib"
		require = "\nrequire example.com/lib v1.0.0\n"
		ofTest  = "module test\ngo 1.26" + require + "replace example.com/lib => ../../new\n"
		usesApp = ofTest + "require app v0.0.0\nreplace app => ..\n"
	)
	type files = map[string]string
	vendored := files{"app/go.mod": "module app\ngo 1.16" + require, "app/vendor/example.com/lib/lib.go": "package lib",
		"app/vendor/modules.txt": "# example.com/lib v1.0.0\n## explicit\nexample.com/lib\n"}
	for name, x := range map[string]struct {
		command, goFlags, want string
		files                  files
	}{
		"a package":  {"go run ../cmd/x", "", "old", nil},
		"the root":   {"go run ..", "", "old", nil},
		"a file":     {"go run ../main.go", "", "old", nil},
		"-mod=mod":   {"../cmd/x", "-mod=mod", "old", nil},
		"-modfile":   {"go run ..", "-modfile=test.mod", "old", files{"app/test/test.mod": ofTest}},
		"vendor":     {"go run ..", "-mod=mod", "app/vendor/example.com/lib", vendored},
		"required":   {"go run ..", "", "old", files{"app/test/go.mod": usesApp}},
		"incomplete": {"go run ..", "", "new", files{"app/test/go.mod": usesApp, "app/go.mod": "module app"}},
		"workspaces": {"go run ..", "", "new", files{"app/go.work": "go 1.22\nuse .\nuse ../new", "app/test/go.work": "go 1.26\nuse ."}},
	} {
		all := files{"app/go.mod": "module app" + require + "replace example.com/lib => ../old", "app/main.go": main, "app/cmd/x/main.go": main,
			"app/test/go.mod": ofTest, "old/go.mod": lib, "old/lib.go": "package lib", "new/go.mod": lib, "new/lib.go": "package lib"}
		maps.Copy(all, x.files)
		root, tree := t.TempDir(), fstest.MapFS{}
		for file, text := range all {
			tree[file] = &fstest.MapFile{Data: []byte(text)}
		}
		err := os.CopyFS(root, tree)
		if err != nil {
			t.Fatal(err)
		}
		t.Setenv("GOFLAGS", x.goFlags)
		t.Setenv("GOWORK", "")
		t.Setenv("GOPROXY", "off")
		dir := filepath.Join(root, "app/test")
		p, _, _ := OfCommand(dir, strings.Fields(x.command))
		s, err := p.InOwnModule(t.Context(), dir).Sources(t.Context())
		if got := s.Files["example.com/lib/lib.go"]; got != filepath.Join(root, x.want, "lib.go") {
			t.Errorf("%s: the library is %q, want it in %s: %v", name, got, x.want, err)
		}
		if text, _ := os.ReadFile(filepath.Join(root, "app/go.mod")); string(text) != all["app/go.mod"] {
			t.Errorf("%s: go.mod has become\n%s", name, text)
		}
	}
}
