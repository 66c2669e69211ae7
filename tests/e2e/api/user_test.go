// Package api_test shows that the supported Go packages serve a user: they work in a plain go test of another module, go doc
// explains them, and they are cheap to build.
package api_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

// userModule returns a new module with the tests of testdata/user. The module of the suites cannot stand for it: it may import
// internal packages, and Live takes functions below the path "trial" for its own.
func userModule(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	err := errors.Join(os.CopyFS(dir, os.DirFS("testdata/user")),
		os.CopyFS(filepath.Join(dir, "billing"), os.DirFS(suite.Path("examples/programs/billing"))),
		copyTo(dir, suite.Path("go.mod")), copyTo(dir, suite.Path("go.sum")), copyTo(dir, suite.Path("examples/engines/serve.yaml")))
	if err != nil {
		t.Fatal(err)
	}
	suite.Must(t, exec.Command("go", "mod", "edit", "-C", dir, "-module=example.com/shop", "-require=trial@v0.0.0", "-replace=trial="+suite.Path(),
		"-require=example.com/ownengine@v0.0.0", "-replace=example.com/ownengine="+suite.Path("examples/ownengine")))
	return dir
}

func copyTo(dir, file string) error {
	text, err := os.ReadFile(file)
	return errors.Join(err, os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o666))
}

// goTest runs the tests of a module without the variables that change runs, and returns their output.
func goTest(t *testing.T, dir string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "test", "-v", "-timeout=30m", "./...")
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "SIM_") })
	return suite.Must(t, cmd)
}

func TestTheTestsOfAnotherModulePass(t *testing.T) {
	simrun, dir := suite.Simrun(t), userModule(t)
	t.Setenv("TRIAL_SIMRUN", simrun)
	t.Setenv("PATH", filepath.Dir(simrun)+string(os.PathListSeparator)+os.Getenv("PATH")) // for serve.yaml
	output := goTest(t, dir)
	draws := regexp.MustCompile(`seed 42 draws \d+`).FindAllString(output, -1)
	if len(draws) != 2 || draws[0] != draws[1] {
		t.Errorf("Logf of Run and Live must print one seed and one random number: %q", draws)
	}
	for _, caller := range []string{"Fuzz", "gen.Run"} {
		if !strings.Contains(output, caller+" has reached a broker") {
			t.Errorf("%s has not run its function of Live", caller)
		}
	}
	if t.Failed() {
		t.Log(output)
	}
}
