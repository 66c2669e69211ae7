package wiretap

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
)

// TxnState is what the client knows of a transaction.
type TxnState uint8

// The states of a transaction.
const (
	TxnOpen   TxnState = iota // if the client never ends it, the coordinator aborts it
	TxnEnding                 // the client requested the commit, and does not know that it succeeded
	TxnCommitted
	TxnAborted
)

// Txn is a transaction of one producer id.
type Txn struct {
	State TxnState
	Asked time.Duration // when the client first requested the commit; 0 if it has not
	Ended time.Duration // when the client learned that it is committed or aborted
	Code  int16         // error code in the last response to its commit
	// Coordinator is the address of the broker that had got the last request of the machine about a transaction.
	Coordinator string

	number  int64    // in the history
	batches []*Batch // acknowledged by the leaders of their partitions
	commits []commit // accepted by the coordinators of their groups
}

// Uncommitted reports whether x is a transaction that its producer has aborted or has not tried to commit. Its records
// are valid for no read_committed consumer. x may be nil.
func (x *Txn) Uncommitted() bool { return x != nil && (x.State == TxnOpen || x.State == TxnAborted) }

// txnKey identifies the open transaction of a producer. A producer that starts again has a new epoch.
type txnKey struct {
	producer int64
	epoch    int16
}

// txn returns the open transaction of a producer, and begins one if there is none.
func (t *Tap) txn(k txnKey) *Txn {
	x := t.open[k]
	if x == nil {
		x = &Txn{number: int64(len(t.txns)) + 1}
		t.open[k], t.txns = x, append(t.txns, x)
	}
	return x
}

// Txn returns the transaction of an event, or nil.
func (t *Tap) Txn(e *history.Event) *Txn {
	if e.Txn == 0 {
		return nil
	}
	return t.txns[e.Txn-1]
}

func (t *Tap) endTxn(_ *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.EndTxnRequest)
	k := txnKey{req.ProducerID, req.ProducerEpoch}
	x := t.open[k]
	if x == nil {
		return nil
	}
	if req.Commit {
		x.State, x.Asked = TxnEnding, cmp.Or(x.Asked, at)
	}
	return func(at time.Duration, resp kmsg.Response) {
		code := resp.(*kmsg.EndTxnResponse).ErrorCode
		if req.Commit {
			x.Code = code
		}
		if code != 0 || t.open[k] != x {
			return // the client tries again, or it never learns the result
		}
		delete(t.open, k)
		x.Ended = at
		if !req.Commit {
			x.State, x.batches, x.commits = TxnAborted, nil, nil
			return
		}
		x.State = TxnCommitted
		for _, b := range x.batches {
			t.done(at, b, history.OK)
		}
		for _, e := range x.commits {
			t.committed(e, at, 0)
		}
		x.batches, x.commits = nil, nil
		t.lastMove = at
	}
}
