package gotest

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"trial/sim/report/overview"
	"trial/sim/simtest"
	"trial/tests/internal/sketches"
	"trial/tests/internal/usertest"
)

func TestSituationsFindAMistake(t *testing.T) {
	const envCase = "SITUATIONS_CASE"
	if os.Getenv(envCase) != "" {
		simtest.Live(t, simtest.Config{Topics: sketches.Orders, Situations: simtest.LikelySituations}, sketches.Skipper(true))
		return
	}
	run := func(variables ...string) string { return usertest.Temp(t).AgainWithArtifacts(t, variables...).Output }
	out := run(envCase + "=careless")
	replay := regexp.MustCompile(`replay: (SIM_SEED=\S+) SIM_SHRUNK='(situation [^']+)'`).FindStringSubmatch(out)
	if replay == nil || !strings.Contains(out, "have no effect") {
		t.Fatal(out)
	}
	usertest.CheckPage(t, out, "fail", overview.Failed)
	out = run(envCase+"=careless", replay[1], "SIM_SHRUNK="+replay[2])
	if !strings.Contains(out, "have no effect") || strings.Contains(out, "without_faults") {
		t.Errorf("the replay: %s", out)
	}
}
