package txns_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	. "trial/checks/internal/histest"
)

func TestBankTransfers(t *testing.T) {
	transfer := func(txn int64, amount int32) How {
		o := In(txn)
		o.Amount = amount
		return o
	}
	// Two transfers in two transactions. The arguments select the records of the second one that
	// read_committed consumers get.
	tell := func(second bool, shown ...Slot) func(h *H) {
		return func(h *H) {
			n := h.Begin(1)
			h.Sent(a, transfer(n, -30), 0)
			h.Sent(b, transfer(n, 30), 1)
			h.End(n, true, history.OK)
			m := h.Begin(2)
			h.Sent(x, transfer(m, -5), 2)
			h.Sent(y, transfer(m, 5), 3)
			h.End(m, second, history.OK)
			h.Dump(At(a, 0), At(b, 0), At(x, 0), At(y, 0))
			h.DumpCommitted(append([]Slot{At(a, 0), At(b, 0)}, shown...)...)
		}
	}
	for _, s := range []testCase{
		{name: "both transfers are complete", events: tell(true, At(x, 0), At(y, 0))},
		{name: "one transfer is aborted", events: tell(false, At(0, 0), At(0, 0))},
		{name: "one transfer is incomplete", want: "T1 T8", message: "the sum of all accounts is -5, but it must be 0: read_committed consumers see only a part of transaction 2",
			events: tell(true, At(x, 0), At(0, 0))},
		{name: "one transfer is incomplete after an allowed loss", ends: []checks.EraEnd{{Part: Part, Epoch: 1}}, events: tell(true, At(x, 0), At(0, 0))},
	} {
		run(t, s)
	}
}
