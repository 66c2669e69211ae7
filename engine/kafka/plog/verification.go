package plog

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/record"
)

// Guard proves that the transaction coordinator has verified a transaction that is about to
// begin in this log (VerificationGuard). The zero value proves nothing.
type Guard uint64

// verification lasts from the request to the coordinator until the first append. So a marker
// that arrives in between is detected (VerificationStateEntry, KIP-890).
type verification struct {
	guard       Guard
	createdMs   int64
	epoch       int16
	lowest      int32 // lowest sequence number seen in that producer epoch
	epochPerTxn bool  // transaction version 2: the producer has a new epoch for each transaction
}

// StartVerification returns the guard that a transactional batch needs to be appended. The
// guard is 0 if the transaction is open in this log already. Another guard is valid after the
// coordinator has confirmed that the partition is part of the transaction. bumps is set for
// clients with transaction version 2 (UnifiedLog.maybeStartTransactionVerification).
func (l *Log) StartVerification(producer int64, epoch int16, sequence int32, bumps bool) (g Guard, code int16) {
	if l.producers.stale {
		return 0, kerr.NotLeaderForPartition.Code
	}
	if p := l.producers.byID[producer]; p != nil && epoch < p.epoch {
		return 0, kerr.InvalidProducerEpoch.Code
	}
	if l.hasOngoingTransaction(producer, epoch) {
		return 0, 0
	}
	v := l.verifying[producer]
	if v == nil {
		if l.verifying == nil {
			l.verifying = map[int64]*verification{}
		}
		l.guards++
		v = &verification{guard: l.guards, createdMs: l.h.WallMs(), epoch: epoch, lowest: sequence, epochPerTxn: bumps}
		l.verifying[producer] = v
	}
	if epoch > v.epoch {
		v.epoch, v.lowest = epoch, sequence
	} else if epoch == v.epoch {
		v.lowest = min(v.lowest, sequence)
	}
	return v.guard, 0
}

// TakeOver takes the verifications of another log of the same partition, which this log
// replaces.
func (l *Log) TakeOver(old *Log) { l.verifying, l.guards = old.verifying, old.guards }

// hasOngoingTransaction reports whether a producer has an open transaction in an epoch.
func (l *Log) hasOngoingTransaction(producer int64, epoch int16) bool {
	p := l.producers.byID[producer]
	return p != nil && p.txnFirst >= 0 && p.epoch == epoch
}

// unverified reports whether a batch would begin a transaction without a valid guard.
func (l *Log) unverified(a *Append, b record.Batch) bool {
	if !l.cfg.VerifyTransactions || !b.Transactional() || l.hasOngoingTransaction(b.ProducerID(), b.ProducerEpoch()) {
		return false
	}
	v := l.verifying[b.ProducerID()]
	return v == nil || a.Guard != v.guard
}

// continuesVerified returns false for a batch if one with a lower sequence number is being
// verified: the lower one could not be appended after it (KAFKA-14359, KAFKA-15653).
func (l *Log) continuesVerified(b record.Batch) bool {
	v := l.verifying[b.ProducerID()]
	if v == nil {
		return true
	}
	p := l.producers.byID[b.ProducerID()]
	unknown := p == nil || p.n == 0
	return b.BaseSequence() <= v.lowest && !(v.epochPerTxn && unknown && b.BaseSequence() != 0)
}

// endVerification ends the verification of a producer when one of its transactional batches or
// markers is appended. Exception: with transaction version 2 a marker begins a new producer
// epoch and does not affect the transaction of this epoch.
func (l *Log) endVerification(e *entry) {
	if v := l.verifying[e.producerID]; v != nil && e.transactional() && !(v.epochPerTxn && e.control() && e.producerEpoch == v.epoch) {
		delete(l.verifying, e.producerID)
	}
}

// LowestVerified returns the lowest sequence number of a producer that is being verified, if there is one.
func (l *Log) LowestVerified(producer int64) (sequence int32, ok bool) {
	if v := l.verifying[producer]; v != nil {
		return v.lowest, true
	}
	return 0, false
}
