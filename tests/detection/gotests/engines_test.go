package gotests

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest"
	"trial/sim/simtest/realbroker"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

func TestCheckEngineKeepsAndReplaysAFailure(t *testing.T) {
	const envCase = "ENGINE_CASE"
	// Trial's broker does not sync before it acknowledges.
	cfg := simtest.Config{Engine: simtest.GoEngine{New: simtest.Node.TrialBroker, MaxBrokers: 1, Durability: os.Getenv(envCase)}, FaultsFor: 10 * time.Second, ShrinkRuns: 6}
	if os.Getenv(envCase) != "" {
		simtest.CheckEngine(t, cfg)
		return
	}
	detect.Resume(t)
	user := usertest.Temp(t)
	failure := func(variables ...string) string {
		return user.Again(t, append(variables, envCase+"=sync")...).Match(t, usertest.EndsRed)[0]
	}
	out := failure("SIM_SEED=3")
	told := regexp.MustCompile(`(?s)Fault: power.*shrunk to.*kept:.*(SIM_PLAN=\S+) go test.*left out: lost disks`).FindStringSubmatch(out)
	if told == nil {
		t.Fatal(out)
	}
	for _, again := range []string{failure(told[1]), failure()} {
		if !strings.Contains(again, "0003.plan (") || !strings.Contains(again, "power") {
			t.Error(again)
		}
	}
	t.Chdir(t.TempDir())
	t.Setenv("SIM_SEED", "3")
	simtest.CheckEngine(t, cfg)
}

func TestCheckEngineRunsADescription(t *testing.T) {
	detect.Resume(t)
	const source = "examples/engines/kfake"
	dir := filepath.Dir(suite.Build(t, source))
	t.Chdir(t.TempDir())
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("SIM_SEED", "2") // it begins with a crash, which kfake's transactions and sequence numbers do not survive
	simtest.CheckEngine(t, simtest.Config{Engine: realbroker.Engine(suite.Path(source + ".yaml")), FaultsFor: 20 * time.Second, WantFailure: "fail: rule"})
}

// Engines of other modules, with their own clients and checkers, build with the exported names of
// this module. Their tests find their mutants, pass without them, and run on sockets and files.
func TestOtherModulesPlugIn(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"ownengine", "raftkv"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			detect.Resume(t)
			usertest.Folder{Dir: suite.Path("examples", name)}.Passes(t, goTest+"./...").Match(t, `--- PASS: TestTheStoreSurvives `)
		})
	}
}

func TestRulesAcceptCorrectRunsOfFranzGo(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	const name = "TestRulesForExternalClientsAcceptCorrectRuns"
	binary := usertest.Deterministic(t, "tests/e2e/bubble")
	usertest.Folder{Dir: filepath.Dir(binary)}.Passes(t, "./bubble.test -test.v -test.run "+name).Match(t, `--- PASS: `+name+`/0 `)
}
