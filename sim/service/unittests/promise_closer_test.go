package unittests_test

import (
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// requeues returns a scene in which each call for record b fails, and app-1 has moved it to the topic retry twice.
func requeues(t *testing.T) (s *scene, call func()) {
	s = started(t)
	s.w.Tap.AddTopic("retry", [16]byte{3})
	var calls []promise.Call
	s.check.Calls = func(string) []promise.Call { return calls }
	call = func() {
		s.now += time.Second
		calls = append(calls, promise.Call{At: s.now, Machine: "app-1", Status: 503})
	}
	s.fetch("app-1", 1)
	call()
	s.produce("app-1", "retry", "b")
	s.commit("app-1", 2, 0)
	s.topic = "retry"
	s.fetchWith("app-1", 0, s.holding(0, "b"))
	call()
	s.produce("app-1", "retry", "b")
	s.commit("app-1", 1, 0)
	s.fetchWith("app-1", 1, s.holding(1, "b"))
	return s, call
}

func TestTheLastRetryCopyIsFollowed(t *testing.T) {
	s, call := requeues(t)
	call()
	s.commit("app-1", 2, 0)
	f := s.broken(promise.AtLeastOnce)
	tells(t, f, "why attempt-not-retried", "produced app-1 n1 retry-0@1", "consumed app-1 retry-0@1", "call app-1 rejected 503", "committed app-1 retry-0@2", noFix)
	omits(t, f, "committed app-1 retry-0@1")
	if m := f.Mistake(nil); m.Cause != "" || f.Trail().Record.Place() != "retry-0@1" || !f.InPipeline() {
		t.Errorf("the entry %+v is about %v, and not about the copy that the report shows", m, f.Trail().Record)
	}
}

func TestACallForAnEarlierCopyIsNoAttemptForTheLastOne(t *testing.T) {
	s, _ := requeues(t)
	s.commit("app-1", 2, 0)
	s.now += time.Hour
	tells(t, s.broken(promise.AtLeastOnce), "why commit-(without-output|then-stall)", "committed app-1 retry-0@2")
}

func TestTheMissingOutputOfSeveralIsFollowed(t *testing.T) {
	s := newScene(t, "a1", "b1")
	for offset, id := range s.keys {
		s.fetch("app-1", int64(offset))
		s.produce("app-1", "out", id+" bolt")
		s.commit("app-1", int64(offset+1), 0)
		if offset == 0 {
			s.produce("app-1", "out", id+" nut")
		}
	}
	s.fault("kill app-1 after commit for 1s", time.Second)
	missing := func(words ...string) *promise.Failure {
		b := &promise.Check{Title: "same-result", Records: s.w.Sent()[:2], Untimed: true, Output: "out"}
		b.Sent = s.w.Sent
		return s.explainResult(b, words, true)
	}
	f := missing("b1", "nut")
	tells(t, f, "why commit-before-work", "produced app-1 n1 out-0@2 ok", "committed app-1 in-0@2", "fact no-output: [^\n]*nut")
	if m := f.Mistake(nil); f.Loss != causes.CommittedEarly || m.Cause != identity.EarlyRelease || m.Step != identity.AtRelease {
		t.Errorf("%s, %+v", f.Loss, m)
	}
	tells(t, missing("b1", "unheard"), "no cause", noFix)
}

func TestAnAuditRecordIsNotTheMissingOutput(t *testing.T) {
	s := newScene(t, "a", "b")
	s.w.Tap.AddTopic("audit", [16]byte{3})
	for offset, id := range s.keys {
		s.fetch("app-1", int64(offset))
		s.produce("app-1", "audit", id)
		s.commit("app-1", int64(offset+1), 0)
		if offset == 0 {
			s.write("app-1", 0)
		}
	}
	s.fault("kill app-1 after commit for 1s", time.Second)
	tells(t, s.broken(promise.AtLeastOnce), "why commit-before-work", "produced app-1 n1 audit-0@1")
}

// sql sends writes to db in one transaction, and commits it or leaves it open.
func (s *scene) sql(machine string, commits bool, texts ...string) {
	txn := &wiretap.StoreTxn{Explicit: true, Committed: commits}
	for _, text := range texts {
		s.now += time.Second
		txn.Last = &wiretap.Statement{Machine: machine, Server: "db", Sent: s.now, Answered: s.now, Text: text, Writes: !strings.HasPrefix(text, "select"), Changed: 1, Txn: txn}
		s.w.Tap.Stores.Statements = append(s.w.Tap.Stores.Statements, txn.Last)
	}
	if commits {
		s.now += time.Second
		txn.Ended = s.now
	}
}

// wrongRow explains a wrong row of the table balances. The value of each record is its key.
func (s *scene) wrongRow(b promise.Check, missing bool, words ...string) *promise.Failure {
	all := s.w.Sent()
	for i := range all {
		all[i].Value = all[i].Key
	}
	b.Title, b.Records, b.Untimed, b.Table = "sum", slices.Clone(all[:len(s.keys)]), true, "balances"
	b.Sent = func() promise.Records { return all }
	return s.explainResult(&b, words, missing)
}

func TestEachCommitOfAWrongRowIsTold(t *testing.T) {
	s := newScene(t, "r1 acct 90", "r2 acct 7", "r3 other", "r4 other")
	s.fetch("app-1", 0)
	s.sql("app-1", true, "select seen r1", "update balances add 90 to acct")
	s.sql("app-1", false, "insert seen r1")
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-2", 0)
	s.sql("app-2", true, "update balances add 90 to acct")
	s.sql("app-2", true, "update balances add 7 to acct")
	s.sql("app-2", true, "update others set acct")
	f := s.wrongRow(promise.Check{Excess: big.NewRat(90, 1)}, false, "acct")
	tells(t, f, "why redelivered-", "add 90 to acct ok x1\ndb-commit app-1", "insert seen r1 ok x1\ndb-open app-1", "again", "add 90 to acct ok x1\ndb-commit app-2", "add 7 to acct ok x1\ndb-commit app-2")
	omits(t, f, "doubt")
	omits(t, f, "others")
	if brief := strings.Join(f.Brief(), "\n"); strings.Count(brief, "db committed") != 3 {
		t.Errorf("a short report lacks a commit:\n%s", brief)
	}
}

func TestARedeliveryThatWasAppliedOnceIsNoCause(t *testing.T) {
	s := newScene(t, "r1 acct 90", "r2 other")
	s.fetch("app-1", 0)
	s.sql("app-1", false, "update balances add 90 to acct")
	s.fetch("app-2", 0)
	s.sql("app-2", true, "update balances add 90 to acct")
	tells(t, s.wrongRow(promise.Check{Excess: big.NewRat(90, 1)}, false, "acct"), "no cause", "doubt record-is-cause")
}

func TestTheRecordWithTheMissingAmountIsToldInsteadOfOneNearAFault(t *testing.T) {
	s := newScene(t, "r1 acct 5", "r2 acct 90", "r3 other", "r4 other")
	s.fetch("app-1", 0)
	s.fetch("app-1", 1)
	s.sql("app-1", true, "insert seen r2")
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-2", 1)
	f := s.wrongRow(promise.Check{Excess: big.NewRat(-90, 1)}, false, "acct")
	tells(t, f, "no cause", "consumed app-1 in-0@1", "insert seen r2", "db-commit app-1", "consumed app-2 in-0@1 again")
	omits(t, f, "in-0@0")
}

func TestARowThatWasOverwrittenShowsTheOverwritingStatement(t *testing.T) {
	s := newScene(t, "old acct", "new acct", "r3 other", "r4 other")
	s.fetch("app-1", 0)
	s.fetch("app-2", 1)
	s.sql("app-2", true, "update balances set new for acct")
	s.commit("app-2", 2, 0)
	s.sql("app-1", true, "update balances set old for acct")
	f := s.wrongRow(promise.Check{RowKey: []string{"acct"}, Got: []string{"old"}, Want: []string{"new"}}, true, "new", "acct")
	tells(t, f, "why stale-overwrite: app-1", "set new for acct ok x1\ndb-commit app-2", "set old for acct ok x1\ndb-commit app-1")
	if f.Missing() || len(f.Trail().Acts) != 1 || f.Trail().Acts[0].Purpose != identity.OlderValues {
		t.Errorf("the entry is about %+v, and not about the overwrite that the report shows", f.Trail())
	}
}

func TestAReadIsNoAttemptThatNeedsARetry(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.redis("app-1", ":1", "EXISTS", "seen:b")
	s.commit("app-1", 2, 0)
	tells(t, s.broken(promise.AtLeastOnce), "no cause", "EXISTS seen:b", noFix)
}

func TestAShortReportKeepsTheWayOfTheRecord(t *testing.T) {
	s := started(t)
	for range 4 {
		s.fetch("app-1", 1)
	}
	s.commit("app-1", 2, 0)
	s.unanswered("app-1", 1)
	s.fault("kill app-1 for 1s", time.Second)
	f := s.broken(promise.AtLeastOnce)
	var kinds []ledger.Kind
	for _, e := range briefEvents(f) {
		kinds = append(kinds, e.Kind)
	}
	if want := []ledger.Kind{ledger.Produced, ledger.Consumed, ledger.Consumed, ledger.Committed, ledger.Produced, ledger.FaultInjected}; !slices.Equal(kinds, want) || len(f.Brief()) != len(want) {
		t.Errorf("%v:\n%s", kinds, strings.Join(f.Brief(), "\n"))
	}
}

func TestTwoGroupsOnOneInstanceProveNoCause(t *testing.T) {
	for group, isMixed := range map[string]bool{"g": false, "stats": true} {
		s := started(t)
		s.fetch("app-1", 1)
		s.exchange("app-1", 7,
			&kmsg.OffsetCommitRequest{Group: group, Topics: []kmsg.OffsetCommitRequestTopic{{Topic: s.topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 2}}}}},
			&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{Topic: s.topic, Partitions: []kmsg.OffsetCommitResponseTopicPartition{{}}}}})
		s.commit("app-1", 2, 0)
		s.now += time.Hour
		if f := s.broken(promise.AtLeastOnce); (f.Code == "") != isMixed {
			t.Errorf("%s:\n%s", group, outline(f))
		}
	}
}
