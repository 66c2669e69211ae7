package commands

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/detect"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/try"
)

func surroundings() []simruntest.Surrounding {
	const baseline = `echo '- {kind: repeated, promise: once from a to b, accepted: later}
- {kind: incomplete, subject: kills of app, accepted: later}' >trial-mistakes.yaml; `
	const quickTrial, killOnly, hunt = simruntest.QuickTrial, simruntest.KillOnly, simruntest.Hunt
	list := []simruntest.Surrounding{
		{Name: "a command", Line: "simrun try --in orders --out invoices --situations quick -- ./app"},
		{Name: "json", Line: killOnly + " --json --junit junit.xml --summary summary.md"},
		{Name: "one job", Line: quickTrial + " --jobs 1"},
		{Name: "many jobs", Line: quickTrial + " --jobs 8"},
		{Name: "cold", Line: quickTrial + " --cold"},
		{Name: "strict", Line: quickTrial + " --strict --budget 10m"},
		{Name: "keep going", Line: quickTrial + " --keep-going"},
		{Name: "keep going within a budget", Line: quickTrial + " --keep-going --budget 2s", MayLack: cli.ExitStuck},
		{Name: "shards", Line: simruntest.Shards(quickTrial + " --strict")},
		// An incomplete set of shards fails whatever the service does, so the script only checks the reason.
		{Name: "a missing shard", Line: killOnly + " --shard 2/2; simrun collect simrun-try >out && exit 9; grep '1/2 is missing' out && exit 3; exit 9", MayLack: cli.ExitStuck},
		// Not even root can write below a file.
		{Name: "no cache", Line: "TRIAL_CACHE=$PWD/trial.yaml/cache " + killOnly},
		{Name: "no artifacts", Line: killOnly + " --artifacts trial.yaml/files"},
		{Name: "a second trial", Line: killOnly + "; " + killOnly},
		{Name: "after an interrupt", Line: simruntest.Interrupt("1") + "; " + quickTrial},
		{Name: "after a short budget", Line: quickTrial + " --budget 1s; " + quickTrial + " --for 1ms"},
		{Name: "an unrelated baseline", Line: baseline + killOnly},
		{Name: "a pause", Line: quickTrial + " --budget 3s & sleep 0.5; kill -STOP $!; sleep 3; kill -CONT $!; wait $!", MayLack: cli.ExitStuck},
		{Name: "a hunt", Line: hunt + "--seeds 2"},
		{Name: "a short hunt", Line: hunt + "--for 1s", MayLack: cli.ExitStuck},
	}
	for _, limit := range []string{"0.05s", "0.2s", "0.5s", "2s", "4s"} {
		list = append(list, simruntest.Within(limit)...)
	}
	return list
}

// tests/e2e/simrun has the main surroundings.
func TestRedStaysRed(t *testing.T) {
	t.Setenv("TRIAL_SIMRUN", suite.Simrun(t))
	t.Setenv("TRIAL_CACHE", t.TempDir())
	for _, s := range surroundings() {
		t.Run(s.Name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			s.Check(t)
		})
	}
	for budget, mayLack := range map[string]int{"0.2s": cli.ExitStuck, "1s": cli.ExitStuck, "10m": 0} {
		t.Run("try.Test within "+budget, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			simruntest.WithBothServices(t, mayLack, func(f *simruntest.Folder) (int, string) {
				inner, ended := &innerTest{TB: t}, make(chan struct{})
				go func() {
					defer close(ended)
					try.Test(inner, try.Trial{Dir: f.Dir, Flags: []string{"--situations=quick", "--shrink-runs=0", "--budget=" + budget}})
				}()
				<-ended
				return inner.status, inner.output
			})
		})
	}
}

// innerTest turns the end of a test into an exit status.
type innerTest struct {
	testing.TB
	status int
	output string
}

func (t *innerTest) Fatal(args ...any) {
	t.status, t.output = cli.ExitFail, fmt.Sprint(args...)
	if _, isError := args[0].(error); isError && strings.Contains(t.output, "budget") {
		t.status = cli.ExitStuck
	}
	runtime.Goexit()
}
