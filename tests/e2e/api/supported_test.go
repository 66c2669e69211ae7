package api_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
	"trial/tools/tidy"
)

// inModule matches the examples that are part of Trial's own module, where they could import internal packages.
var inModule = []string{
	"examples/cluster/*.go", "examples/cluster/*.go", "examples/property/*.go", "sim/cluster/example_test.go", "sim/simtest/example_*_test.go",
	"sim/bubble/example_test.go", "sim/simtest/kfake_test.go", "tests/e2e/bubble/kfake_*_test.go",
}

// The examples guard the supported API, so they must use all of its packages, and no others.
func TestOtherModulesBuildTheExamplesOfEachSupportedPackage(t *testing.T) {
	user := userModule(t)
	for _, pattern := range inModule {
		dir := filepath.Join(user, filepath.Dir(pattern))
		files, _ := filepath.Glob(suite.Path(pattern))
		if err := os.MkdirAll(dir, 0o777); err != nil || len(files) == 0 {
			t.Fatalf("%s matches %d files: %v", pattern, len(files), err)
		}
		for _, file := range files {
			if err := copyTo(dir, file); err != nil {
				t.Fatal(err)
			}
		}
	}
	var imported []string
	for _, dir := range []string{user, suite.Path("examples/ownengine"), suite.Path("examples/raftkv")} {
		suite.Must(t, exec.Command("go", "vet", "-C", dir, "./..."))
		const imports = `{{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}`
		for path := range strings.FieldsSeq(suite.Must(t, exec.Command("go", "list", "-C", dir, "-f", imports, "./..."))) {
			if pkg, ours := strings.CutPrefix(path, "trial/"); ours {
				imported = append(imported, pkg)
			}
		}
	}
	supported, err := tidy.Supported(suite.Path())
	if err != nil {
		t.Fatal(err)
	}
	supported = append(supported, "sim", "engine/kafka/view") // the reference names them below its table
	slices.Sort(supported)
	slices.Sort(imported)
	if imported = slices.Compact(imported); !slices.Equal(imported, supported) {
		t.Errorf("the examples import\n%s\nbut docs/reference/go.md supports\n%s", imported, supported)
	}
}
