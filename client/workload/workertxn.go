package workload

import (
	"trial/checks/history"
	"trial/client"
)

// commitTxn commits outputs and offsets in one transaction.
func (w *worker) commitTxn(offsets []client.GroupOffset) {
	if w.txn == 0 {
		w.resume()
		return
	}
	if len(offsets) == 0 {
		w.endTxn(true, nil)
		return
	}
	p := w.p
	_, generation := w.m.Generation()
	e := history.Event{Txn: w.txn, Client: int32(w.h.Node()), Group: w.member.Group, Generation: generation}
	p.SendOffsets(w.positions(offsets), w.m.InTransaction(), e, func(r client.TxnResult) {
		switch {
		case p != w.p:
		case r.Outcome == history.OK:
			w.endTxn(true, offsets)
		case r.MustAbort:
			w.abort()
		default:
			w.restart(r.Err)
		}
	})
}

func (w *worker) abort() {
	w.committing = true
	w.pause(true)
	w.endTxn(false, nil)
}

func (w *worker) endTxn(commit bool, offsets []client.GroupOffset) {
	p := w.p
	p.EndTransaction(w.txn, commit, func(r client.TxnResult) {
		switch {
		case p != w.p:
		case r.Outcome == history.OK && commit:
			w.txn = 0
			w.onCommitted(offsets)
			w.resume()
		case r.Outcome == history.OK:
			w.txn = 0
			w.seekCommitted()
			w.resume()
		case r.MustAbort && commit:
			w.abort()
		default:
			w.restart(r.Err)
		}
	})
}
