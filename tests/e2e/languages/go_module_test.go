//go:build linux && (amd64 || arm64)

package languages

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"trial/sim/service/gocode"
	"trial/sim/service/goprogram"
	"trial/tests/internal/example"
)

func folderWith(t *testing.T, files map[string]string) string {
	dir, tree := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	example.Must(0, os.CopyFS(dir, tree))
	return dir
}

// This test binary has the standard runtime, so it links the instrumenter itself.
func init() { goprogram.Instrument = gocode.Build }

// buildGo builds the package of a command. A process builds only once for the same words.
func buildGo(t *testing.T, dir, command string, env ...string) goprogram.Result {
	request, _ := goprogram.OfCommand(dir, env, strings.Fields(command))
	return example.Must(request.Build(t.Context()))
}

// Each copy of the library has its own error. So the compiler names the chosen copy, and nothing is linked.
func TestAPackageOfAnotherModuleHasItsOwnVersions(t *testing.T) {
	const (
		main    = "package main\nimport _ \"example.com/lib\""
		lib     = "module example.com/lib"
		broken  = "package lib\nvar _ = in_"
		require = "\nrequire example.com/lib v1.0.0\n"
		ofTest  = "module test\ngo 1.27" + require + "replace example.com/lib => ../../new\n"
		usesApp = ofTest + "require app v0.0.0\nreplace app => ..\n"
	)
	usualFlags := os.Getenv("GOFLAGS")
	type files = map[string]string
	vendored := files{"app/go.mod": "module app\ngo 1.16" + require, "app/vendor/example.com/lib/lib.go": broken + "vendor",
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
		"vendor":     {"go run ..", "-mod=mod", "vendor", vendored},
		"required":   {"go run ..", "", "old", files{"app/test/go.mod": usesApp}},
		"incomplete": {"go run ..", "", "new", files{"app/test/go.mod": usesApp, "app/go.mod": "module app"}},
		"workspaces": {"go run ..", "", "new", files{"app/go.work": "go 1.22\nuse .\nuse ../new", "app/test/go.work": "go 1.27\nuse ."}},
	} {
		all := files{"app/go.mod": "module app" + require + "replace example.com/lib => ../old", "app/main.go": main, "app/cmd/x/main.go": main,
			"app/test/go.mod": ofTest, "old/go.mod": lib, "old/lib.go": broken + "old", "new/go.mod": lib, "new/lib.go": broken + "new"}
		maps.Copy(all, x.files)
		root := folderWith(t, all)
		t.Setenv("GOFLAGS", usualFlags+" "+x.goFlags)
		t.Setenv("GOWORK", "")
		t.Setenv("GOPROXY", "off")
		built := buildGo(t, filepath.Join(root, "app/test"), x.command)
		if !strings.Contains(built.Error, "undefined: in_"+x.want) {
			t.Errorf("%s: want the library in %s, got %+v", name, x.want, built)
		}
		if text, _ := os.ReadFile(filepath.Join(root, "app/go.mod")); string(text) != all["app/go.mod"] {
			t.Errorf("%s: go.mod has become\n%s", name, text)
		}
	}
}

// The report of a shard has the checksums of the sources.
func TestSourcesHaveEmbeddedFilesAndReplacedModules(t *testing.T) {
	t.Setenv("TRIAL_CACHE", t.TempDir())
	dir := folderWith(t, map[string]string{
		"app/go.mod":       "module app\ngo 1.22\nrequire example.com/lib v1.2.0\nreplace example.com/lib => ../fork",
		"app/main.go":      "package main\nimport (_ \"embed\"; _ \"example.com/lib\")\n//go:embed sql/a.sql\nvar s string\nfunc main() {}",
		"app/main_test.go": "package main",
		"app/tagged.go":    "//go:build chosen\n\npackage main",
		"app/sql/a.sql":    "select 1",
		"app/unused/a.go":  "package unused",
		"fork/go.mod":      "module example.com/lib",
		"fork/lib.go":      "package lib",
	})
	given := example.Try(t, dir+"/app", example.Copies+"--shard 1/2 --code off -- go run -tags=chosen .").Part.Digest.Given
	var files []string
	for _, name := range slices.Sorted(maps.Keys(given)) {
		file := strings.TrimSuffix(name, " of app")
		if strings.Contains(file, "/") && !strings.Contains(file, " ") {
			files = append(files, file)
		}
	}
	language := fmt.Sprintf("%.6x", sha256.Sum256([]byte("1.22")))
	if strings.Join(files, " ") != "app/main.go app/sql/a.sql app/tagged.go example.com/lib/lib.go" || given["the module app of app"] != language {
		t.Error(given)
	}
}

func TestWithoutASecondBuildThePlainProgramRuns(t *testing.T) {
	goprogram.Instrument = nil
	defer func() { goprogram.Instrument = gocode.Build }()
	dir := t.TempDir()
	t.Setenv("TRIAL_CACHE", t.TempDir())
	example.Must(0, os.CopyFS(dir, fstest.MapFS{"go.mod": {Data: []byte("module app")}, "main.go": {Data: []byte("package main\nfunc main() {}")}}))
	if built := buildGo(t, dir, "go run ."); built.Path == "" || built.Error != "" || built.Unwatched == "" {
		t.Errorf("%+v", built)
	}
}
