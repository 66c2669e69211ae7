package simruntest

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// Surrounding is a script that tries ./app. Its status is that of the verdict.
type Surrounding struct {
	Name, Line string
	// MayLack is a status that both services may get in place of their verdicts, or 0.
	MayLack int
}

// The commands that the scripts vary.
const (
	QuickTrial = "simrun try trial.yaml --situations quick --shrink-runs 0"
	KillOnly   = "simrun try trial.yaml --situations 'app: kill after commit' --shrink-runs 0"
	Hunt       = "echo 'faults: [2s kill app-1 after commit for 1s]' >>trial.yaml; simrun hunt --try trial.yaml "
)

// Shards returns a script that runs a trial in two parts.
func Shards(trial string) string {
	return "for n in 1 2; do " + trial + " --shard $n/2; done; simrun collect simrun-try"
}

// Interrupt returns a script that interrupts a trial after some time.
func Interrupt(after string) string {
	return "timeout --foreground --preserve-status -s INT " + after + " " + QuickTrial
}

// Within returns the surroundings that end a trial at a time limit.
func Within(limit string) []Surrounding {
	return []Surrounding{
		{"a budget of " + limit, "simrun try trial.yaml --budget " + limit, cli.ExitStuck},
		{"shards within " + limit, Shards(QuickTrial + " --budget " + limit), cli.ExitStuck},
		{"an interrupt after " + limit, Interrupt(limit), cli.ExitSignal},
	}
}

// Check runs the script with both services.
func (s Surrounding) Check(t *testing.T) {
	WithBothServices(t, s.MayLack, func(f *Folder) (int, string) {
		status, stdout, stderr := f.Shell(s.Line)
		return status, stdout + stderr
	})
}

// WithBothServices calls run in two folders with a trial.yaml. The service billing commits too early and must fail. Its
// correction must pass.
func WithBothServices(t *testing.T, mayLack int, run func(f *Folder) (status int, output string)) {
	trytest.NeedVirtualTime(t)
	for service, want := range map[string]int{"billing": cli.ExitFail, "billing/fixed": cli.ExitPass} {
		f := NewFolder(t, suite.Simrun(t))
		f.Link("app", suite.Build(t, "examples/programs/"+service))
		f.Write("trial.yaml", "services: {app: {command: ./app}}\nload: {topic: orders}\npromises: [at-least-once: {topic: invoices}]\n")
		status, output := run(f)
		t.Logf("%s: status %d", service, status)
		hasVerdict := status == want && (want == cli.ExitPass || strings.Contains(output, "not in invoices"))
		if !hasVerdict && (mayLack == 0 || status != mayLack) {
			t.Errorf("%s has the status %d, want %d:\n%s", service, status, want, output)
		}
	}
}
