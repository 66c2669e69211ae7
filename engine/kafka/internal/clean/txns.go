package clean

import (
	"cmp"
	"slices"

	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// txns contains the state of transactions while a cleaner reads batches in order
// (CleanedTransactionMetadata).
type txns struct {
	upcoming  []format.Aborted      // aborted transactions, in order of first offsets
	next      int                   // index of the first one in waiting that was not reached
	aborted   map[int64]*abortedTxn // aborted transactions by producer id, until their marker is read
	committed map[int64]struct{}    // producers with data of a transaction that is not aborted and whose marker was not read yet
	kept      []format.Aborted      // aborted transactions with remaining batches, in order of their markers
}

type abortedTxn struct {
	format.Aborted
	dataSeen bool // a batch of it was read
}

func (t *txns) reset() {
	if t.aborted == nil {
		t.aborted, t.committed = map[int64]*abortedTxn{}, map[int64]struct{}{}
	}
	clear(t.aborted)
	clear(t.committed)
	t.upcoming, t.next, t.kept = t.upcoming[:0], 0, nil
}

// group begins the transaction index of a new segment. The state of transactions stays: a
// transaction may have begun in an earlier group, and its marker must not be removed before its
// data (KAFKA-8351).
func (t *txns) group() { t.kept = nil }

// add adds entries of transaction indexes. The same entry may be added more than once.
func (t *txns) add(list []format.Aborted) {
	t.upcoming = append(slices.Delete(t.upcoming, 0, t.next), list...)
	t.next = 0
	slices.SortStableFunc(t.upcoming, func(a, b format.Aborted) int { return cmp.Compare(a.First, b.First) })
	t.upcoming = slices.Compact(t.upcoming)
}

// startAborted marks the aborted transactions that begin at or below the last offset of b. It skips
// those whose marker is before b. They occur when reading begins within a segment, because the
// map was full in the last round. Kafka 4.3 does not skip them: it then treats the producer's
// later transactions as aborted, and their keys are missing in the map. If such a key was
// deleted, its tombstone is removed later, but the old value stays.
func (t *txns) startAborted(b record.Batch) {
	for ; t.next < len(t.upcoming) && t.upcoming[t.next].First <= b.LastOffset(); t.next++ {
		a := t.upcoming[t.next]
		if a.Last >= b.BaseOffset() && t.aborted[a.Producer] == nil {
			t.aborted[a.Producer] = &abortedTxn{Aborted: a}
		}
	}
}

// data reports whether a data batch belongs to an aborted transaction. All its records are
// removed then.
func (t *txns) data(b record.Batch) bool {
	t.startAborted(b)
	if !b.Transactional() {
		return false
	}
	if a := t.aborted[b.ProducerID()]; a != nil {
		a.dataSeen = true
		return true
	}
	t.committed[b.ProducerID()] = struct{}{}
	return false
}

// marker reports whether a control batch ends a transaction without remaining batches. Only
// then may it be removed, after its delete horizon. records are the records of the batch.
func (t *txns) marker(b record.Batch, records []byte) (empty bool, err error) {
	t.startAborted(b)
	it := b.Walk(records)
	var r record.Record
	if ok, err := it.Next(&r); err != nil || !ok {
		return true, err // an earlier round removed the marker record and kept its batch
	}
	kind, ok := record.ControlType(r.Key)
	if !ok {
		return false, record.ErrMalformed
	}
	id := b.ProducerID()
	switch kind {
	case record.ControlAbort:
		a := t.aborted[id]
		delete(t.aborted, id)
		if a == nil || !a.dataSeen {
			return true, nil
		}
		t.kept = append(t.kept, a.Aborted)
		return false, nil
	case record.ControlCommit:
		_, left := t.committed[id]
		delete(t.committed, id)
		return !left, nil
	}
	return false, nil
}
