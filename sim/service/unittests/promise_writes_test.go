package unittests_test

import (
	"testing"
	"time"

	"trial/checks/wiretap"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// hasty returns a scene in which app-1 has committed record a before its output, and has committed record b.
func hasty(t *testing.T) *scene {
	s := newScene(t, "a", "b")
	s.fetch("app-1", 0)
	s.commit("app-1", 1, 0)
	s.write("app-1", 0)
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	return s
}

const undecided = "doubt in-flight-or-dropped: whether app-1"

func TestAMissingEffectDoesNotBlameTheCommit(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	s.fault("kill app-1 after commit for 1s", time.Second)
	tells(t, s.broken(promise.AtLeastOnce), "no cause", "committed app-1 in-0@2 g ok\n", "fact no-output", undecided, noFix)
}

func TestCommitsBeforeTheWorkAreBlamedIfThatIsInterrupted(t *testing.T) {
	s := hasty(t)
	unproven := s.broken(promise.AtLeastOnce)
	tells(t, unproven, undecided, noFix)
	s.fault("kill app-1 after commit for 1s", time.Second)
	s.fault("kill app-10 for 1s", time.Second)
	b := s.broken(promise.AtLeastOnce)
	tells(t, b, "why commit-before-work: [^\n]* 1 other record", "consumed app-1 in-0@1 g\n", "committed app-1 in-0@2", "fix early-release app-1")
	suspects(t, b, "kill app-1 after commit for 1s")
	if x, y := b.Mistake(nil), unproven.Mistake(nil); !x.Explains(y) || !y.Explains(x) {
		t.Errorf("the proof makes it another mistake: %q and %q", x, y)
	}

	s = hasty(t)
	s.now += time.Minute // the work would have ended long before
	s.fault("kill app-1 for 1s", time.Second)
	tells(t, s.broken(promise.AtLeastOnce), undecided, noFix)
}

func TestACommitIsBlamedWhileTheOutputIsInFlight(t *testing.T) {
	for want, closes := range map[string]bool{"fix early-release app-1": false, noFix: true} {
		s := started(t)
		s.fetch("app-1", 1)
		s.unanswered("app-1", 1)
		if closes {
			s.disconnect("app-1")
		}
		s.commit("app-1", 2, 0)
		tells(t, s.broken(promise.AtLeastOnce), "out-0@-1 no-response", want)
	}
}

func TestACommitIsNotBlamedIfTheRecordMayBeStored(t *testing.T) {
	s := hasty(t)
	s.fault("kill app-1 for 1s", time.Second)
	s.check.KeepsIn = func(string) []string { return []string{"its volume"} }
	s.check.Wrote = func(string) []promise.Printed {
		return []promise.Printed{{At: 0, Text: "old"}, {At: s.now - 1500*time.Millisecond, Text: "state/1"}, {At: s.now, Text: "later"}}
	}
	tells(t, s.broken(promise.AtLeastOnce), "file-write app-1 state/1\n", "doubt in-flight-or-dropped: [^\n]*its volume"+noFix)
}

func TestACommitWithoutAResponseIsNotCalledCommitted(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.silent = true
	s.commit("app-1", 2, 0)
	tells(t, s.broken(promise.AtLeastOnce), "committed app-1 in-0@2 g no-response\n")
}

func TestAResponseIsBlamedOnlyIfTheWorkWentOn(t *testing.T) {
	s := newScene(t, "a", "b")
	lost := func() *promise.Failure {
		q := promise.Request{Number: 7, From: "client", To: "api-2", Key: "b", Sent: 2 * time.Second, Answered: 2 * time.Second, Status: 202}
		b := &promise.Check{Kind: promise.AtLeastOnce, Records: promise.Records{q.Record()}.By(promise.Key), Output: "out", IDs: func(r promise.Record) []string { return []string{r.Key} }}
		b.Broken()
		b.Sent = func() promise.Records { return s.w.Sent()[2:] }
		return s.explain(b)
	}
	s.fault("kill api-1 for 1s", time.Second)
	tells(t, lost(), "request client api-2 @7 202", "doubt in-flight-or-dropped: whether api-2", noFix)
	s.unanswered("api-2", 1)
	s.fault("kill api-2 for 1s", time.Second)
	tells(t, lost(), "why commit-before-work", "fix early-release api-2")
	suspects(t, lost(), "kill api-2 for 1s")
}

func TestAnErrorAfterAnAutomaticCommitIsToldAndTheCommitIsNotBlamed(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	call := promise.Call{At: s.now + time.Second, Machine: "app-1"}
	s.check.Calls = func(string) []promise.Call { return []promise.Call{call} }
	s.check.Printed = func(string) []promise.Printed {
		return []promise.Printed{
			{At: 0, Text: "0 errors"}, {At: call.At + time.Second, Text: "0 errors"},
			{At: call.At + 4*time.Second, Text: "store failed"}, {At: call.At + 9*time.Second, Text: "another error"},
		}
	}
	s.now += time.Minute
	f := s.broken(promise.AtLeastOnce)
	tells(t, f, "committed app-1 in-0@2", "call app-1 no-response", "output app-1 x1 store failed", "fact kept-running", noFix)
	omits(t, f, "error")
	if f.Trail().Release.Blamed {
		t.Error("the commit is blamed")
	}
}

func TestTheCodeSettlesTheDoubtAboutARelease(t *testing.T) {
	s := hasty(t)
	f := s.broken(promise.AtLeastOnce)
	f.Refine(func(x *causes.Explanation) { x.MetError(true) })
	omits(t, f, undecided)
	tells(t, f, "why error-then-commit", "fix app-1: retry")

	s = started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	s.fault("kill app-1 before send for 1s", time.Second) // it may have been about to requeue the record
	f = s.broken(promise.AtLeastOnce)
	f.Refine(func(x *causes.Explanation) { x.MetError(true) })
	tells(t, f, "no cause", undecided, noFix)
}

func TestARollbackToASavepointIsTheWrongEvent(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	at := s.now + time.Second/2
	txn := &wiretap.StoreTxn{Explicit: true, Ended: at, Committed: true, Last: &wiretap.Statement{}}
	rollback := &wiretap.Statement{Machine: "app-1", Server: "db", Sent: at, Answered: at, Text: "ROLLBACK TO x", Txn: txn}
	insert := &wiretap.Statement{Machine: "app-1", Server: "db", Sent: at, Answered: at, Text: "insert b", Writes: true, Changed: 1, Txn: txn, UndoneBy: rollback}
	s.w.Tap.Stores.Statements = []*wiretap.Statement{insert, rollback}
	s.commit("app-1", 2, 0)
	f := s.broken(promise.AtLeastOnce)
	tells(t, f, "insert b", "db-rollback app-1 db ROLLBACK TO x", "committed app-1 in-0@2")
	omits(t, f, "db-commit")
	if e := f.WrongEvent(); e.Kind != ledger.DBRollback {
		t.Errorf("the wrong event is %q", e.Text)
	}
}
