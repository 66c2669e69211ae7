package gotest

import (
	"runtime"
	"testing"

	"trial/tests/internal/usertest"
)

// With noToolchain, Live cannot make its second build, and reports goNotFound.
const (
	noToolchain = "PATH= TRIAL_CACHE= XDG_CACHE_HOME=$PWD/cache HOME=$PWD/cache"
	goNotFound  = `executable file not found`
)

// A service with an early commit is green in no surroundings, and its correction is red only with a remedy.
func redStaysRed(t *testing.T, m usertest.Folder) {
	noVerdict, pass := usertest.Fail.Saying(`NO VERDICT after 0 runs.*fix: [^\n]*-timeout`), usertest.Pass
	noneSelected := usertest.Fail.Saying(`INCOMPLETE: -run and -skip`)
	weakRuntime := usertest.Gap("^deterministic runtime$").Red()
	for _, x := range []struct {
		line            string
		faulty, correct usertest.Want
	}{
		{usertest.QuickList + "GOMAXPROCS=2" + usertest.Mailer + " -test.v", usertest.LostMail, pass.Saying(`--- PASS: TestMailer/app:_kill_after_commit`)},
		{usertest.SingleKill + "GOMAXPROCS=1" + usertest.Mailer + " -test.short", usertest.LostMail, pass},
		{usertest.QuickList + usertest.Mailer + "/after_commit", usertest.LostMail, pass},
		{usertest.QuickList + usertest.Mailer + "/nothing", noneSelected, noneSelected},
		{usertest.SingleKill + "SIM_PROCESS=plain" + usertest.Mailer, usertest.Fail, weakRuntime.Saying(`Config.Strict: INCOMPLETE: SIM_PROCESS=plain`)},
		{usertest.SingleKill + noToolchain + usertest.Mailer, usertest.Fail, weakRuntime.Saying(`Config.Strict: INCOMPLETE: [^\n]*` + goNotFound)},
		{usertest.QuickList + usertest.Mailer + "'|TestEarlierTest' -test.timeout 2s", noVerdict, noVerdict},
	} {
		m.Expect(t, "MAILER='strict early' "+x.line, x.faulty)
		m.Expect(t, "MAILER=strict "+x.line, x.correct)
	}
	m.Expect(t, "SIM_SEED=fixed SITUATIONS=likely MAILER=gives-up"+usertest.Mailer+"/^tombstone", usertest.Lost) // that scenario is advisory
	m.Expect(t, "MAILER=slow-set-up"+usertest.Mailer+" -test.timeout 3s", noVerdict)
	m.Expect(t, "SIM_SEED=7"+usertest.Mailer, pass.Saying(`warning: [^\n]*SIM_SEED`))
	// go test caches no result without this log of its inputs.
	m.Says(t, usertest.Mailer+" -test.testlogfile=inputs.log; test -e inputs.log || echo no log", `PASS\nno log`)
	if runtime.GOOS == "linux" {
		m.Says(t, "./user.test -test.run TestProgram", `^PASS\n`)
	}
}

// Only the commit of one record comes too early, so no listed kill meets it.
func windows(t *testing.T, m usertest.Folder) {
	replay := m.Expect(t, usertest.QuickList+"MAILER=seldom"+usertest.Mailer, usertest.InWindow)[1]
	m.Expect(t, replay+" MAILER=seldom"+usertest.Mailer, usertest.LostEarly)
}

func accepted(t *testing.T, m usertest.Folder) {
	m.Accept(t, usertest.SingleKill+"SIM_SEED= MAILER='strict early'", usertest.Lost.Saying(`kept: `))
	m.Expect(t, usertest.SingleKill+"MAILER='early repeats'"+usertest.Mailer, usertest.Repeated)
	m.Expect(t, usertest.SingleKill+"SITUATIONS='app: power failure after commit' MAILER=early"+usertest.Mailer, usertest.Lost.Saying(`note: [^\n]*trial-mistakes.yaml[^\n]* this scenario`))

	const seeds = " SIM_SEED=fixed ./user.test -test.run TestSeeds"
	m.Record(t, seeds, usertest.Fail.Saying(`it is wrong`))
	m.Expect(t, seeds, usertest.Pass)
	m.Expect(t, "MAILER=always"+seeds, usertest.Fail.Saying(`without_faults.*it is wrong`))
}
