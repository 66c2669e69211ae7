package gotests

import (
	"os"
	"slices"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/overview"
	"trial/sim/simtest"
	"trial/tests/internal/detect"
	"trial/tests/internal/sketches"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

func TestACorrectServicePassesItsSituations(t *testing.T) {
	const envCase = "SITUATIONS_CASE"
	if situations := os.Getenv(envCase); situations != "" {
		simtest.Live(t, simtest.Config{Topics: sketches.Orders, Situations: situations}, sketches.Skipper(false))
		return
	}
	t.Parallel()
	detect.Resume(t)
	usertest.Temp(t).Again(t, envCase+"=load").Match(t, usertest.EndsGreen)
	r := usertest.Temp(t).AgainWithArtifacts(t, envCase+"="+simtest.LikelySituations)
	r.Expect(t, usertest.Pass.Saying(`warning: [^\n]*tombstone`))
	d := usertest.CheckPage(t, r, "pass", overview.Warned)
	passed := xslices.Count(d.Rows, func(r overview.Row) bool { return r.State == overview.Passed })
	if passed < 10 || len(d.Services) != 1 || d.Services[0].Name != "payments" || d.Services[0].In[0].Text != "orders" {
		t.Errorf("%d scenarios passed, with the services %+v", passed, d.Services)
	}
	if !slices.ContainsFunc(d.Rows, func(r overview.Row) bool { return r.Standstill > 500_000 }) {
		t.Error("no record has waited for a restart")
	}
}

// These are the longest cases of TestLongFaultsAreJudgedAsForPrograms in tests/e2e/gotest, which has their service.
func TestACorrectServiceOutlastsTheLongestFaults(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	for fault, minutes := range map[string]string{"hold produce from app-1 for 308s until give-up within 30m": "30", "silence for 3660s": "61"} {
		tests := usertest.Folder{Dir: suite.Path("tests"), Env: []string{"SERVICE_HABIT=correct", "SIM_SEED=1", "SIM_SHRUNK=situation 12s " + fault}}
		tests.Says(t, goTest+"-run TestLongFaultsAreJudgedAsForPrograms ./e2e/gotest", `calm after `+minutes+`\n.*\nPASS`)
	}
}
