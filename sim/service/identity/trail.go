package identity

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// Trail has the steps of a failure to which a line of code or a setting may belong.
type Trail struct {
	Record      ledger.Record // as Machine has received it
	ID          string
	ledger.Work               // its machine is "" if none had the record
	Ended       time.Duration // when that process first ended since From; 0 if it never did
	Tried       time.Duration // when a machine last began to give a lost record its effect

	Lost    bool
	Kept    bool     // Machine has not gone on, or has never finished the record
	Marked  bool     // the statement in Acts explains the loss
	Release *Release // of a lost record
	Acts    []Act

	Setting Setting // that the traffic of the machine SetOn shows
	SetOn   string

	// Finished reports whether the record at an offset has an effect.
	Finished func(topic string, partition int, offset int64) bool
	// Healthy returns the other records that have an effect. Beside a repeated record these have fewer effects than it has.
	Healthy func() []Healthy
}

// Healthy is a record that has not shared the fate of a failure's record.
type Healthy struct {
	Record   ledger.Record
	ID       string
	Finished time.Duration // the time of its first effect
	Again    time.Duration // when it was first redelivered after that; 0 if never
}

// Release is the step after which a record does not come again.
type Release struct {
	Via     ledger.Medium
	Machine string
	At      time.Duration
	Before  time.Duration // the machine's previous commit
	Early   bool          // the work went on after it
	Alone   bool          // the machine has received no other record since Before
	Blamed  bool          // no statement or failed attempt explains the loss
	// InTransaction says that the commit was a part of one.
	InTransaction bool
}

// Act is a request of a machine.
type Act struct {
	Via      ledger.Medium
	Machine  string
	From, At time.Duration // the code has asked for it between these times
	Purpose  Purpose
	Record   ledger.Record // for which it was made; its topic is "" if there is none
	ID       string
	Text     string // of a statement
	Refused  bool   // it is the last attempt for a lost record, and the machine has learned of its failure
	Writes   bool   // the statement changes data
}

// Purpose says what a request has to do with the failure.
type Purpose int

// The purposes.
const (
	FailedAttempt Purpose = iota
	UsedKey               // a call whose Idempotency-Key the endpoint knew
	Marker                // a write that marked a record as done
	SkippingRead          // a read that went past an uncommitted row
	SecondEffect
	SideEffect // of a reordered record
	Forward    // of a reordered request to a topic
	Change     // a statement that changed data for the record
	LastStatement
	OlderValues
	FirstRead // of a lost update
	SecondUpdate
)

// Setting is a behaviour of a client library that its configuration decides.
type Setting int

// The settings.
const (
	AutoCommit Setting = iota + 1
	ImplicitAcknowledgement
	SkipAfterError
	ResetToEnd
	WeakAcks
	NoIdempotence
	ReadUncommitted
	NoTransactions
	DeliveryTimeout
)

func trailOf(l *ledger.Ledger, r ledger.Record, id string, work ledger.Work) Trail {
	t, first := Trail{Record: r, ID: id, Work: work}, ledger.FirstEffects(l.Effects)
	if end := l.FirstEnd(work.Machine, work.From); work.Machine != "" && end != ledger.Forever {
		t.Ended = end
	}
	t.Finished = func(topic string, partition int, offset int64) bool {
		return slices.ContainsFunc(l.Inputs, func(r ledger.Record) bool {
			return r.Topic == topic && r.Partition == partition && r.Offset == offset && first[r.ID()].ID != ""
		})
	}
	t.Healthy = func() []Healthy { return healthy(l, id, first) }
	return t
}

func healthy(l *ledger.Ledger, broken string, first map[string]ledger.Effect) (list []Healthy) {
	counts, deliveries := xslices.CountBy(l.Effects, ledger.IDOf), l.DeliveriesByPosition()
	for _, r := range l.Inputs {
		id, own := r.ID(), counts[broken]
		if id == broken || counts[id] == 0 || own > 1 && counts[id] >= own {
			continue
		}
		h, all := Healthy{Record: r, ID: id, Finished: first[id].At}, deliveries[ledger.PositionOf(r)]
		if k := slices.IndexFunc(all, func(e *ledger.ClientEvent) bool { return e.At > h.Finished }); k > 0 {
			h.Again = all[k].At
		}
		list = append(list, h)
	}
	return list
}

func (t *Trail) addRelease(x *ledger.Loss) {
	r := x.Release
	if r == nil {
		return
	}
	t.Release = &Release{Via: r.Via, Machine: r.Machine, At: r.At, Early: r.Early, Blamed: r.Via != ledger.ByResponse && x.Stored == nil && r.GaveUp == nil}
	if r.Commit == nil {
		return
	}
	others := 0
	for _, e := range x.EventsOf(history.CommitInvoked, history.Delivered) {
		switch {
		case e.Machine != r.Machine || e.At > r.At:
		case e.Kind == history.CommitInvoked && e.At < r.At:
			if t.Release.Before = e.At; e.At < x.Got.At {
				others = 0
			}
		case e.Kind == history.Delivered && (e.In != x.Got.In || e.Offset != x.Got.Offset):
			others++
		}
	}
	t.Release.Alone, t.Release.InTransaction = others == 0, r.Commit.Txn != nil
}

func (t *Trail) addStored(x *ledger.Loss) {
	if x.Stored == nil {
		return
	}
	for _, m := range xslices.Filter(x.Stored.Reads, ledger.MissedRow.IsSkipped) {
		t.addStatement(x.Ledger, m.After, x.Input, SkippingRead)
	}
	if s := x.Stored.Marker; s != nil {
		t.addStatement(x.Ledger, s, x.Input, Marker)
	}
	t.Marked = len(t.Acts) > 0
}

func (t *Trail) addSetting(x *ledger.Loss) {
	var output *ledger.Send
	if all := x.Outputs(x.ID); len(all) > 0 && (x.Got != nil || x.Release != nil || len(x.Shares) > 0) && !ledger.Acked(all[len(all)-1]) {
		output = all[len(all)-1].Send()
	}
	switch removal := cmp.Or(x.Removed, x.OutputRemoved); {
	case removal.IsUnreplicated():
		t.Setting, t.SetOn = WeakAcks, removal.Record.Producer()
	case x.Skip.IsReset():
		t.Setting, t.SetOn = ResetToEnd, x.Skip.Began.Machine
	case x.TimedOut:
		t.Setting, t.SetOn = DeliveryTimeout, output.Producer
	case output != nil && output.Txn == nil && output.Acks == 0:
		t.Setting, t.SetOn = WeakAcks, output.Producer
	}
}

// addLastAttempt notes the last attempt for a lost record, if that failed while the machine could still notice it.
func (t *Trail) addLastAttempt(x *ledger.Loss) {
	all := x.AttemptsFor(x.Record, x.ID)
	if len(all) == 0 || x.Release == nil && !x.Held {
		return
	}
	last, gaveUp := all.Last(), t.Setting == DeliveryTimeout
	if t.Tried = last.From; x.Release != nil && x.Release.Early && !gaveUp { // a retry would have been right
		return
	}
	if noticed := t.Ended == 0 || last.To < t.Ended; last.Failed && noticed && !t.Marked && last.Machine == t.Machine && last.From >= t.From {
		a := Act{Via: last.Via, Machine: last.Machine, From: t.From, At: last.From, Record: t.Record, ID: t.ID}
		if last.Statement != nil {
			a = statementAct(x.Ledger, last.Statement, x.Input)
		} else if last.HasUsedKey() {
			a.Purpose = UsedKey
		}
		a.Refused = last.Refused || gaveUp
		t.Acts = append(t.Acts, a)
	}
}

var beginStatement = regexp.MustCompile(`(?i)^\s*(begin|start\s+transaction|multi)\b`)

// statementAct returns the act for a statement. The code has asked for it after the response to the machine's previous one.
func statementAct(l *ledger.Ledger, x *wiretap.Statement, r ledger.Record) Act {
	a := Act{Via: ledger.ByStatement, Machine: x.Machine, At: x.Sent, Text: x.Text, Writes: x.Writes}
	for _, y := range l.Tap.Stores.Statements {
		if y.Machine == x.Machine && y.Sent < x.Sent && y.Answered <= x.Sent && !beginStatement.MatchString(y.Text) {
			a.From = max(a.From, y.Answered)
		}
	}
	if r.Topic != "" && ledger.Names(x, r.ID()) {
		a.Record, a.ID = r, r.ID()
	}
	return a
}

func (t *Trail) addStatement(l *ledger.Ledger, x *wiretap.Statement, r ledger.Record, p Purpose) {
	t.Acts = append(t.Acts, statementAct(l, x, r))
	t.Acts[len(t.Acts)-1].Purpose = p
}

// addEffect notes the requests that caused an effect of an input after a delivery, which may be nil.
func (t *Trail) addEffect(l *ledger.Ledger, input ledger.Record, x ledger.Effect, got *ledger.Delivery, p Purpose) {
	const most = 2
	a := Act{Via: ledger.BySend, Machine: x.Machine, From: max(input.At-ledger.Recently, 0), At: x.At, Purpose: p, Record: input, ID: input.ID()}
	if got != nil {
		a.Record, a.From, a.Machine = got.Record, got.At, cmp.Or(x.Machine, got.Machine)
	}
	if x.Record != nil {
		t.Acts = append(t.Acts, a)
		return
	}
	found := xslices.Filter(l.AttemptsFor(a.Record, a.ID), func(w ledger.Attempt) bool {
		return w.Done && (l.Untimed && w.Via == ledger.ByStatement && w.From >= a.From || w.Via == ledger.ByCall && w.From == x.At)
	})
	if len(found) == 0 && l.Untimed && got != nil { // the store is a file, or its protocol is not read
		a.Via, a.Writes, a.Purpose = ledger.ByStatement, true, LastStatement
		t.Acts = append(t.Acts, a)
	}
	for _, w := range found[max(len(found)-most, 0):] {
		if a.Via, a.Machine = w.Via, w.Machine; w.Statement != nil {
			t.addStatement(l, w.Statement, input, Change)
		} else {
			t.Acts = append(t.Acts, a)
		}
	}
}
