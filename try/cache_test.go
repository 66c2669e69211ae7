//go:build unix

package try

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// go test caches a result only if the test leaves the log of its inputs.
func TestGoTestCachesNoTrial(t *testing.T) {
	const child = "PREPARE_A_TRIAL"
	if os.Getenv(child) != "" {
		_, err := prepare(t.Context(), Trial{Command: "app"})
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	for test, wantsLog := range map[string]bool{t.Name(): false, "TestAnUnclearTrialIsRefused": true} {
		log := filepath.Join(t.TempDir(), "inputs")
		cmd := exec.Command(os.Args[0], "-test.run="+test, "-test.testlogfile="+log)
		cmd.Env = append(os.Environ(), child+"=1", "TRIAL_SIMRUN="+os.Args[0])
		output, err := cmd.CombinedOutput()
		_, missing := os.Stat(log)
		if err != nil || (missing == nil) != wantsLog {
			t.Errorf("%s must leave its log: %t; %v\n%s", test, wantsLog, err, output)
		}
	}
}
