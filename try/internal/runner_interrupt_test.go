package internal_test

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/spec"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

func TestAnInterruptedTrialLeavesItsOutput(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	flags := spec.Flags{In: []string{"orders"}, Out: "invoices", Replicas: 1, Partitions: 1}
	trial := trytest.Must(spec.OfCommand([]string{"sh", "-c", "echo warming up; sleep 1; while :; do :; done"}))
	trytest.Must(0, flags.Apply(trial))
	trytest.Must(0, trial.Complete())
	o := runner.Options{FirstSeed: 1, Patience: time.Hour, Options: report.Options{Artifacts: dir}}
	o.Progress = func(_ int, note string) {
		if strings.Contains(note, "at 1.") && strings.Contains(note, "on app-1 is busy") {
			interrupt()
		}
	}
	trytest.Must(runner.Prepare(trial, &o))
	r := trytest.Must(runner.Run(ctx, trial, o))
	trytest.Expect(t, 0, r.Text(), 0, "^INTERRUPTED: 0 of 20 rounds", `at 1\.\ds of virtual time`, "is busy", `app-1 \| warming up`)
	trytest.Expect(t, 0, trytest.ReadText(t, dir, "output.log"), 0, "warming up")
}

func TestTryKeepsAFailureIfShrinkingIsInterrupted(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	flags := spec.Flags{In: []string{"orders"}, Out: "invoices", Replicas: 1, Partitions: 1, Within: 8 * time.Second}
	trial := trytest.Must(spec.OfCommand([]string{trytest.Must(os.Executable()), testapp.Service, "commit-first"}))
	trytest.Must(0, flags.Apply(trial))
	trial.Faults, trial.Rounds = "crashes", 10
	trytest.Must(0, trial.Complete())
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o := runner.Options{FirstSeed: 1, ShrinkRuns: 5}
	o.Progress = func(_ int, note string) {
		if strings.Contains(note, "shrinking") {
			interrupt()
		}
	}
	trytest.Must(runner.Prepare(trial, &o))
	r, err := runner.Run(ctx, trial, o)
	if err != nil {
		t.Fatal(err)
	}
	trytest.Expect(t, 0, r.Text(), 0, "not in invoices", "shrinking was interrupted")
	trytest.Expect(t, 0, r.Replay, 0, "kill app-")
}

// interruptedAt returns the report of a trial that is interrupted when its progress has a text.
func interruptedAt(t *testing.T, text string, shard service.Shard) *report.Report {
	trytest.NeedVirtualTime(t)
	trial := trytest.Must(spec.OfCommand([]string{trytest.Must(os.Executable()), testapp.Service}))
	trytest.Must(0, (&spec.Flags{In: []string{"orders"}, Out: "invoices", Replicas: 1, Partitions: 1}).Apply(trial))
	trial.Situations = []string{"likely"}
	trytest.Must(0, trial.Complete())
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o := runner.Options{FirstSeed: 1, Shard: shard, Patience: time.Minute, Progress: func(_ int, note string) {
		if strings.Contains(note, text) {
			interrupt()
		}
	}}
	trytest.Must(runner.Prepare(trial, &o))
	return trytest.Must(runner.Run(ctx, trial, o))
}

func TestAnInterruptGivesNoVerdict(t *testing.T) {
	t.Parallel()
	r := interruptedAt(t, "without faults first", service.Shard{})
	trytest.Expect(t, 0, r.Text(), 0, "^INTERRUPTED: 0 rounds")
	r = interruptedAt(t, "tombstone", service.Shard{Number: 1, Of: 1000}) // it has one required situation, and the odd records
	if r.Verdict != report.Interrupted {                                  // an advisory scenario may still lose a record
		t.Error(r.Text())
	}
}
