package simtest_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/internal/testkit/tier"
	"trial/sim/simtest"
)

func TestCheckEngineKeepsAndReplaysAFailure(t *testing.T) {
	tier.Need(t, tier.Long, "it searches and shrinks")
	// Trial's broker does not sync before it acknowledges.
	cfg := simtest.Config{Engine: simtest.GoEngine{New: simtest.Node.TrialBroker, MaxBrokers: 1, Durability: os.Getenv(envEngineCase)}, FaultsFor: 10 * time.Second, ShrinkRuns: 6}
	if os.Getenv(envEngineCase) != "" {
		simtest.CheckEngine(t, cfg)
		return
	}
	dir := t.TempDir()
	out := engineCase(t, dir, "sync", "SIM_SEED=3")
	told := regexp.MustCompile(`(?s)Fault: power.*shrunk to.*kept:.*(SIM_PLAN=\S+) go test.*left out: lost disks`).FindStringSubmatch(out)
	if told == nil {
		t.Fatal(out)
	}
	for _, again := range []string{engineCase(t, dir, "sync", told[1]), engineCase(t, dir, "sync")} {
		if !strings.Contains(again, "0003.plan (") || !strings.Contains(again, "power") {
			t.Error(again)
		}
	}
	t.Setenv("SIM_SEED", "3")
	simtest.CheckEngine(t, cfg)
}
