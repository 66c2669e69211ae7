package trialrun_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

// examples are modules with engines of their own.
var examples = []string{"../../examples/ownengine", "../../examples/raftkv"}

// Engines of other modules, with their own clients and checkers, build with the exported names of
// this module. Their tests find their mutants, pass without them, and run on sockets and files.
func TestOtherModulesPlugIn(t *testing.T) {
	tier.Need(t, tier.Full, "it builds and tests other modules")
	for _, dir := range examples {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			cmd := exec.Command("go", "test", "-mod=readonly", "-count=1", "./...")
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "GOWORK=off", "SIM_SEED=", "SIM_RUNS=", "SIM_PLAN=")
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Errorf("%v\n%s", err, out)
			}
			if strings.Contains(string(out), "go.mod") {
				t.Log("its go.mod and go.sum must name what trial/host needs, in the versions of this module's go.mod")
			}
		})
	}
}

// docs/guide/engines.md shows the same lines as go.mod of the example.
func TestDocumentsShowTheExamplesGoMod(t *testing.T) {
	mod, err := os.ReadFile(filepath.Join(examples[0], "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("../../docs/guide/engines.md")
	if err != nil {
		t.Fatal(err)
	}
	shown := 0
	for _, line := range strings.Split(string(mod), "\n") {
		if strings.HasPrefix(line, "require trial") || strings.HasPrefix(line, "replace trial") {
			shown++
			if !strings.Contains(string(text), "\n"+line+"\n") {
				t.Errorf("docs/guide/engines.md does not have the line %q", line)
			}
		}
	}
	if shown != 2 {
		t.Errorf("%d lines about trial in the example's go.mod, want 2", shown)
	}
}
