package gotests

import (
	"os"
	"strings"
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/usertest"
)

// A failure of a service with its own client is shrunk, and the printed line gives it
// again in another process.
func TestAFailureOfAServiceIsShrunkAndReplays(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	m := usertest.Write(t, t.TempDir())
	out := m.Fails(t, "go test -run '^TestEarlyCommits$' .") // about one seed in twenty fails
	told := usertest.Story(t, out)
	if !strings.Contains(told, "paid.AtLeastOnce: ") || !isShrunk(t, out, 3) {
		t.Fatalf("it says:\n%s", out)
	}
	line := usertest.Find(t, out, `replay: (SIM_SEED=0x[0-9a-f]{16} .* test -run '\^TestEarlyCommits\$' example\.com/shop/user)\n`)
	m.Replays(t, line, told)
}

func isShrunk(t *testing.T, output string, mostFaults int) bool {
	n := usertest.ShrunkFaults(t, output)
	return 1 <= n && n <= mostFaults
}

func TestAMutantIsFoundAndReplays(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	m := usertest.Write(t, t.TempDir())
	out := m.Fails(t, "go test -o mutants.test -tags mutants -run '^TestPlantedBug$' .")
	told := usertest.Story(t, out)
	usertest.Find(t, told, `^rule ([A-Z]+\d*) [a-z -]+: `)
	if !isShrunk(t, out, 4) {
		t.Error(out)
	}
	replay := usertest.Find(t, out, `replay: (SIM_SEED=\S+ SIM_SHRUNK=.+ go test -tags mutants -run \S+ example\.com/shop/user)\n`)
	m.Replays(t, usertest.WithBinary(t, "mutants.test", replay), told)
}

func failureReplays(t *testing.T, m usertest.Folder) {
	out := m.Fails(t, "./user.test -test.artifacts -test.outputdir \"$PWD\" -test.run '^TestOrders$'")
	told := usertest.Story(t, out)
	usertest.Find(t, told, `^(shop_test\.go:\d+: timed out after 1m0s of virtual time, waiting for: all acknowledged records of shop delivered to audit \(\d+ are missing\))`)
	usertest.Find(t, told, `(records? \w+ lost, as the configuration permits\b.* orders-\d@\d+ \(value "order \d+"\))`)
	usertest.Find(t, told, `\n\s+\d+\.\d{3}s  (.* sent orders-\d@\d+ \(value "order \d+"\) to n\d, the leader of orders-\d \(acks=1\))`)
	if !isShrunk(t, out, 1+3) { // the test's own fault, and generated ones
		t.Error(out)
	}
	replay := usertest.Find(t, out, `replay: (SIM_SEED=0x[0-9a-f]{16} SIM_SHRUNK=.+ go test -run '\^TestOrders\$' example\.com/shop/user)\n`)
	m.Replays(t, replay, told)
	for _, file := range []string{usertest.Find(t, out, `SIM_PLAN=(\S+\.plan)`), usertest.Find(t, out, `trace:\s+(\S+\.trace)`)} {
		if st, err := os.Stat(file); err != nil || st.Size() == 0 {
			t.Errorf("%s was not kept: %v", file, err)
		}
	}
	fromPlan := m.Run(t, usertest.WithBinary(t, "user.test", usertest.Find(t, out, `or:\s+(SIM_PLAN=.*)`)))
	verdict, _, _ := strings.Cut(told, "\n")
	if !fromPlan.Failed || !strings.Contains(fromPlan.Output, verdict) {
		t.Errorf("the plan came to\n%s\ninstead of %s", fromPlan.Output, verdict)
	}
}
