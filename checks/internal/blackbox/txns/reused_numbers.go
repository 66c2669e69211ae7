package txns

import "trial/checks/history"

// numbered identifies a sequence number of a transaction in a partition. It has no topic id, because Java's producer keeps its
// numbers for a new topic with the same name.
type numbered struct {
	txn       int64
	topic     string
	partition int32
	number    int64 // with the producer epoch
}

// withoutSharedNumbers returns a history in which some acknowledgements of failed transactions have an unknown outcome.
//
// When a batch of a transaction fails, Java's producer moves the later batches down to its sequence numbers
// (TxnPartitionEntry.adjustSequencesDueToFailedBatch). A broker may have appended an earlier attempt with these numbers.
// It then takes the moved batch for a duplicate, and responds with the offset of other records. The transaction can only
// be aborted, so no result depends on this response.
func withoutSharedNumbers(h *history.History, name func(history.TopicID) string) *history.History {
	failed := failedTransactions(h)
	if len(failed) == 0 {
		return h
	}
	sends, first, shared := map[int64]numbered{}, map[numbered]int64{}, map[int64]bool{}
	for e := range h.All() {
		switch {
		case e.Kind == history.SendInvoked && failed[e.Txn]:
			sends[e.Op] = numbered{txn: e.Txn, topic: name(e.Topic), partition: e.Partition}
		case e.Kind == history.SendAttempt && e.Offset >= 0 && !e.Careful:
			k, found := sends[e.Op]
			if !found {
				continue
			}
			k.number = e.Offset
			if other, taken := first[k]; !taken {
				first[k] = e.Op
			} else if other != e.Op {
				shared[e.Op], shared[other] = true, true // the requests may arrive in any order
			}
		}
	}
	if len(shared) == 0 {
		return h
	}
	return h.Edited(func(e *history.Event) {
		if e.Kind == history.SendDone && e.Outcome == history.OK && shared[e.Op] {
			e.Outcome, e.Offset, e.LeaderEpoch = history.Info, -1, -1
		}
	})
}

// failedTransactions returns the transactions that have a failed send and no acknowledged commit.
func failedTransactions(h *history.History) map[int64]bool {
	if !h.Has(history.TxnReady) {
		return nil
	}
	open, failed := map[int64]int64{}, map[int64]bool{} // open: the transaction of each send without a result
	for e := range h.All() {
		switch {
		case e.Kind == history.SendInvoked && e.Txn != 0:
			open[e.Op] = e.Txn
		case e.Kind == history.SendDone:
			if txn := open[e.Op]; txn != 0 && e.Outcome != history.OK {
				failed[txn] = true
			}
			delete(open, e.Op)
		case e.Kind == history.TxnEndDone && e.Commit && e.Outcome == history.OK:
			delete(failed, e.Txn)
		}
	}
	return failed
}
