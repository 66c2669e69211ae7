package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	. "trial/checks/internal/histest"
	"trial/clock"
)

// An era end can remove the marker of a committed transaction. Compaction has already deleted the
// records that the transaction replaced. Its own records disappear when the coordinator aborts it.
func TestACommittedTransactionWhoseMarkerWasLost(t *testing.T) {
	topic := checks.Topic{Compacted: true, MinLag: clock.Second, DeleteRetention: 10 * clock.Second}
	tell := func(h *H) {
		h.Sent(a, All.Keyed("k"), 0)
		txn := h.Begin(1)
		h.Sent(b, In(txn).Keyed("k"), 1)
		h.End(txn, true, history.OK) // its marker has offset 2
		h.AckBy(h.Send(c, All.Keyed("l")), 3, 0)
		h.Later(6 * clock.Second)
		h.AckBy(h.Send(x, All.Keyed("m")), 2, 1)
		h.Dump(Hole, Hole, At(x, 1))
	}
	lost := []checks.EraEnd{{Part: Part, Epoch: 1, Offset: 2, Ranges: []checks.Range{{From: 2, To: 4}}, Case: "C2"}}
	for _, s := range []testCase{
		{name: "the marker is lost", ends: lost, chg: 1, fault: checks.PowerFail, events: tell},
		{name: "the same without an era end", chg: 1, fault: checks.PowerFail, want: []string{"L3", "L4"}, events: tell},
	} {
		s.topic = topic
		run(t, s)
	}
}
