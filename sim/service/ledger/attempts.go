package ledger

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// Medium is a kind of request.
type Medium int

// The media.
const (
	ByCommit Medium = iota + 1
	ByAcknowledgement
	ByResponse
	BySend
	ByCall
	ByStatement
)

// Attempt is a try to give a record its effect or to pass it on: a send, a call, a statement or a printed line.
type Attempt struct {
	Machine  string // "" if it is not known
	From, To time.Duration
	Done     bool   // it succeeded
	Failed   bool   // it got an error or no response
	Refused  bool   // it got an error
	Via      Medium // 0 for a line; it says which of the following is set

	Sent      Record
	Call      Call
	Statement *wiretap.Statement
}

// Attempts are those for one record.
type Attempts []Attempt

// DoneBy reports whether one had succeeded at a time.
func (all Attempts) DoneBy(at time.Duration) bool {
	return slices.ContainsFunc(all, func(a Attempt) bool { return a.Done && a.To <= at })
}

// Last returns the one that began last. There must be one.
func (all Attempts) Last() Attempt {
	return slices.MaxFunc(all, func(a, b Attempt) int { return cmp.Compare(a.From, b.From) })
}

// HasUsedKey reports whether a call succeeded without an effect, because the endpoint knew its Idempotency-Key.
func (a Attempt) HasUsedKey() bool { return a.Via == ByCall && !a.Done && a.Call.Status/100 == 2 }

// IsUndone reports whether a rollback to a savepoint undid an attempt that had succeeded.
func (a Attempt) IsUndone() bool {
	return !a.Failed && a.Statement != nil && a.Statement.UndoneBy != nil
}

// Outputs returns the sends of the outputs with an id.
func (l *Ledger) Outputs(id string) Records {
	if l.outputs == nil {
		l.outputs = map[string]Records{}
		for _, x := range l.Sends {
			if x.Topic != l.Output || l.isSibling(x) {
				continue
			}
			for _, id := range l.IDs(x) {
				if l.IsEarlier == nil || !l.IsEarlier(id, ContentOf(x)) {
					l.outputs[id] = append(l.outputs[id], x)
				}
			}
		}
	}
	return l.outputs[id]
}

// Forwards returns the sends that pass the record r, which has an id, on to another topic than that of the effects.
func (l *Ledger) Forwards(r Record, id string) Records {
	return xslices.Filter(l.Sends, func(x Record) bool {
		isLater := x.Topic != l.Output && r.sent != nil && x.sent.At >= r.sent.At && HasID(id, x.Key, x.Value)
		return isLater && (x.Topic != r.Topic || l.isRequeued(x, r)) && !l.isBeside(x)
	})
}

// CallsFor returns the calls of the endpoint for an id.
func (l *Ledger) CallsFor(id string) []Call {
	if l.Calls == nil {
		return nil
	}
	return xslices.Filter(l.Calls(id), func(c Call) bool { return l.IsEarlier == nil || !l.IsEarlier(id, c.Content) })
}

// AttemptsFor returns what machines did for the record r, which has an id.
func (l *Ledger) AttemptsFor(r Record, id string) (all Attempts) {
	for _, x := range slices.Concat(l.Outputs(id), l.Forwards(r, id)) {
		m, done := x.sent, Acked(x) || x.sent.Acks == 0
		all = append(all, Attempt{Machine: m.Producer, From: m.At, To: m.End(), Done: done, Failed: !done && m.Outcome != history.OK,
			Refused: m.Outcome == history.Fail, Via: BySend, Sent: x})
	}
	for _, c := range l.CallsFor(id) {
		all = append(all, Attempt{Machine: c.Machine, From: c.At, To: c.At, Done: c.Effect, Failed: !c.Effect, Refused: c.Status != 0, Via: ByCall, Call: c})
	}
	for _, x := range l.StatementsWith(id) {
		a := Attempt{Machine: x.Machine, From: x.Sent, To: max(x.Sent, x.Answered), Done: x.Took(), Failed: x.Err != "" || x.Answered == 0 && !x.Unread,
			Refused: x.Err != "", Via: ByStatement, Statement: x}
		if a.Done {
			a.To = x.Txn.Ended
		}
		all = append(all, a)
	}
	for _, x := range l.Effects {
		if x.ID == id && x.Record == nil && !l.Untimed {
			all = append(all, Attempt{Machine: x.Machine, From: x.At, To: x.At, Done: true})
		}
	}
	if l.scope != nil && r.sent != nil && !r.IsRequest() { // earlier ones were for earlier copies
		return slices.DeleteFunc(all, func(a Attempt) bool { return a.From <= r.sent.At })
	}
	return all
}

// mostCompared limits the other records and statements that a trace examines.
const mostCompared = 200

// neighbours returns the other records of the topic of r that were sent nearest to it.
func (l *Ledger) neighbours(r Record) Records {
	from := l.Sends
	if r.IsRequest() {
		from = l.Inputs
	}
	near := xslices.Filter(from, func(x Record) bool {
		return x.Topic == r.Topic && x.Offset >= 0 && x.Place() != r.Place() && x.sent != nil && Acked(x)
	})
	slices.SortStableFunc(near, func(a, b Record) int { return cmp.Compare((a.At - r.At).Abs(), (b.At - r.At).Abs()) })
	return near[:min(len(near), mostCompared)]
}
