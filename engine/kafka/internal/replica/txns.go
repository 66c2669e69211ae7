package replica

import (
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// Marker is the end of a producer's transaction, as its coordinator has decided
// (WriteTxnMarkers).
type Marker struct {
	ProducerID       int64
	ProducerEpoch    int16
	CoordinatorEpoch int32 // leader epoch of the coordinator's partition
	Commit           bool
	// TransactionVersion is the version of the transaction. Since version 2 the marker has a
	// new producer epoch.
	TransactionVersion int16
}

// WriteMarker appends a marker with acks=all. When w is done with code 0, the result of the
// transaction is committed in this partition. The same marker may be written again. The code
// is TRANSACTION_COORDINATOR_FENCED if a newer coordinator has written a marker, and
// INVALID_PRODUCER_EPOCH if the producer is in a later transaction.
func (p *Partition) WriteMarker(w *ProduceWaiter, m Marker) {
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(m.ProducerID, m.ProducerEpoch, -1)
	b.SetTransactional()
	b.SetControl()
	b.AddEndTxn(p.h.WallMs(), record.EndTxn{Commit: m.Commit, CoordinatorEpoch: m.CoordinatorEpoch})
	w.op.Origin, w.op.TransactionVersion = plog.OriginCoordinator, m.TransactionVersion
	p.produce(w, b.Batch(), acksAll)
}

// LSO is the last stable offset. All records below it are committed, and so are the results
// of their transactions (Partition.fetchOffsetSnapshot).
func (p *Partition) LSO() int64 { return p.log.Stable(p.hw) }

// Transaction returns the last epoch of a producer, -1 if it is unknown, and the first
// offset of its open transaction in this partition.
func (p *Partition) Transaction(producer int64) (epoch int16, first int64, open bool) {
	s, known := p.log.Producer(producer)
	if !known {
		return -1, -1, false
	}
	return s.Epoch, s.TxnFirst, s.TxnFirst >= 0
}

// StartVerification reports whether a transactional batch can be appended immediately (guard
// 0). Otherwise the transaction coordinator must first confirm that the partition belongs to
// the transaction, or add it. The guard must then be set in ProduceWaiter.Guard. bumps means
// that the client uses transaction version 2 (Partition.maybeStartTransactionVerification).
func (p *Partition) StartVerification(producer int64, epoch int16, sequence int32, bumps bool) (g plog.Guard, code int16) {
	if code := p.checkEpoch(-1); code != 0 {
		return 0, code
	}
	return p.log.StartVerification(producer, epoch, sequence, bumps)
}

// Producers returns the producer state of this replica, leader or not, by id
// (Partition.activeProducerState).
func (p *Partition) Producers() []plog.Producer { return p.log.Producers() }

// emitStable emits a fact if the last stable offset is not the high watermark, or was not
// until now.
func (p *Partition) emitStable() {
	if p.start < p.log.Start() { // the last stable offset may rise with the log start
		p.StartMoved()
		return
	}
	from, to := p.stable, p.LSO()
	was := p.stableBelowHW
	p.stable, p.stableBelowHW = to, to < p.hw
	if (was != p.stableBelowHW || p.stableBelowHW && from != to) && p.h.Observed() {
		p.h.Emit(view.LastStableOffsetMoved{TP: p.tp, LeaderEpoch: p.leaderEpoch, From: from, To: to, HW: p.hw, Leader: p.role == RoleLeader})
	}
}
