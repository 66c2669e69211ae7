//go:build linux && (amd64 || arm64)

package fixes

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// Status 1 means that a script has reproduced its bug, so a service that can't run must get another one.
func TestTheScriptsRefuseABugThatCannotRun(t *testing.T) {
	python := strings.TrimSpace(suite.Must(t, exec.Command("python3", "-c", "import sys; print(sys.executable)")))
	for _, c := range []struct{ folder, command, service string }{
		{"fixes", "sh try.sh kafkapython-close", "python/with_kafka_python.py"},
		{"findings", "bash run kafka-python/trial.yaml", "kafka-python/billing_kafka_python.py"},
	} {
		t.Run(c.folder, func(t *testing.T) {
			t.Parallel()
			dir, bin, cache := example.Build(t, "examples/"+c.folder, ""), t.TempDir(), t.TempDir()
			write := func(name, text string) { example.Must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666)) }
			versionFile := filepath.Dir(c.service) + "/.python-version"
			expect := func(what string, want int, message string, variables ...string) {
				t.Helper()
				cmd := example.Command(t.Context(), t, dir, "PATH=$BIN:$PATH exec "+c.command+" --faults none --artifacts ''")
				cmd.Env = append(append(cmd.Env, "BIN="+bin, "TRIAL_CACHE="+cache, "SIMRUN="+suite.Simrun(t)), variables...)
				status, stdout, stderr := suite.Run(t, cmd)
				if status != want || !strings.Contains(stderr, message) {
					t.Fatalf("%s: status %d, want %d and %q in\n%s%s", what, status, want, message, stderr, stdout)
				}
			}
			const offline = "PIP_NO_INDEX=1"

			write(versionFile, "9.1\n")
			expect("a missing interpreter", 2, "python9.1 in PATH")
			example.Must(0, os.Symlink(python, bin+"/python9.1"))
			expect("a failed installation", 2, "kafka-python", offline)
			expect("a working service", 0, "")

			write(c.service, "import a_missing_package\n")
			expect("an import error in the cached environment", 2, "a_missing_package", offline)

			example.Must(0, os.Symlink(python, bin+"/python9.2"))
			write(versionFile, "9.2\n")
			expect("another interpreter needs its own installation", 2, "installation failed", offline)
		})
	}
}
