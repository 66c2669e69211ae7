package gotest

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"trial/sim/simtest"
)

// With plain go test, such a run completes or is skipped, without waiting for Patience.
func TestASleepWithAMutexFailsNoRun(t *testing.T) {
	const envCase = "LOCKS_CASE"
	if os.Getenv(envCase) != "" {
		simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 2}}, Seeds: 2, Idle: true, Patience: time.Hour}, func(*simtest.LiveCluster) {
			var mu sync.Mutex
			var all sync.WaitGroup
			for range 20 {
				all.Go(func() {
					mu.Lock()
					defer mu.Unlock()
					time.Sleep(time.Millisecond)
				})
			}
			all.Wait()
		})
		return
	}
	cmd := exec.Command(os.Args[0], "-test.v", "-test.timeout=1m", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), envCase+"=1", "SIM_RUNS=", "SIM_SEED=")
	b, _ := cmd.CombinedOutput() // the output has the verdict
	out := string(b)
	passed, skipped := strings.Count(out, "    --- PASS"), strings.Count(out, "    --- SKIP")
	if passed+skipped != 2 || skipped > 0 && !strings.Contains(out, fmt.Sprintf("not checked: %d of 2 runs", skipped)) {
		t.Error(out)
	}
}
