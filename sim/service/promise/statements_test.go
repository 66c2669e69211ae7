package promise

import (
	"math/big"
	"strings"
	"testing"
	"time"

	"trial/internal/wiretap"
)

func TestAnIDIsAWordOrAPartOfAName(t *testing.T) {
	for text, want := range map[string]bool{"rec-7": true, "done:rec-7": true, "('rec-70'), ('rec-7')": true, "\x00\x05rec-7\x00": true, "rec-70": false, "prec-7": false} {
		if HasID("rec-7", text) != want {
			t.Errorf("%q", text)
		}
	}
	if HasID("7", "limit 7") || HasID("", "x") {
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
	b := s.broken(AtLeastOnce)
	tells(t, b, `app-1 sent to db: RPUSH with \(outbox, b, \[hidden\]\)\n`, "db committed the transaction of app-1", "app-1 committed offset 2",
		`relay-1 sent to db: LPOP with \(outbox\); it returned \(b\)`, "fault: kill relay-1", "no statement after that of 12.000s had b in its text, parameters or result\nright: $")
	omits(t, b, "other")
	for _, step := range b.Steps() {
		if step.Wrong != strings.Contains(step.Text, "LPOP") {
			t.Errorf("%+v", step)
		}
	}
	s.w.Tap.Stores.Partial = true
	omits(t, s.broken(AtLeastOnce), "no statement after")
}

func TestTheEndOfADatabasesTransactionIsTold(t *testing.T) {
	for want, end := range map[string][]string{
		"db rolled back the transaction of app-1":                       {"+OK", "DISCARD"},
		"app-1 asked db to commit the transaction; no response arrived": {"", "EXEC"},
		"app-1 never asked db to commit this transaction":               {"+QUEUED", "PING"},
	} {
		s := started(t)
		s.fetch("app-1", 1)
		s.redis("app-1", "+OK", "MULTI")
		s.redis("app-1", "+QUEUED", "SET", "b", "1")
		s.redis("app-1", end[0], end[1])
		tells(t, s.broken(AtLeastOnce), "SET with", want)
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
	b := s.broken(AtLeastOnce)
	tells(t, b, "insert into outbox", `with \(1\); it returned \(c\)`, "db committed the transaction", `with \(3\); it returned nothing`)
	omits(t, b, "other")
}

// wrongSum explains a sum for the key "acct" that is too high by excess, or too low if excess is negative.
func (s *scene) wrongSum(excess *big.Rat) *Failure {
	b := &Check{Title: "sum", Records: s.w.Sent()[:len(s.keys)], Untimed: true, Excess: excess}
	return b.explainResult(&recordStory{w: s.w, faults: s.faults, all: s.w.Sent(), check: b}, "wrong", []string{"acct"}, false)
}

func TestALowSumIsNotBlamedOnARepetition(t *testing.T) {
	s := newScene(t, "acct", "other")
	s.fetch("app-1", 0)
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-2", 0)
	for _, excess := range []*big.Rat{nil, big.NewRat(5, 1)} {
		tells(t, s.wrongSum(excess), "was received twice:", "app-2 received it again", "not known: whether this record has caused", "right: $")
	}
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "^sum: wrong\n  why: the run does not show the cause\n  not known: which input has caused this\nright: $")

	s = newScene(t, "acct", "other")
	s.fetch("app-1", 0)
	s.commit("app-1", 1, 0)
	s.fault("kill app-1 for 1s", time.Second)
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "has acct, and was received near a fault", "committed offset 1", "fault: kill", "not known: whether this record has caused")
}

func TestUpdatesThatHaveReadTheSameValueAreTold(t *testing.T) {
	s := newScene(t, "acct", "other")
	s.redis("app-1", "+5", "GET", "acct")
	s.redis("app-1", "+OK", "SET", "acct", "5")
	s.redis("app-2", "+5", "GET", "acct")
	s.redis("app-2", "+OK", "SET", "acct", "7")
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "^sum: wrong\n  why: the run does not show the cause\n  not known: which input has caused this")
	s.redis("app-1", "+7", "GET", "acct")
	s.redis("app-2", "+7", "GET", "acct")
	s.redis("app-1", "+OK", "SET", "acct", "12")
	s.redis("app-2", "+OK", "SET", "acct", "8")
	tells(t, s.wrongSum(big.NewRat(-5, 1)), "Two updates with acct have read the same value", `app-1 .*returned \(7\)`, `app-2 .*returned \(7\)`, "acct, 12", "acct, 8", "right: $")
}

func TestARecordWithTheAmountOfTheDifferenceIsKnown(t *testing.T) {
	b := &Check{Excess: big.NewRat(-25, 2)}
	for value, want := range map[string]bool{`{"amount":12.50}`: true, `{"amount":-12.5}`: true, `{"id":"rec-12.5"}`: false, "112.5": false} {
		if b.hasExcess(Record{Value: value}) != want {
			t.Error(value)
		}
	}
}
