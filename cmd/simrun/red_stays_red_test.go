package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
	"trial/try"
)

// surrounding is a script that tries ./app. Its status is that of the verdict.
type surrounding struct {
	name string
	tier tier.Tier
	line string
	// mayLack is a status that both services may get in place of their verdicts, or 0.
	mayLack int
}

const (
	quickTrial  = "simrun try trial.yaml --situations quick --shrink-runs 0"
	killOnly    = "simrun try trial.yaml --situations 'app: kill after commit' --shrink-runs 0"
	billingFile = "services: {app: {command: ./app}}\nload: {topic: orders}\npromises: [at-least-once: {topic: invoices}]\n"
)

func surroundings() []surrounding {
	shards := func(trial string) string {
		return "for n in 1 2; do " + trial + " --shard $n/2; done; simrun collect simrun-try"
	}
	interrupt := func(after string) string {
		return "timeout --foreground --preserve-status -s INT " + after + " " + quickTrial
	}
	const baseline = `echo '- {kind: repeated, promise: once from a to b, accepted: later}
- {kind: incomplete, subject: kills of app, accepted: later}' >trial-mistakes.yaml; `
	const hunt = "echo 'faults: [2s kill app-1 after commit for 1s]' >>trial.yaml; simrun hunt --try trial.yaml "
	list := []surrounding{
		{"a command", tier.Full, "simrun try --in orders --out invoices --situations quick -- ./app", 0},
		{"json", tier.Full, killOnly + " --json --junit junit.xml --summary summary.md", 0},
		{"one job", tier.Full, quickTrial + " --jobs 1", 0},
		{"many jobs", tier.Full, quickTrial + " --jobs 8", 0},
		{"cold", tier.Full, quickTrial + " --cold", 0},
		{"strict", tier.Full, quickTrial + " --strict --budget 10m", 0},
		{"keep going", tier.Full, quickTrial + " --keep-going", 0},
		{"keep going within a budget", tier.Full, quickTrial + " --keep-going --budget 2s", cli.ExitStuck},
		{"shards", tier.Full, shards(quickTrial + " --strict"), 0},
		{"shards of one situation", tier.Long, shards(killOnly), 0},
		// An incomplete set of shards fails whatever the service does, so the script only checks the reason.
		{"a missing shard", tier.Full, killOnly + " --shard 2/2; simrun collect simrun-try >out && exit 9; grep '1/2 is missing' out && exit 3; exit 9", cli.ExitStuck},
		// Not even root can write below a file.
		{"no cache", tier.Full, "TRIAL_CACHE=$PWD/trial.yaml/cache " + killOnly, 0},
		{"no artifacts", tier.Full, killOnly + " --artifacts trial.yaml/files", 0},
		{"a second trial", tier.Full, killOnly + "; " + killOnly, 0},
		{"after an interrupt", tier.Full, interrupt("1") + "; " + quickTrial, 0},
		{"after a short budget", tier.Full, quickTrial + " --budget 1s; " + quickTrial + " --for 1ms", 0},
		{"an unrelated baseline", tier.Full, baseline + killOnly, 0},
		{"a pause", tier.Full, quickTrial + " --budget 3s & sleep 0.5; kill -STOP $!; sleep 3; kill -CONT $!; wait $!", cli.ExitStuck},
		{"a hunt", tier.Full, hunt + "--seeds 2", 0},
		{"a short hunt", tier.Full, hunt + "--for 1s", cli.ExitStuck},
		{"a paused hunt", tier.Long, hunt + "--for 1s & sleep 0.3; kill -STOP $!; sleep 1; kill -CONT $!; wait $!", cli.ExitStuck},
	}
	for _, limit := range []string{"0.05s", "0.2s", "0.5s", "1s", "2s", "4s"} {
		least := tier.Full
		if limit == "1s" {
			least = tier.Long
		}
		list = append(list,
			surrounding{"a budget of " + limit, least, "simrun try trial.yaml --budget " + limit, cli.ExitStuck},
			surrounding{"shards within " + limit, least, shards(quickTrial + " --budget " + limit), cli.ExitStuck},
			surrounding{"an interrupt after " + limit, least, interrupt(limit), cli.ExitSignal})
	}
	return list
}

// The service billing commits too early, and fixed is its correction.
func TestRedStaysRed(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it builds services and runs them")
	programs := t.TempDir()
	fatal(0, os.Symlink(testBinary(), filepath.Join(programs, "simrun")))
	out, err := exec.Command("go", "build", "-o", programs, "trial/examples/programs/billing", "trial/examples/programs/billing/fixed").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Setenv("PATH", programs+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("TRIAL_SIMRUN", "simrun") // only under this name is the test binary the command
	t.Setenv("TRIAL_CACHE", t.TempDir())
	withBoth := func(t *testing.T, mayLack int, run func(dir string) (status int, output string)) {
		for service, want := range map[string]int{"billing": cli.ExitFail, "fixed": cli.ExitPass} {
			dir := t.TempDir()
			fatal(0, os.Symlink(filepath.Join(programs, service), filepath.Join(dir, "app")))
			fatal(0, os.WriteFile(filepath.Join(dir, "trial.yaml"), []byte(billingFile), 0o666))
			status, output := run(dir)
			t.Logf("%s: status %d", service, status)
			hasVerdict := status == want && (want == cli.ExitPass || strings.Contains(output, "not in invoices"))
			if !hasVerdict && (mayLack == 0 || status != mayLack) {
				t.Errorf("%s has the status %d, want %d:\n%s", service, status, want, output)
			}
		}
	}
	for _, s := range surroundings() {
		t.Run(s.name, func(t *testing.T) {
			tier.Need(t, s.tier, "it varies the surroundings")
			withBoth(t, s.mayLack, func(dir string) (int, string) {
				cmd := exec.CommandContext(t.Context(), "sh", "-c", s.line)
				cmd.Dir = dir
				output, _ := cmd.CombinedOutput() // the status is -1 if the shell has not started
				return cmd.ProcessState.ExitCode(), string(output)
			})
		})
	}
	for budget, mayLack := range map[string]int{"0.2s": cli.ExitStuck, "1s": cli.ExitStuck, "10m": 0} {
		t.Run("try.Test within "+budget, func(t *testing.T) {
			tier.Need(t, tier.Full, "it varies the way in")
			withBoth(t, mayLack, func(dir string) (int, string) {
				inner, ended := &innerTest{TB: t}, make(chan struct{})
				go func() {
					defer close(ended)
					try.Test(inner, try.Trial{Dir: dir, Flags: []string{"--situations=quick", "--shrink-runs=0", "--budget=" + budget}})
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
