package txns_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/txns"
	. "trial/checks/internal/histest"
)

func TestAcknowledgementsAfterCoordinatorDataLoss(t *testing.T) {
	tell := func() *H {
		h := New()
		h.Ready(1, "x", 100, 3)
		n := h.Begin(1)
		h.Sent(ID(1, 1), In(n), 7)  // before the loss
		h.Sent(ID(9, 1), All, 8)    // its event marks the loss
		h.Sent(ID(1, 2), In(n), 9)  // the producer may have lost its epoch
		h.Ready(2, "x", 100, 3)     // the same epoch again
		h.Sent(ID(2, 1), In(n), 7)  // the response may be for the batch of another producer
		h.Ready(3, "y", 200, 0)     // no producer had this id before
		h.Sent(ID(3, 1), In(n), 10) // so this acknowledgement counts
		h.Sent(ID(4, 1), All, 11)   // not in a transaction
		return h
	}
	outcomes := func(h *history.History) (list []history.Outcome) {
		for _, e := range h.Events {
			if e.Kind == history.SendDone {
				list = append(list, e.Outcome)
			}
		}
		return list
	}
	h := tell()
	loss := int64(0)
	for _, e := range h.Events {
		if e.Kind == history.SendInvoked && e.Record == ID(9, 1) {
			loss = e.Seq
		}
	}
	ok, info := history.OK, history.Info
	for name, c := range map[string]struct {
		lost history.TopicID
		want []history.Outcome
	}{
		"the transaction log": {state.Topic, []history.Outcome{ok, ok, info, info, ok, ok}},
		"another topic":       {history.TopicID{2}, []history.Outcome{ok, ok, ok, ok, ok, ok}},
	} {
		ends := []checks.EraEnd{{Part: checks.Part{Topic: c.lost}, FromSeq: loss}}
		if got := outcomes(txns.WithoutUnreliableAcks(&h.History, allowing(ends...))); !slices.Equal(got, c.want) {
			t.Errorf("%s is lost: outcomes %v, want %v", name, got, c.want)
		}
	}
	if got := outcomes(&h.History); !slices.Equal(got, []history.Outcome{ok, ok, ok, ok, ok, ok}) {
		t.Errorf("the history itself was changed: %v", got)
	}
}

func TestAcknowledgementsOfSharedSequenceNumbers(t *testing.T) {
	for name, c := range map[string]struct {
		first     history.Outcome
		number    int64
		careful   bool
		committed bool
		want      history.Outcome
	}{
		"the number of a failed batch": {first: history.Info, number: 4, want: history.Info},
		"another number":               {first: history.Info, number: 5, want: history.OK},
		"no batch has failed":          {first: history.OK, number: 4, want: history.OK},
		"a careful producer":           {first: history.Info, number: 4, careful: true, want: history.OK},
		"a committed transaction":      {first: history.Info, number: 4, committed: true, want: history.OK},
	} {
		h := New()
		h.Ready(1, "x", 100, 0)
		n := h.Begin(1)
		how := In(n)
		how.Number, how.Careful = 4, c.careful
		h.Done(h.Send(ID(1, 1), how), c.first, -1)
		how.Number = c.number
		op := h.Send(ID(1, 2), how)
		h.Ack(op, 7)
		h.End(n, c.committed, history.OK)
		for e := range txns.WithoutUnreliableAcks(&h.History, allowing()).All() {
			if e.Kind == history.SendDone && e.Op == op && e.Outcome != c.want {
				t.Errorf("%s: outcome %v, want %v", name, e.Outcome, c.want)
			}
		}
	}
}
