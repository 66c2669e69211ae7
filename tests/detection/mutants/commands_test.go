package mutants

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/mutant"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

func TestAnUnknownIDGetsASuggestion(t *testing.T) {
	if err := mutant.Check("rep1"); err == nil || !strings.Contains(err.Error(), "did you mean REP-01?") {
		t.Error(err)
	}
}

func TestTheCommandOfTheErrorRunsAStoredPlan(t *testing.T) {
	detect.Resume(t)
	const args = "replay seeds/rep-22-out-of-sync-replica-elected.plan"
	clone := usertest.Folder{Dir: suite.Path()}
	command := commandOf(t, "go run", clone.Run(t, suite.Simrun(t)+" "+args))
	clone.Says(t, command+args, "fail: rule W2")
}

func TestTheCommandOfTheErrorRunsTheTestOfAUser(t *testing.T) {
	detect.Resume(t)
	const args = "-run '^TestPlantedBug$' ."
	m := usertest.Write(t, t.TempDir())
	file := filepath.Join(m.Dir, "shop_test.go")
	usertest.Must(t, os.WriteFile(file, []byte(strings.Replace(usertest.Read(t, file), "REP-01", "REP-22", 1)), 0o666))
	command := strings.Replace(commandOf(t, "go test", m.Run(t, "go test "+args)), "CLONE", suite.Path(), 1)
	out := m.Fails(t, command+args)
	m.Replays(t, usertest.Find(t, out, `replay: (SIM_SEED=.* go test -overlay .*)\n`), usertest.Story(t, out))
}

// commandOf returns a command from the error of a binary without the overlay, up to its arguments.
func commandOf(t *testing.T, start string, refusal usertest.Result) string {
	return usertest.Find(t, refusal.Output, "("+start+" -overlay .*? )ARGS")
}
