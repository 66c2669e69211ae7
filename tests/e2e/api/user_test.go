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
	dir := module(t, map[string]string{"go.sum": read(t, "go.sum"), "serve.yaml": read(t, "examples/engines/serve.yaml")})
	err := errors.Join(os.CopyFS(dir, os.DirFS("testdata/user")),
		os.CopyFS(filepath.Join(dir, "billing"), os.DirFS(suite.Path("examples/programs/billing"))),
		os.WriteFile(filepath.Join(dir, "go.mod"), []byte(read(t, "go.mod")), 0o666))
	if err != nil {
		t.Fatal(err)
	}
	suite.Must(t, exec.Command("go", "mod", "edit", "-C", dir, "-module=example.com/shop", "-require=trial@v0.0.0", "-replace=trial="+suite.Path()))
	return dir
}

// goTest runs the tests of a module without the variables that change runs, and returns their output.
func goTest(t *testing.T, dir string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "test", "-v", "-timeout=30m", "./...")
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool { return strings.HasPrefix(v, "SIM_") })
	return suite.Must(t, cmd)
}

func TestAnotherModuleCallsEachFunctionAndMethod(t *testing.T) {
	simrun, dir := suite.Simrun(t), userModule(t)
	t.Setenv("TRIAL_SIMRUN", simrun)
	t.Setenv("PATH", filepath.Dir(simrun)+string(os.PathListSeparator)+os.Getenv("PATH")) // for serve.yaml
	output := goTest(t, dir)
	for _, e := range uncalled(t, dir, "trial", output, entriesForTests(t)) {
		t.Errorf("no test in testdata/user that runs without a skip calls %v; call it, and assert its effect", e)
	}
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
