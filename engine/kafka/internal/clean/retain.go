package clean

import (
	"slices"

	"trial/internal/kafka/record"
)

// LastRecord describes the last data batch of a producer in the log, and its epoch
// (UnifiedLog.lastRecordsOfActiveProducers).
type LastRecord struct {
	Offset int64 // offset of the last record in its last data batch, -1 if the log only has markers of it
	Epoch  int16
	// Earlier contains the last offsets of the producer's other batches that a leader must
	// recognize as duplicates. Kafka keeps only the last batch. A broker that has copied the
	// log then rejects a retry of an earlier one with OUT_OF_ORDER_SEQUENCE_NUMBER, and the
	// producer writes the record a second time, in a new epoch.
	Earlier []int64
}

// batchRetention tells whether a batch stays (MemoryRecords.RecordFilter.BatchRetention).
type batchRetention uint8

const (
	deleteEmpty batchRetention = iota // the batch stays as long as one of its records stays
	deleteBatch                       // the batch is removed with all its records
	retainEmpty                       // the batch stays, if necessary without records
)

// decision is the decision about a batch before its records are read.
type decision struct {
	retention      batchRetention
	discardRecords bool // all its records are removed
	// emptyTxn is set for a marker without a remaining batch of its transaction. Such a marker
	// gets a delete horizon.
	emptyTxn bool
}

// checkBatchRetention decides whether a batch stays (Cleaner.cleanInto, checkBatchRetention).
func (f *Filter) checkBatchRetention(b record.Batch, records []byte) (v decision, err error) {
	if b.Control() {
		if v.emptyTxn, err = f.txns.marker(b, records); err != nil {
			return v, err
		}
		v.discardRecords = v.emptyTxn && f.horizonPassed(b)
	} else {
		v.discardRecords = f.txns.data(b)
	}
	switch {
	case f.endsProducer(b), f.endsRound(b), f.beginsEpoch(b):
		v.retention = retainEmpty
	case v.discardRecords:
		v.retention = deleteBatch
	}
	return v, nil
}

// horizonPassed reports whether a batch has a delete horizon that is over. The horizon is
// delete.retention.ms after the round that first kept a tombstone of the batch, or that first
// found its marker without data (KIP-534).
func (f *Filter) horizonPassed(b record.Batch) bool {
	ms, set := b.DeleteHorizon()
	return set && ms <= f.now
}

// endsProducer reports whether a batch contains the last state of a producer: its last sequence
// numbers or, if only markers are left, its epoch. It compares offsets, because markers have no
// sequence numbers, and sequence numbers repeat (KAFKA-8335).
func (f *Filter) endsProducer(b record.Batch) bool {
	last, active := f.producers[b.ProducerID()]
	switch {
	case b.ProducerID() < 0 || !active:
		return false
	case last.Offset >= 0:
		return b.LastOffset() == last.Offset || slices.Contains(last.Earlier, b.LastOffset())
	}
	return b.Control() && b.ProducerEpoch() == last.Epoch
}

// endsRound reports whether a batch is the last one that the round can clean, or the last one
// of a new segment, see Group. Without the last batch of the round, a replica that was built
// from this log could have a lower end offset and assign offsets a second time (KAFKA-17076).
func (f *Filter) endsRound(b record.Batch) bool {
	next := b.NextOffset()
	return next == f.end || next == f.nextBase
}

// beginsEpoch reports whether a leader epoch begins in a batch. A replica that is built from
// this log derives the start of each epoch from the batches. Without the first batch of an
// epoch, its start offset would be too high there. As a leader, this replica could then confirm
// records of a follower that no other replica has. Kafka may remove such a batch.
func (f *Filter) beginsEpoch(b record.Batch) bool {
	i, begins := slices.BinarySearch(f.epochs, b.BaseOffset())
	return begins || i < len(f.epochs) && f.epochs[i] < b.NextOffset()
}

// shouldRetainRecord decides whether a record stays, in a batch whose records are not all removed
// (Cleaner.shouldRetainRecord).
func (f *Filter) shouldRetainRecord(b record.Batch, r *record.Record) bool {
	switch {
	case b.Control(), r.Offset >= f.keys.End():
		return true
	case r.Key == nil:
		return false
	}
	return f.isLatest(r) && (r.Value != nil || !f.horizonPassed(b))
}

// isLatest reports whether there is no later record with this key.
func (f *Filter) isLatest(r *record.Record) bool { return r.Offset >= f.keys.get(r.Key) }

// horizon returns the new delete horizon of a batch, NoTimestamp for none. It is set once: when
// the batch first keeps a tombstone, or when a marker has no data left.
func (f *Filter) horizon(b record.Batch, v decision, tombstones bool) (ms int64, changed bool) {
	ms, set := b.DeleteHorizon()
	if set || !tombstones && !v.emptyTxn {
		return ms, false
	}
	return f.now + f.deleteRetention, true
}
