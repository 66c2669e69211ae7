package gotest

import (
	"runtime"
	"testing"

	"trial/tests/internal/usertest"
)

// A service with an early commit is green in no surroundings, and its correction is red only with a remedy.
func redStaysRed(t *testing.T, m usertest.Folder) {
	const noVerdict = `NO VERDICT after 0 runs.*remedy: raise -timeout` + usertest.EndsRed
	for _, x := range []struct{ line, faulty, correct string }{
		{usertest.QuickList + "GOMAXPROCS=2" + usertest.Mailer + " -test.v", usertest.LostMail, `covered: .*` + usertest.EndsGreen},
		{usertest.SingleKill + "GOMAXPROCS=1" + usertest.Mailer + " -test.short", usertest.LostMail, usertest.EndsGreen},
		{usertest.QuickList + usertest.Mailer + "/after_commit", usertest.LostMail, usertest.EndsGreen},
		{usertest.QuickList + usertest.Mailer + "/nothing", `select none of the runs` + usertest.EndsRed, `select none of the runs` + usertest.EndsRed},
		{usertest.SingleKill + "SIM_PROCESS=plain" + usertest.Mailer, usertest.EndsRed, `Config.Strict: INCOMPLETE: .*Go's own runtime` + usertest.EndsRed},
		{usertest.SingleKill + "PATH= TRIAL_CACHE= XDG_CACHE_HOME=$PWD/cache HOME=$PWD/cache" + usertest.Mailer, usertest.EndsRed, `Config.Strict: INCOMPLETE: .*cannot be built` + usertest.EndsRed},
		{usertest.QuickList + usertest.Mailer + "'|TestEarlierTest' -test.timeout 2s", noVerdict, noVerdict},
	} {
		m.Says(t, "MAILER='strict early' "+x.line, x.faulty)
		m.Says(t, "MAILER=strict "+x.line, x.correct)
	}
	m.Says(t, "MAILER=slow-set-up"+usertest.Mailer+" -test.timeout 3s", noVerdict)
	m.Says(t, "SIM_SEED=7"+usertest.Mailer, `may draw other faults.*`+usertest.EndsGreen)
	// go test caches no result without this log of its inputs.
	m.Says(t, usertest.Mailer+" -test.testlogfile=inputs.log; test -e inputs.log || echo no log", `PASS\nno log`)
	if runtime.GOOS == "linux" {
		m.Says(t, "./user.test -test.run TestProgram", `^PASS\n`)
	}
}

// Only the commit of one record comes too early, so no listed kill meets it.
func windows(t *testing.T, m usertest.Folder) {
	replay := m.Says(t, usertest.QuickList+"MAILER=seldom"+usertest.Mailer, usertest.InWindow+`replay: (SIM_SEED=\S+ SIM_SHRUNK='[^']*sudden-kill[^']*')`+usertest.EndsRed)[1]
	m.Says(t, replay+" MAILER=seldom"+usertest.Mailer, usertest.LostEarly+usertest.EndsRed)
}

func accepted(t *testing.T, m usertest.Folder) {
	m.Accept(t, usertest.SingleKill+"SIM_SEED= MAILER='strict early'", `no effect.*kept: `)
	m.Says(t, usertest.SingleKill+"MAILER='early repeats'"+usertest.Mailer, `more than one effect`+usertest.EndsRed)
	m.Says(t, usertest.SingleKill+"SITUATIONS='app: power failure after commit' MAILER=early"+usertest.Mailer, `no effect.*but not in this situation`+usertest.EndsRed)

	const seeds = " SIM_SEED=fixed ./user.test -test.run TestSeeds"
	m.Record(t, seeds, `it is wrong`)
	m.Says(t, seeds, usertest.EndsGreen)
	m.Says(t, "MAILER=always"+seeds, `without_faults.*it is wrong`+usertest.EndsRed)
}
