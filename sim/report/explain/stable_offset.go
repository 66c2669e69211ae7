package explain

import (
	"fmt"

	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
)

// openTransaction explains a response with records of an open transaction, which begins at the offset of the
// violation.
func openTransaction(t *teller) {
	f := t.trigger.Fact.(view.FetchServed)
	t.only = true
	who, reader, stable := t.client(t.writer()), t.asker(f.Asked), t.v.Offset
	first, at, leader := t.partition().Last(func(a view.Appended) bool { return a.AsLeader && a.Base <= stable && stable <= a.Last })
	if at >= 0 {
		t.tell(8, at, leader, "%s's transaction wrote its first record in %s, at offset %d", who, t.part.name, stable)
	}
	t.endMarker(&first, who, f.HW)
	if lead, at, _ := t.replica().Last[view.BecameLeader](); at >= 0 && lead.LeaderEpoch > 0 {
		since := ""
		if f.HW <= lead.Start {
			since = fmt.Sprintf(". Since then the high watermark has not moved past offset %d, so no record of the new leader epoch is committed", f.HW)
		}
		t.fault(5, t.leaderBefore(lead.LeaderEpoch), 0, at, "")
		t.tell(9, at, t.v.Node, "n%d became the leader of %s in leader epoch %d, with log end %d and high watermark %d%s", t.v.Node, t.part.name, lead.LeaderEpoch, lead.Start, lead.HW, since)
	}
	limit := chosen(f.End == f.HW, fmt.Sprintf(": it used its high watermark, %d, as the limit", f.HW), "")
	t.did = fmt.Sprintf("n%d, %s of %s, returned the records %s to %s, a read_committed consumer, although %s's transaction from offset %d on is open%s.",
		t.v.Node, t.role(), t.part.name, phrase.Range(max(stable, f.From), f.End-1), reader, who, stable, limit)
	rest := chosen(f.Asked >= stable, "no records from there on", "only the records below it")
	t.should = fmt.Sprintf("The last stable offset was %d, where the open transaction begins. n%d should have returned %s.", stable, t.v.Node, rest)
	t.name = "fetch beyond the last stable offset"
	t.promise = "A read_committed consumer gets nothing of an open transaction."
}

// endMarker adds whether the transaction that a batch belongs to has an end marker in the log, and whether that is
// committed.
func (t *teller) endMarker(first *view.Appended, who string, hw int64) {
	marker, at, _ := t.replica().Last(func(x view.TxnEnded) bool { return x.Producer == first.Producer.ID && x.Offset > first.Base })
	if at >= 0 {
		t.tell(10, at, t.v.Node, "n%d appended the end marker of %s's transaction at offset %d. It was not committed yet: the high watermark was still %d at %s", t.v.Node, who, marker.Offset, hw, instant(t.at))
		return
	}
	last, at, node := t.partition().Last(func(a view.Appended) bool { return a.AsLeader && a.Producer.ID == first.Producer.ID })
	if at >= 0 {
		t.tell(10, at, node, "%s's transaction wrote its last record in %s, at offset %d. It has no end marker yet, so it is open", who, t.part.name, last.Last)
	}
}

// leaderBefore returns the leader of the epoch before, or 0.
func (t *teller) leaderBefore(epoch int32) (id int32) {
	for _, c := range t.isrChanges() {
		if c.LeaderEpoch < epoch && c.Leader > 0 {
			id = c.Leader
		}
	}
	return id
}
