package explain

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
)

// txnSteps adds the last state changes of a transactional id.
func (t *teller) txnSteps() {
	told := 0
	for _, x := range slices.Backward(t.past) {
		if f, ok := x.Fact.(view.TxnTimedOut); ok && f.ID == t.v.Txn {
			t.tell(9, x.At, x.Node, "n%d began to abort the transaction of %s: it had been open for %s, and its timeout is %s", x.Node, f.ID, seconds(clock.Duration(f.NowMs-f.StartMs)*clock.Millisecond), seconds(clock.Duration(f.TimeoutMs)*clock.Millisecond))
		}
		f, ok := x.Fact.(view.TxnChanged)
		if !ok || f.Txn.ID != t.v.Txn || told == 4 {
			continue
		}
		told++
		t.tell(8-told, x.At, x.Node, "%s was in state %s, with producer id %d and producer epoch %d", f.Txn.ID, f.Txn.State, f.Txn.ProducerID, f.Txn.ProducerEpoch)
	}
}

// epochKept explains a transaction that ended without a new producer epoch.
func epochKept(t *teller) {
	v, txn := t.v.Value, t.v.Txn
	if v.Name != "producer epoch" {
		return
	}
	_, changed, _ := t.past.Last(func(f view.TxnChanged) bool { return f.Txn.ID == txn })
	_, late, _ := t.past.Last(func(f view.TxnTimedOut) bool { return f.ID == txn })
	what := chosen(late > changed, "aborted the timed-out transaction", "ended the transaction")
	t.did = fmt.Sprintf("n%d %s of %s, but wrote %s with the old producer epoch %d.", t.v.Node, what, txn, v.Of, v.Had)
	t.should = fmt.Sprintf("It should have written %s with producer epoch %d, so that late requests of the old transaction are refused.", v.Of, v.Want)
	t.promise = "Late requests of a transaction that has ended are refused, because its producer epoch is too old."
}

// quorumSteps adds the last changes of the active controller, and the faults of the node of the violation.
func (t *teller) quorumSteps() {
	t.fault(8, t.v.Node, 0, t.at, "")
	told, before, until := 0, int32(0), t.at
	for x, f := range t.past.Backward(func(f view.QuorumRole) bool { return f.Role == "leader" && told < 3 }) {
		if told++; before != 0 && x.Node != before {
			t.fault(5, x.Node, x.At, until, ". It was the active controller")
		} else if before == 0 && t.v.Node == 0 {
			t.fault(8, x.Node, x.At, until, "")
		}
		before, until = x.Node, x.At
		t.tell(8-told, x.At, before, "n%d became the active controller in %s epoch %d", x.Node, chosen(t.r.Plan.UsesZooKeeper(), "controller", "quorum"), f.Epoch)
	}
}

// observed adds what happened to the record that a client saw, or to its partition. If the record was lost later,
// that is the time of the wrong act.
func (t *teller) observed() {
	l := t.follow(t.v.Record)
	if l == nil || t.v.Rule == "LIN" || t.v.Rule == "P1" || t.v.Rule == "L6" {
		t.partitionSteps()
		return
	}
	l.steps()
	if l.gone > t.at && !l.deleted {
		t.move(l.gone)
	}
	if missing := t.v.Rule == "L3" || t.v.Rule == "L7"; missing && l.deletedAt > t.at && t.r.Plan.Engine != nil { // no rule has checked the deletion itself
		l.unsynced(9, l.leaderAt(l.deletedAt), l.deletedAt)
		t.move(l.deletedAt)
	}
	t.faults = l.faults
	t.partitionSteps()
	for i := range t.found {
		t.found[i].weight -= 3
	}
	for _, c := range l.found {
		if c.At <= t.at && c.Text != t.did {
			t.found = append(t.found, c)
		}
	}
}

// txnRequests adds the last requests with which clients began and ended transactions of the violation's client.
func (t *teller) txnRequests(client int32) {
	list := t.r.Requests(since(t.at), t.at, kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn)
	txn := t.v.Txn
	for i := range list {
		if list[i].From == client && list[i].Txn != "" && txn == "" {
			txn = list[i].Txn
		}
	}
	told := 0
	for i := len(list) - 1; i >= 0 && told < 4 && txn != ""; i-- {
		q := &list[i]
		if q.Txn != txn || !t.isClient(q.From) {
			continue
		}
		told++
		t.tell(8, q.At, q.From, "%s sent %s%s to n%d (%s), which answered: %s", t.client(q.From), q.API, parenthesis(q.Partition, ""), q.To, q.Fields, orNothing(q.Result))
	}
}
