package simtest_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"trial/engine"
	"trial/sim/simtest"
)

func TestCheckEngineFailsUntilABrokenFeatureIsAccepted(t *testing.T) {
	cfg := simtest.Config{FaultsFor: 5 * time.Second, Engine: simtest.GoEngine{MaxBrokers: 1, New: func(n simtest.Node) engine.Program {
		n.Settings["offsets.topic.replication.factor"] = "3"
		return n.TrialBroker()
	}}}
	if os.Getenv(envEngineCase) == "" {
		out := engineCase(t, t.TempDir(), "no groups", "SIM_SEED=1")
		if !strings.Contains(out, "does not work: consumer groups") {
			t.Error(out)
		}
		t.Chdir(t.TempDir())
		t.Setenv("SIM_SEED", "1")
		err := os.WriteFile("trial-mistakes.yaml", []byte("- {accepted: later, kind: FEATURE, subject: groups}"), 0o666)
		if err != nil {
			t.Fatal(err)
		}
	}
	simtest.CheckEngine(t, cfg, "calm")
}
