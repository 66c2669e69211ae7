package gotests

import (
	"regexp"
	"slices"
	"testing"

	"trial/sim/linux/exits"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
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
	m.State(t, "MODE=output QUEUE=buffer", usertest.Survived(` \(stateful.go:`))
	m.State(t, "MODE=ring", usertest.Survived(` stateful.ring\b`))
	m.State(t, "MODE=recent", usertest.Pass)
	m.State(t, "IN=InStops MODE=closes", usertest.Shared(`stateful.ready`))
	m.State(t, "IN=InStops MODE=signals", usertest.Warning(exits.HangingStop).Saying(`warning: [^\n]* app [^\n]*stateful.signals`))
	m.State(t, "MODE=injected", usertest.Pass)
	m.State(t, "MODE=worker", usertest.Shared(`stateful.worker`))
	m.State(t, "MODE=lazy", usertest.Survived(` stateful.lazy `))
	m.State(t, "MODE=channel", usertest.Survived(` stateful.channel `))
	m.State(t, "MODE=numbers", usertest.Survived(`a package variable, or`))
	m.State(t, "MODE=injected QUEUE=buffer", usertest.Survived(` stateful.Injected `))
	m.State(t, "MODE=ring QUEUE=file", usertest.Survived(` stateful.ring\b`))
	m.State(t, "MODE=lazy-logs", usertest.Survived(` stateful.lazy `))
	m.State(t, "IN=InStops MODE=closes-twice", usertest.Fail.Saying(`panic: close of closed channel.*kept: `))
	m.State(t, "IN=InStops MODE=group", usertest.Fail.Saying(`NO VERDICT[^\n]* sync.WaitGroup `))
	m.State(t, "IN=InStops MODE=deaf", usertest.Warning(exits.HangingStop).About("^$").Saying(`warning: [^\n]*app-\d`))
	m.State(t, "MODE=retries", usertest.Pass)
	m.State(t, "QUEUE=fake", usertest.Pass)
	m.State(t, "QUEUE=file", usertest.Pass)
	m.State(t, "QUEUE=server", usertest.Pass)
	m.State(t, "MODE=closes", usertest.Shared(`stateful.ready`))
	m.State(t, "MODE=blocks", usertest.Fail.Saying(`NO VERDICT.* channel .*stateful.go:\d+[^\n]*try.Test[^\n]*\nFAIL`))
	m.State(t, "MODE=hangs", usertest.Lost.Saying(`kept: `))
}

// A failure of rapid or of the fuzzer shrinks, and is kept.
func properties(t *testing.T, m usertest.Folder) {
	const smallest = ` tests: outer \[\w+ \w+\], inner \[true false\] .*draw outer: \[2\]bool{(false, true|true, false)}\n.*draw inner: \[2\]bool{true, false}\n`
	m.Says(t, "./user.test -test.run TestDraws -rapid.seed=3 -rapid.checks=12", `failed after \d+`+smallest)
	m.Says(t, "./user.test -test.run TestDraws -rapid.checks=1", `failed after 0`+smallest)
	m.Says(t, usertest.EarlyRelay+"./user.test -test.run none -test.fuzz FuzzLive -test.fuzzcachedir=cache -test.fuzztime=5m", `bills.AtLeastOnce: .*kept: +testdata/simtest/FuzzLive`)
	m.Says(t, usertest.EarlyRelay+"./user.test -test.run FuzzLive", `FAIL: FuzzLive/seed#0/0x\w+.plan .*bills.AtLeastOnce: `)
}

func windows(t *testing.T, m usertest.Folder) {
	r := m.RunWithArtifacts(t, usertest.QuickList+"MAILER='strict outbox'"+usertest.Mailer, t.TempDir())
	r.Expect(t, usertest.Pass)
	someKills := regexp.MustCompile(`\b[1-9] kill`)
	if notes := r.Page(t).Notes; !slices.ContainsFunc(notes, func(n overview.Labelled) bool { return n.Code == "windows" && someKills.MatchString(n.Text) }) {
		t.Errorf("no kill tested a crash window: %+v", notes)
	}
	m.Expect(t, usertest.QuickList+"MAILER='seldom outbox'"+usertest.Mailer, usertest.InWindow)
	m.Expect(t, usertest.QuickList+"SIM_SEED= MAILER=seldom"+usertest.Mailer, usertest.Fail.Saying(`kept: `))
	m.Expect(t, "SIM_SEED= MAILER='seldom outbox'"+usertest.Mailer, usertest.Lost.Saying(`FAIL: \S+\.plan`))
	m.Expect(t, "SIM_SEED= MAILER=strict"+usertest.Mailer, usertest.Pass)
}

func accepted(t *testing.T, m usertest.Folder) {
	m.Accept(t, usertest.QuickList+"MAILER='strict never-commits'", usertest.Gap("^kills of app$").Red())
	const warns = "SIM_SEED=fixed SITUATIONS=likely MAILER=strict" + usertest.Mailer + "/^tombstone"
	m.Record(t, warns, usertest.Warning(promise.NotWorking).About("^panic ").Red().Saying(`Config.Strict: 1 `))
	m.Expect(t, warns, usertest.Pass)
	m.Accept(t, usertest.QuickList+"MAILER='strict early baseline'", usertest.Lost)

	restarted := usertest.Fail.Saying(`it has restarted`)
	m.Accept(t, usertest.SingleKill+"MAILER='strict asserts'", restarted)
	for variant, want := range map[string]usertest.Want{"asserts-more": restarted, "early": usertest.LostMail, "testing.T": usertest.Fail.Saying(`says the test`)} {
		m.Expect(t, usertest.SingleKill+"MAILER='asserts "+variant+"'"+usertest.Mailer, want)
	}
	m.Record(t, usertest.SingleKill+"MAILER=fatal"+usertest.Mailer, restarted)
	m.Expect(t, usertest.SingleKill+"MAILER='strict fatal early'"+usertest.Mailer, usertest.Gap("^checks after ").Red())
}
