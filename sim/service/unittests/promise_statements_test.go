package unittests_test

import (
	"math/big"
	"strings"
	"testing"
	"time"

	"trial/checks/wiretap"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestAnIDIsAWordOrAPartOfAName(t *testing.T) {
	for text, want := range map[string]bool{"rec-7": true, "done:rec-7": true, "('rec-70'), ('rec-7')": true, "\x00\x05rec-7\x00": true, "rec-70": false, "prec-7": false} {
		if ledger.HasID("rec-7", text) != want {
			t.Errorf("%q", text)
		}
	}
	if ledger.HasID("7", "limit 7") || ledger.HasID("", "x") {
		t.Error("a number or nothing is found")
	}
}

func TestTheStatementsOfALostRecordAreTold(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.redis("app-1", "+OK", "MULTI")
	s.redis("app-1", "+QUEUED", "RPUSH", "outbox", "b", "hunter2")
	s.redis("app-1", "*1\r\n:1", "EXEC")
	s.commit("app-1", 2, 0)
	s.redis("relay-1", "+other", "LPOP", "outbox")
	s.redis("relay-1", "+b", "LPOP", "outbox")
	s.fault("kill relay-1 for 1s", time.Second)
	s.check.Hide = strings.NewReplacer("hunter2", "[hidden]").Replace
	b := s.broken(promise.AtLeastOnce)
	tells(t, b, `statement app-1 db RPUSH outbox,b,\[hidden\] ok\n`, "db-commit app-1 db ok", "committed app-1 in-0@2",
		"statement relay-1 db LPOP outbox =b", "fault kill relay-1", "fact no-later-statement: [^\n]*12.000s[^\n]* b [^\n]*"+noFix)
	omits(t, b, "other")
	for _, step := range b.Steps() {
		if step.Wrong != strings.Contains(step.Text, "LPOP") {
			t.Errorf("%+v", step)
		}
	}
	s.w.Tap.Stores.Partial = true
	omits(t, s.broken(promise.AtLeastOnce), "no-later-statement")
}

func TestTheEndOfADatabasesTransactionIsTold(t *testing.T) {
	for want, end := range map[string][]string{
		"db-rollback app-1 db":           {"+OK", "DISCARD"},
		"db-commit app-1 db no-response": {"", "EXEC"},
		"db-open app-1 db":               {"+QUEUED", "PING"},
	} {
		s := started(t)
		s.fetch("app-1", 1)
		s.redis("app-1", "+OK", "MULTI")
		s.redis("app-1", "+QUEUED", "SET", "b", "1")
		s.redis("app-1", end[0], end[1])
		tells(t, s.broken(promise.AtLeastOnce), "db SET b,1", want)
	}
}

func TestTheReadersThatHaveMissedARowAreTold(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	begun, txn := s.now+time.Second, &wiretap.StoreTxn{Explicit: true, Committed: true, Ended: s.now + 4*time.Second}
	txn.Last = &wiretap.Statement{Machine: "app-1", Server: "db", Sent: begun, Answered: begun, Text: "insert into outbox(id) values ('b')", Writes: true, Changed: 1, Txn: txn}
	read := func(after time.Duration, table, cursor string, rows ...string) *wiretap.Statement {
		return &wiretap.Statement{Machine: "relay-1", Server: "db", Sent: begun + after, Answered: begun + after, Text: "select id from " + table + " where n > ?",
			Args: []string{cursor}, Values: rows, Changed: -1, Txn: &wiretap.StoreTxn{Committed: true}}
	}
	s.w.Tap.Stores.Statements = []*wiretap.Statement{txn.Last, read(time.Second, "outbox", "1", "c"), read(4*time.Second, "other", "0"), read(5*time.Second, "outbox", "3")}
	s.now += time.Minute
	s.commit("app-1", 2, 0)
	b := s.broken(promise.AtLeastOnce)
	tells(t, b, "insert into outbox", `\? 1 =c`, "db-commit", `\? 3 ok`)
	tells(t, b, "why row-skipped-by-reader: relay-1")
	omits(t, b, "from other")
}

// wrongSum explains a sum for the key "acct" that is too high by excess, or too low if excess is negative.
func (s *scene) wrongSum(excess *big.Rat) *promise.Failure {
	b := &promise.Check{Title: "sum", Records: s.w.Sent()[:len(s.keys)], Untimed: true, Excess: excess}
	b.Sent = s.w.Sent
	return s.explainResult(b, []string{"acct"}, false)
}

func TestALowSumIsNotBlamedOnARepetition(t *testing.T) {
	s := newScene(t, "acct", "other")
	s.fetch("app-1", 0)
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-2", 0)
	for _, excess := range []*big.Rat{nil, big.NewRat(5, 1)} {
		tells(t, s.wrongSum(excess), "was received twice:", "consumed app-2 in-0@\\d( g)? again", "doubt record-is-cause", noFix)
	}
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "^sum: wrong\nno cause"+noFix)

	s = newScene(t, "acct", "other")
	s.fetch("app-1", 0)
	s.commit("app-1", 1, 0)
	s.fault("kill app-1 for 1s", time.Second)
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "no cause", "in-0@0", "committed app-1 in-0@1", "fault kill", "doubt record-is-cause")
}

func TestUpdatesThatHaveReadTheSameValueAreTold(t *testing.T) {
	s := newScene(t, "acct", "other")
	s.redis("app-1", "+5", "GET", "acct")
	s.redis("app-1", "+OK", "SET", "acct", "5")
	s.redis("app-2", "+5", "GET", "acct")
	s.redis("app-2", "+OK", "SET", "acct", "7")
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "^sum: wrong\nno cause"+noFix)
	s.redis("app-1", "+7", "GET", "acct")
	s.redis("app-2", "+7", "GET", "acct")
	s.redis("app-1", "+OK", "SET", "acct", "12")
	s.redis("app-2", "+OK", "SET", "acct", "8")
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "why lost-update", "app-1 db GET acct =7", "app-2 db GET acct =7", "acct,12", "acct,8", noFix)
}

func TestARecordWithTheAmountOfTheDifferenceIsKnown(t *testing.T) {
	b := &promise.Check{Excess: big.NewRat(-25, 2)}
	for value, want := range map[string]bool{`{"amount":12.50}`: true, `{"amount":-12.5}`: true, `{"id":"rec-12.5"}`: false, "112.5": false} {
		if (&ledger.Result{Difference: b.Difference}).HasExcess(promise.Record{Value: value}) != want {
			t.Error(value)
		}
	}
}
