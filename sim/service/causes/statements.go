package causes

import (
	"cmp"
	"regexp"
	"slices"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

func (t *timeline) statement(x *wiretap.Statement, id string) *Entry {
	return t.add(t.StatementOf(ledger.Statement, x, id))
}

// statements adds those with an id, the other writes of their transactions, and the faults of their machines in between. It returns
// the entry of the last one or of its rollback, or nil.
func (t *timeline) statements(id string) (last *Entry) {
	const most, mostOthers = 6, 2
	all := t.StatementsWith(id)
	shown := all
	if left := len(all) - most; left > 1 {
		const first = most / 2
		shown = slices.Concat(all[:first], all[first+left:])
		t.repeats(ledger.Statement, left, all[first].Sent, all[first+left-1].Sent).Word = id
	}
	for i, x := range shown {
		last = t.statement(x, id)
		if last = cmp.Or(t.undone(x), last); i+1 < len(shown) {
			t.hit(x.Machine, x.Sent, shown[i+1].Sent)
		}
		others := xslices.Filter(t.Tap.Stores.Statements, func(y *wiretap.Statement) bool {
			return x.Txn != nil && y.Txn == x.Txn && y.Writes && !slices.Contains(all, y)
		})
		for k := 0; k < len(others) && len(others) <= mostOthers; k++ { // more are those of other records
			t.write(others[k], id)
		}
		t.transactionEnd(x)
	}
	return last
}

// write adds a statement, and what became of it.
func (t *timeline) write(x *wiretap.Statement, id string) *Entry {
	e := t.statement(x, id)
	t.undone(x)
	t.transactionEnd(x)
	return e
}

// undone adds the rollback to a savepoint that undid a statement. It returns nil without one.
func (t *timeline) undone(x *wiretap.Statement) *Entry {
	if x.UndoneBy == nil {
		return nil
	}
	return t.add(t.StatementOf(ledger.DBRollback, x.UndoneBy, ""))
}

var commitStatement = regexp.MustCompile(`(?i)(^|;)\s*(commit|end|exec)\b`)

// transactionEnd adds how the transaction of a write ended, unless its response says so.
func (t *timeline) transactionEnd(of *wiretap.Statement) {
	x, e := of.Txn, ledger.Event{Machine: of.Machine, Peer: of.Server}
	switch {
	case !of.Writes || x == nil || x.Last == nil || x.Last.Unread || !x.Explicit && (x.Committed || of.Err != "") || of.UndoneBy != nil:
		return
	case x.Committed:
		e.At, e.Kind, e.Outcome = x.Ended, ledger.DBCommit, ledger.Succeeded
	case x.Ended > 0:
		e.At, e.Kind = x.Ended, ledger.DBRollback
	case x.Last.Answered == 0 && commitStatement.MatchString(x.Last.Text):
		e.At, e.Kind, e.Outcome = x.Last.Sent, ledger.DBCommit, ledger.NoResponse
	default:
		first := xslices.Find(t.Tap.Stores.Statements, func(y **wiretap.Statement) bool { return (*y).Txn == x && (*y).Writes })
		e.At, e.Kind, e.Until = cmp.Or(x.Last.Answered, x.Last.Sent), ledger.DBOpen, (*cmp.Or(first, &of)).Sent
	}
	t.add(e)
}

// stored adds what followed the last statement for a lost record. It returns the cause if a statement made the service skip it.
func (t *lossRules) stored() (why Claim) {
	x := t.x
	t.hitOrCrashed(x.Work.Machine, x.Work.From, x.Work.To)
	for _, m := range x.Stored.Reads {
		var during, after *Entry
		if m.During != nil {
			during = t.statement(m.During, "")
		}
		if m.After != nil {
			after = t.statement(m.After, "")
		}
		if m.IsSkipped() {
			why = claim(RowSkipped, Proof{"during": during, "after": after.wrong(after.Machine)})
		}
	}
	all := t.StatementsWith(x.ID)
	if m := x.Stored.Marker; m != nil && m == all[xslices.LastIndex(all, (*wiretap.Statement).Took)] { // otherwise the work on the record went on
		why = t.marked(m)
	}
	if !t.Tap.Stores.Partial {
		t.fact(claim(FactNoStatement, Proof{"last": t.statement(x.Stored.Last, x.ID), "id": noteWords(x.ID)}))
	}
	return why
}

// marked is the cause of a loss whose process ended right after a write that marked the record as done.
func (t *lossRules) marked(write *wiretap.Statement) Claim {
	t.Blamed = write.Machine
	return claim(MarkedEarly, Proof{"write": t.statement(write, t.x.ID), "end": t.ended(write.Machine, write.Sent), "check": t.check()})
}

// relayed explains the loss of a record that a service had safely stored for a relay. It blames the last machine that read the record.
func (t *lossRules) relayed(h *ledger.Handoff) (Loss, Claim) {
	id := t.x.ID
	t.statement(h.Write, id)
	t.dropDoubt(DoubtInFlight)
	t.release.Wrong, t.completion, t.holder, t.Bug, t.Blamed = false, nil, "", "", ""
	if h.Read == nil {
		return LostInOutput, Claim{}
	}
	relay, read := h.Read.Machine, t.statement(h.Read, id)
	ended := t.FirstEnd(relay, read.At)
	t.Blamed = relay
	t.hitOrCrashed(relay, read.At, read.At+ledger.Recently)
	own := ledger.Attempts(xslices.Filter(t.attempts, func(a ledger.Attempt) bool { return a.Machine == relay && a.From >= read.At && a.Statement == nil }))
	switch next := h.Next; {
	case own.DoneBy(ledger.Forever):
	case next != nil && next.Sent <= ended && ended < next.Sent+ledger.Recently && (len(own) == 0 || own.Last().To >= next.Sent):
		return GivenUp, claim(MarkedEarly, Proof{"read": read, "write": t.statement(next, id).wrong(relay), "end": t.ended(relay, read.At), "check": t.check()}).as("marked-by-relay")
	case len(own) > 0 && own.Last().To < ended-ledger.Lingering:
		return LostInOutput, t.notRetried(own, nil)
	}
	return LostInOutput, Claim{}
}
