package workload

import (
	"trial/checks/history"
	"trial/client"
)

// InitTransactions fences the earlier producers of the transactional id, and records its success.
func (p *RecordedProducer) InitTransactions(done func(client.TxnResult)) {
	p.Producer.InitTransactions(func(r client.TxnResult) {
		if r.Outcome == history.OK {
			id, epoch := p.ProducerID()
			p.rec.Add(history.Event{
				Kind: history.TxnReady, Key: history.HashKey([]byte(p.cfg.TransactionalID)), Record: history.MakeID(p.Instance, 0), Offset: id, Generation: int32(epoch),
			})
		}
		done(r)
	})
}

// BeginTransaction opens a transaction, and returns its number in the history.
func (p *RecordedProducer) BeginTransaction() (txn int64, err error) {
	if err := p.Producer.BeginTransaction(); err != nil {
		return 0, err
	}
	txn = p.rec.Log.NewTxn()
	p.rec.Add(history.Event{Kind: history.TxnBegun, Txn: txn, Record: history.MakeID(p.Instance, 0)})
	return txn, nil
}

// SendOffsets adds the positions of a member to the open transaction. The caller sets Txn in e, and the Client, Group and Generation
// of the member, which may run on another node.
func (p *RecordedProducer) SendOffsets(positions []Position, as client.GroupMember, e history.Event, done func(client.TxnResult)) {
	e.Kind = history.TxnOffsets
	offsets, record := p.rec.commitRequest(e, history.TxnOffsetsDone, positions)
	p.Producer.SendOffsets(offsets, as, func(r client.TxnResult) {
		record(r.Outcome, false, r.Err)
		done(r)
	})
}

// EndTransaction commits or aborts the open transaction. done is called when the result is in the history.
func (p *RecordedProducer) EndTransaction(txn int64, commit bool, done func(client.TxnResult)) {
	op := p.rec.Log.NewOp()
	p.rec.Add(history.Event{Kind: history.TxnEndInvoked, Op: op, Txn: txn, Commit: commit})
	p.Producer.EndTransaction(commit, func(r client.TxnResult) {
		p.rec.Add(history.Event{Kind: history.TxnEndDone, Op: op, Txn: txn, Commit: commit, Outcome: r.Outcome, Err: client.Code(r.Err)})
		done(r)
	})
}
