// Package recipes shows that each trial.yaml of the manual passes with its database. Run it after a change of such a recipe, or
// of examples/programs.
package recipes

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/manual"
	"trial/sim/testkit/sweep"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
	"trial/try/command"
)

// The servers of the recipes must be in PATH. SIM_RUNS sets the number of generated rounds.
func TestTrialsOfTheManualPass(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Setenv("PATH", example.PathWithPostgres())
	folders := t.TempDir()
	for _, m := range manual.Trials(t, suite.Path()) {
		t.Run(m.Name, func(t *testing.T) {
			folder, line := m.Example(t)
			dir := filepath.Join(folders, folder)
			if !exists(dir) {
				trytest.Must(0, os.CopyFS(dir, os.DirFS(suite.Path("examples/programs", folder))))
				build := exec.CommandContext(t.Context(), "sh", "-c", line)
				build.Dir = dir
				if out, err := build.CombinedOutput(); err != nil {
					t.Fatalf("%s: %v\n%s", line, err, out)
				}
			}
			file := m.Write(t, dir)
			runs := [][]string{{"--rounds", strconv.Itoa(sweep.Runs(t, 2))}}
			if hasDatabase(file) {
				runs = append(runs, []string{"--faults", "0s power db for 1s / 5s power db for 1s / 5s kill db for 1s / 5s stop db for 1s"})
			}
			for _, flags := range runs {
				code, stdout, stderr := trials.Simrun(t, append([]string{"try", file, "--artifacts", "", "--shrink-runs", "0"}, flags...)...)
				trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "PASS")
			}
		})
	}
}

func hasDatabase(file string) bool {
	for _, s := range trytest.Must(command.ReadFile(file)).Services {
		if s.Name == "db" {
			return true
		}
	}
	return false
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
