package simtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/linux"
	"trial/sim/simtest/internal/child"
)

// engineOfProcesses has no driver in Go, and is never started.
type engineOfProcesses struct{}

func (engineOfProcesses) Load() (*plan.Engine, error) { return &plan.Engine{}, nil }

// go test does not see what other processes read. It caches no result without its log of a test's inputs.
func TestOnlyATestWithoutOtherProcessesIsCached(t *testing.T) {
	if why := linux.VirtualTime(); why != nil {
		t.Skip(why)
	}
	const envOther = "OTHER_PROCESS"
	switch other := os.Getenv(envOther); other {
	case "broker":
		newRunner(t.Name(), Config{Engine: engineOfProcesses{}}, func(*Cluster) {}).NewExecutor(t)
		return
	case "none", "program":
		t.Setenv(child.EnvProcess, child.SameProcess)
		Live(t, Config{Topics: []Topic{{Name: "orders"}}, Idle: true}, func(c *LiveCluster) {
			if other == "program" {
				c.Program("app", 1, "sleep", "1000")
			}
			time.Sleep(time.Second)
		})
		return
	}
	for _, other := range []string{"none", "program", "broker"} {
		log := filepath.Join(t.TempDir(), "inputs.log")
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run="+gotest.Exactly(t.Name()), "-test.testlogfile="+log)
		cmd.Env = append(os.Environ(), envOther+"="+other, gotest.EnvSeed+"=1")
		out, _ := cmd.CombinedOutput() // the output has the verdict
		_, err := os.Stat(log)
		if !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") || (err == nil) != (other == "none") {
			t.Errorf("%s: the log of inputs: %v\n%s", other, err, out)
		}
	}
}
