package observe

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// markers finds the markers that a coordinator leaves out because a partition has no leader (loss case T).
type markers struct {
	owed       map[int64][]bytes.NamedPartition // by producer id
	open       map[openTxn]bool
	leaderless map[string]bool // partitions that have been without a leader; a coordinator may learn that much later
}

// openTxn is a producer with records in a partition, and no marker after them.
type openTxn struct {
	view.TP
	producer int64
}

// HasOpenTransaction reports whether the log of a leader may end with a transaction that has no marker.
func (o *Observer) HasOpenTransaction() bool {
	for t := range o.markers.open { // unordered: any one decides
		if o.partition(t.TP) != nil {
			return true
		}
	}
	return false
}

// confirmed notes that a leader has committed a marker.
func (m *markers) confirmed(producer int64, p bytes.NamedPartition) {
	m.owed[producer] = slices.DeleteFunc(m.owed[producer], func(x bytes.NamedPartition) bool { return x == p })
}

// followMarkers handles a batch that a leader has appended.
func (o *Observer) followMarkers(n *node, tp view.TP, b *bytes.Batch) {
	m := &o.markers
	if t := (openTxn{tp, b.ProducerID}); b.Control() {
		delete(m.open, t)
	} else if b.Transactional() {
		m.open[t] = true
	}
	if tp.Topic != checks.TxnTopic {
		return
	}
	_ = b.Each(func(r bytes.Record) { // the checksum is right, so the broker has written records
		t, _ := bytes.DecodeTxn(&r)
		switch t.State {
		case bytes.TxnPrepareCommit, bytes.TxnPrepareAbort:
			m.owed[t.ProducerID] = t.Partitions
		case bytes.TxnCompleteCommit, bytes.TxnCompleteAbort:
			for _, p := range m.owed[t.ProducerID] {
				if m.leaderless[p.String()] {
					o.emit(n.id, view.TxnMarkerLeftOut{Epoch: b.LeaderEpoch, ID: t.ID, ProducerID: t.ProducerID, ProducerEpoch: t.ProducerEpoch, Topic: p.Topic, Partition: p.Partition})
				}
			}
			delete(m.owed, t.ProducerID)
		}
	})
}
