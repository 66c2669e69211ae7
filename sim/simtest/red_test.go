package simtest

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"trial/sim/service/mistakes"
	"trial/sim/service/search"
)

const (
	mailer     = " ./user.test -test.run TestMailer"
	quickList  = "SIM_SEED=fixed SITUATIONS=quick "
	singleKill = "SIM_SEED=fixed SITUATIONS='app: kill after commit' "
	lostMail   = `surroundings_test.go:\d+: surroundings_test.go:\d+: [^\n]*no effect` + endsRed
)

// A service with an early commit is green in no surroundings, and its correction is red only with a remedy.
func (m module) redStaysRed(t *testing.T) {
	const noVerdict = `NO VERDICT after 0 runs.*remedy: raise -timeout` + endsRed
	for _, x := range []struct{ line, faulty, correct string }{
		{quickList + mailer + " -test.v", lostMail, `covered: .*` + endsGreen},
		{singleKill + "GOMAXPROCS=1" + mailer + " -test.short", lostMail, endsGreen},
		{quickList + mailer + "/after_commit", lostMail, endsGreen},
		{quickList + mailer + "/nothing", `select none of the runs` + endsRed, `select none of the runs` + endsRed},
		{singleKill + "SIM_PROCESS=plain" + mailer, endsRed, `Config.Strict: INCOMPLETE: .*Go's own runtime` + endsRed},
		{singleKill + "PATH= XDG_CACHE_HOME=$PWD/cache HOME=$PWD/cache" + mailer, endsRed, `Config.Strict: INCOMPLETE: .*cannot be built` + endsRed},
		{quickList + mailer + "'|TestEarlierTest' -test.timeout 2s", noVerdict, noVerdict},
	} {
		m.says(t, "MAILER='strict early' "+x.line, x.faulty)
		m.says(t, "MAILER=strict "+x.line, x.correct)
	}
	m.says(t, "MAILER=slow-set-up"+mailer+" -test.timeout 3s", noVerdict)
	m.says(t, "SIM_SEED=7"+mailer, `may draw other faults.*`+endsGreen)
	// go test caches no result without this log of its inputs.
	m.says(t, mailer+" -test.testlogfile=inputs.log; test -e inputs.log || echo no log", `PASS\nno log`)
	if runtime.GOOS == "linux" {
		m.says(t, "./user.test -test.run TestProgram", `^PASS\n`)
	}
}

// Only the commit of one record comes too early, so no listed kill meets it.
func (m module) windows(t *testing.T) {
	defer m.forget(t)
	const inWindow = `kill_in_a_window.*no effect.*should have committed at most offset.*`
	m.says(t, quickList+"MAILER='strict outbox'"+mailer+" -test.v", `windows: \d+ commits checked, \d+ windows seen, [1-9] tried\n.*`+endsGreen)
	m.says(t, quickList+"MAILER='seldom outbox'"+mailer, inWindow+endsRed)
	replay := m.says(t, quickList+"MAILER=seldom"+mailer, inWindow+`replay: (SIM_SEED=\S+ SIM_SHRUNK='[^']*sudden-kill[^']*')`+endsRed)[1]
	m.says(t, replay+" MAILER=seldom"+mailer, lostMail)
	m.says(t, quickList+"SIM_SEED= MAILER=seldom"+mailer, `kept: `+endsRed)
	m.says(t, "SIM_SEED= MAILER='seldom outbox'"+mailer, `FAIL: \S+\.plan.*no effect`+endsRed)
	m.says(t, "SIM_SEED= MAILER=strict"+mailer, endsGreen)
}

func (m module) accepted(t *testing.T) {
	record := func(line, want string) {
		t.Helper()
		_ = os.Remove(filepath.Join(m.dir, mistakes.FileName))
		file := m.says(t, line+" -test.artifacts -test.outputdir "+t.TempDir(), want+`.*simrun accept (\S+all.yaml) `+endsRed)[1]
		offers, err := mistakes.ReadOffers(strings.Trim(file, "'"))
		must(t, err)
		must(t, mistakes.Add(offers[0].File(), offers[0].Entries("it is known")...))
	}
	accept := func(line, want string) {
		t.Helper()
		record(line+mailer, want)
		m.says(t, line+mailer+" -test.v", `accepted: [^\n]*it is known.*`+endsGreen)
	}
	defer os.Remove(filepath.Join(m.dir, mistakes.FileName))
	defer m.forget(t)
	accept(quickList+"MAILER='strict never-commits'", `INCOMPLETE: no kill has met a step`)
	const warns = "SIM_SEED=fixed SITUATIONS=likely MAILER=strict" + mailer + "/^tombstone"
	record(warns, `Config.Strict: 1 new warning`)
	m.says(t, warns, endsGreen)
	accept(quickList+"MAILER='strict early baseline'", `no effect`)
	accept(singleKill+"SIM_SEED= MAILER='strict early'", `no effect.*kept: `)
	m.says(t, singleKill+"MAILER='early repeats'"+mailer, `more than one effect`+endsRed)
	m.says(t, singleKill+"SITUATIONS='app: power failure after commit' MAILER=early"+mailer, `no effect.*but not in this situation`+endsRed)

	accept(singleKill+"MAILER='strict asserts'", `it has restarted`)
	for variant, want := range map[string]string{"asserts-more": `it has restarted` + endsRed, "early": lostMail, "testing.T": `says the test` + endsRed} {
		m.says(t, singleKill+"MAILER='asserts "+variant+"'"+mailer, want)
	}
	record(singleKill+"MAILER=fatal"+mailer, `it has restarted`)
	m.says(t, singleKill+"MAILER='strict fatal early'"+mailer, `later checks do not run`+endsRed)
	const seeds = " SIM_SEED=fixed ./user.test -test.run TestSeeds"
	record(seeds, `it is wrong`)
	m.says(t, seeds, endsGreen)
	m.says(t, "MAILER=always"+seeds, `without_faults.*it is wrong`+endsRed)
}

// ending records how a test ends.
type ending struct {
	testing.TB
	failed, skipped bool
}

func (e *ending) Error(...any) { e.failed = true }
func (e *ending) Skip(...any)  { e.skipped = true }
func (e *ending) Failed() bool { return e.failed }

func TestASkippedRunDoesNotExcuseTheOthers(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(search.ErrBudget)
	for left := range 2 { // seeds that the timeout keeps from running
		e := &ending{TB: t}
		x := newRunner(t.Name(), Config{Topics: orders}, func(*Cluster) {}).newExecutor(e)
		x.skipped, x.search.Seeds = 1, search.Seeds{Count: left, Least: left, Draw: func(int) search.Attempt { return search.Attempt{} }}
		x.search.Run(ctx)
		x.conclude()
		if e.failed != (left > 0) || e.skipped == e.failed {
			t.Errorf("%d seeds left: failed %v, skipped %v", left, e.failed, e.skipped)
		}
	}
}
