package gotest

import (
	"os"
	"strings"
	"testing"

	"trial/internal/report/overview"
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
	run := func(variables ...string) usertest.Result { return usertest.Temp(t).AgainWithArtifacts(t, variables...) }
	r := run(envCase + "=careless")
	replay := r.Expect(t, usertest.Lost.Saying(`replay: (SIM_SEED=\S+) SIM_SHRUNK='(situation [^']+)'`))
	usertest.CheckPage(t, r, "fail", overview.Failed)
	r = run(envCase+"=careless", replay[1], "SIM_SHRUNK="+replay[2])
	if r.Expect(t, usertest.Lost); strings.Contains(r.Output, "without_faults") {
		t.Errorf("the replay: %s", r.Output)
	}
}
