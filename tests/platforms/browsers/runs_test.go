package browsers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// The pages of real failures agree with their text reports. Each run gets a folder with its pages and its text.
func TestPagesAgreeWithTheText(t *testing.T) {
	trytest.NeedVirtualTime(t)
	runs, simrun := t.ArtifactDir(), suite.Simrun(t)
	run := func(file string, status int, cmd *exec.Cmd) {
		t.Helper()
		file = filepath.Join(runs, file)
		trytest.Must(0, os.MkdirAll(filepath.Dir(file), 0o777))
		if cmd.Dir == "" {
			cmd.Dir = filepath.Dir(file)
		}
		got, stdout, stderr := suite.Run(t, cmd)
		if got != status {
			t.Errorf("%v exited with %d:\n%s%s", cmd, got, stdout, stderr)
		}
		trytest.Must(0, os.WriteFile(file, []byte(stdout), 0o666))
	}

	plan := suite.Path("tests/platforms/browsers/testdata/power.plan")
	run("replay/replay.txt", 1, exec.Command(simrun, "replay", plan, "--html", "timeline.html"))
	run("replay/report.txt", 0, exec.Command(simrun, "explain", plan))

	goTest := exec.Command("go", "test", "-artifacts", "-outputdir", filepath.Join(runs, "gotest"), "./platforms/browsers/testdata/orders")
	goTest.Dir, goTest.Env = suite.Path("tests"), append(os.Environ(), "SIM_SEED=1",
		"SIM_SHRUNK=3s hold heartbeat from n2 for 1.4s; 5s cut leader of orders-1 | rest for 14s; 15s slowdisk n1 by 1ms for 1m")
	run("gotest/report.txt", 1, goTest)

	run("try/report.txt", 1, exec.Command(simrun, "try", "--in=orders", "--out=invoices", "--keep-going", "--shrink-runs=0", "-v",
		"--situations=app: kill after commit,app: kill before send", "--", suite.Build(t, "examples/programs/billing")))

	spec := filepath.Join(t.TempDir(), "trial.yaml")
	trytest.Must(0, os.WriteFile(spec, fmt.Appendf(nil, `services:
  store: {command: %[1]s, environment: {BUG: stale-reads}, replicas: 3, port: 8080, volumes: [data]}
  client: {command: %[1]s client, environment: {BUG: stale-reads}, replicas: 1, depends_on: [store]}
promises: [linearizable]
`, suite.Build(t, "tests/e2e/try/testdata/store")), 0o666))
	run("store/report.txt", 1, exec.Command(simrun, "try", "--file", spec, "--faults=network", "--shrink-runs=0", "--artifacts", filepath.Join(runs, "store/simrun-try"), "-v"))

	runInBrowser(t, "real/runs.mjs", "RUNS="+runs)
}
