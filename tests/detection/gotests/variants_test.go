package gotests

import (
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/usertest"
)

// These cases vary those of tests/e2e/gotest.
func TestVariantsInAnotherModule(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	m := usertest.Built(t)
	t.Run("one verdict", func(t *testing.T) { m.OneVerdict(t, usertest.Verdicts, usertest.Ways...) })
	m.Subtest(t, "shared memory", sharedMemory)
	m.Subtest(t, "properties", properties)
	m.Subtest(t, "windows", windows)
	m.Subtest(t, "accepted", accepted)
	m.Subtest(t, "a failure replays from its line and from its plan", failureReplays)
}

func sharedMemory(t *testing.T, m usertest.Folder) {
	m.State(t, "MODE=output QUEUE=buffer", usertest.Survived+`an object .*stateful.go:`)
	m.State(t, "MODE=ring", usertest.Survived+`the package variable stateful.ring\b`)
	m.State(t, "MODE=recent", usertest.EndsGreen)
	m.State(t, "IN=InStops MODE=closes", usertest.Shared+`stateful.ready`+usertest.NotKept)
	m.State(t, "IN=InStops MODE=signals", `warning: [^\n]*no verdict about the stop of app, [^\n]*stateful.signals`)
	m.State(t, "MODE=injected", usertest.EndsGreen)
	m.State(t, "MODE=worker", usertest.Shared+`stateful.worker`+usertest.NotKept)
	m.State(t, "MODE=lazy", usertest.Survived+`the package variable stateful.lazy `)
	m.State(t, "MODE=channel", usertest.Survived+`the package variable stateful.channel `)
	m.State(t, "MODE=numbers", usertest.Survived+`a package variable, or`)
	m.State(t, "MODE=injected QUEUE=buffer", usertest.Survived+`the package variable stateful.Injected `)
	m.State(t, "MODE=ring QUEUE=file", usertest.Survived+`the package variable stateful.ring\b`)
	m.State(t, "MODE=lazy-logs", usertest.Survived+`the package variable stateful.lazy `)
	m.State(t, "IN=InStops MODE=closes-twice", `panic: close of closed channel.*kept: `)
	m.State(t, "IN=InStops MODE=group", `no verdict about the service, because it waits for a sync.WaitGroup that is a package variable`)
	m.State(t, "IN=InStops MODE=deaf", `warning: [^\n]*the stop of app-\d at \S+ hangs`)
	m.State(t, "MODE=retries", usertest.EndsGreen)
	m.State(t, "QUEUE=fake", usertest.EndsGreen)
	m.State(t, "QUEUE=file", usertest.EndsGreen)
	m.State(t, "QUEUE=server", usertest.EndsGreen)
	m.State(t, "MODE=closes", usertest.Shared+`stateful.ready`+usertest.NotKept)
	m.State(t, "MODE=blocks", `no verdict about the service, because .* channel .*stateful.go:\d+[^\n]*try.Test[^\n]*\nFAIL`)
	m.State(t, "MODE=hangs", `no effect.*kept: `)
}

// A failure of rapid or of the fuzzer shrinks, and is kept.
func properties(t *testing.T, m usertest.Folder) {
	const smallest = ` tests: outer \[\w+ \w+\], inner \[true false\] .*draw outer: \[2\]bool{(false, true|true, false)}\n.*draw inner: \[2\]bool{true, false}\n`
	m.Says(t, "./user.test -test.run TestDraws -rapid.seed=3 -rapid.checks=12", `failed after \d+`+smallest)
	m.Says(t, "./user.test -test.run TestDraws -rapid.checks=1", `failed after 0`+smallest)
	m.Says(t, usertest.EarlyRelay+"./user.test -test.run none -test.fuzz FuzzLive -test.fuzzcachedir=cache -test.fuzztime=5m", `not in bills.*kept: +testdata/simtest/FuzzLive`)
	m.Says(t, usertest.EarlyRelay+"./user.test -test.run FuzzLive", `FAIL: FuzzLive/seed#0/0x\w+.plan .*not in bills`)
}

func windows(t *testing.T, m usertest.Folder) {
	m.Says(t, usertest.QuickList+"MAILER='strict outbox'"+usertest.Mailer+" -test.v", `windows: \d+ commits checked, crash windows tested with [1-9] kills?\n.*`+usertest.EndsGreen)
	m.Says(t, usertest.QuickList+"MAILER='seldom outbox'"+usertest.Mailer, usertest.InWindow+usertest.EndsRed)
	m.Says(t, usertest.QuickList+"SIM_SEED= MAILER=seldom"+usertest.Mailer, `kept: `+usertest.EndsRed)
	m.Says(t, "SIM_SEED= MAILER='seldom outbox'"+usertest.Mailer, `FAIL: \S+\.plan.*no effect`+usertest.EndsRed)
	m.Says(t, "SIM_SEED= MAILER=strict"+usertest.Mailer, usertest.EndsGreen)
}

func accepted(t *testing.T, m usertest.Folder) {
	m.Accept(t, usertest.QuickList+"MAILER='strict never-commits'", `INCOMPLETE: no kill hit .* at a commit`)
	const warns = "SIM_SEED=fixed SITUATIONS=likely MAILER=strict" + usertest.Mailer + "/^tombstone"
	m.Record(t, warns, `Config.Strict: 1 new warning`)
	m.Says(t, warns, usertest.EndsGreen)
	m.Accept(t, usertest.QuickList+"MAILER='strict early baseline'", `no effect`)

	m.Accept(t, usertest.SingleKill+"MAILER='strict asserts'", `it has restarted`)
	for variant, want := range map[string]string{"asserts-more": `it has restarted` + usertest.EndsRed, "early": usertest.LostMail, "testing.T": `says the test` + usertest.EndsRed} {
		m.Says(t, usertest.SingleKill+"MAILER='asserts "+variant+"'"+usertest.Mailer, want)
	}
	m.Record(t, usertest.SingleKill+"MAILER=fatal"+usertest.Mailer, `it has restarted`)
	m.Says(t, usertest.SingleKill+"MAILER='strict fatal early'"+usertest.Mailer, `later checks do not run`+usertest.EndsRed)
}
