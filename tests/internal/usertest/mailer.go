package usertest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service/baseline"
)

// These are parts of the command lines of TestMailer.
const (
	Mailer     = " ./user.test -test.run TestMailer"
	QuickList  = "SIM_SEED=fixed SITUATIONS=quick "
	SingleKill = "SIM_SEED=fixed SITUATIONS='app: kill after commit' "
)

const mailerCheck = `surroundings_test.go:\d+: surroundings_test.go:\d+: mails\.`

// These are the results of TestMailer with an early commit.
var (
	LostMail  = Lost.Saying(mailerCheck)
	LostEarly = LostMail.Because("commit-before-work").After("consumed", "committed", "fault")
	InWindow  = LostEarly.Saying(`kill_in_a_window.*` + mailerCheck + `.*replay: (SIM_SEED=\S+ SIM_SHRUNK='[^']*sudden-kill[^']*')`)
)

// Record runs a test that must fail, and makes its mistakes the only accepted ones, until t ends.
func (f Folder) Record(t *testing.T, line string, want Want) {
	t.Helper()
	forget := func() { Must(t, os.RemoveAll(filepath.Join(f.Dir, baseline.FileName))) }
	forget()
	t.Cleanup(forget)
	r := f.RunWithArtifacts(t, line, t.TempDir())
	r.Expect(t, want)
	file := r.Match(t, `accept: simrun accept (\S+all.yaml) `+EndsRed)[1]
	offers, err := baseline.ReadOffers(strings.Trim(file, "'"))
	Must(t, err)
	Must(t, baseline.Add(offers[0].File(), offers[0].Entries("it is known")...))
}

// Accept requires that TestMailer fails with some variables, and passes once its mistakes are accepted.
func (f Folder) Accept(t *testing.T, variables string, want Want) {
	t.Helper()
	f.Record(t, variables+Mailer, want)
	f.Says(t, variables+Mailer+" -test.v", `accepted: [^\n]*it is known.*`+EndsGreen)
}
