package usertest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service/mistakes"
)

// These are parts of the command lines of TestMailer, and of its reports.
const (
	Mailer     = " ./user.test -test.run TestMailer"
	QuickList  = "SIM_SEED=fixed SITUATIONS=quick "
	SingleKill = "SIM_SEED=fixed SITUATIONS='app: kill after commit' "
	noEffect   = `surroundings_test.go:\d+: surroundings_test.go:\d+: [^\n]*no effect`
	LostMail   = noEffect + EndsRed
	LostEarly  = noEffect + `.*should have committed at most offset.*`
	InWindow   = `kill_in_a_window.*` + LostEarly
)

// Record runs a test that must fail, and makes its mistakes the only accepted ones, until t ends.
func (f Folder) Record(t *testing.T, line, want string) {
	t.Helper()
	forget := func() { Must(t, os.RemoveAll(filepath.Join(f.Dir, mistakes.FileName))) }
	forget()
	t.Cleanup(forget)
	file := f.Says(t, line+" -test.artifacts -test.outputdir "+t.TempDir(), want+`.*simrun accept (\S+all.yaml) `+EndsRed)[1]
	offers, err := mistakes.ReadOffers(strings.Trim(file, "'"))
	Must(t, err)
	Must(t, mistakes.Add(offers[0].File(), offers[0].Entries("it is known")...))
}

// Accept requires that TestMailer fails with some variables, and passes once its mistakes are accepted.
func (f Folder) Accept(t *testing.T, variables, want string) {
	t.Helper()
	f.Record(t, variables+Mailer, want)
	f.Says(t, variables+Mailer+" -test.v", `accepted: [^\n]*it is known.*`+EndsGreen)
}
