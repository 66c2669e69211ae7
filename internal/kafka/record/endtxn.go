package record

import "encoding/binary"

// EndTxn is the marker that ends a transaction in a partition (EndTransactionMarker). It is the
// record of a control batch with the id of the transaction's producer.
type EndTxn struct {
	Commit           bool
	CoordinatorEpoch int32 // the leader epoch of the transaction coordinator's partition
}

// AddEndTxn appends a marker. The batch must be a transactional control batch with the producer id
// and without a sequence number.
func (w *Builder) AddEndTxn(timestamp int64, m EndTxn) {
	kind := ControlAbort
	if m.Commit {
		kind = ControlCommit
	}
	var value [6]byte // version, coordinator epoch
	binary.BigEndian.PutUint32(value[2:], uint32(m.CoordinatorEpoch))
	w.AddControl(timestamp, kind, value[:])
}

// EndTxn returns the marker of a control batch. ok is false if there is none: the batch has other
// control records, or a log cleaner has removed its marker.
func (b Batch) EndTxn() (m EndTxn, ok bool) {
	if !b.Control() || b.ProducerID() < 0 || int64(len(b)) < b.Size() {
		return EndTxn{}, false
	}
	it, err := b.Iter()
	if err != nil {
		return EndTxn{}, false
	}
	var r Record
	if more, err := it.Next(&r); err != nil || !more || len(r.Value) < 6 {
		return EndTxn{}, false
	}
	kind, known := ControlType(r.Key)
	if !known || kind != ControlAbort && kind != ControlCommit {
		return EndTxn{}, false
	}
	return EndTxn{Commit: kind == ControlCommit, CoordinatorEpoch: int32(binary.BigEndian.Uint32(r.Value[2:]))}, true
}
