package plog

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/record"
)

// checkProducers checks the batches of an append against the producer state of the log
// (UnifiedLog.analyzeAndValidateProducerState, ProducerAppendInfo). It returns the original of
// a duplicate, or the code that rejects the append. The batches of one append must have
// different producers.
func (l *Log) checkProducers(a *Append) (original *ProducerBatch, code int16) {
	rolled := false
	for rest := a.Data; len(rest) > 0; {
		b := record.Batch(rest[:record.Batch(rest).Size()])
		rest = rest[len(b):]
		if b.ProducerID() < 0 {
			continue
		}
		if l.producers.stale {
			l.h.Probe("plog.append.truncating")
			return nil, kerr.NotLeaderForPartition.Code // a truncation is in progress: this replica cannot lead yet
		}
		if !rolled { // also for a duplicate, which then leaves an empty segment (UnifiedLog.append)
			l.maybeRoll(a)
			rolled = true
		}
		switch {
		case a.Origin == OriginClient:
			original, code = l.checkClientBatch(a, b)
		case b.Control():
			code = l.producers.checkMarker(b, a.TransactionVersion)
		default:
			code = l.checkCoordinatorBatch(a, b)
		}
		if original != nil || code != 0 {
			return original, code
		}
	}
	return nil, 0
}

// checkClientBatch checks the batch of a produce request.
func (l *Log) checkClientBatch(a *Append, b record.Batch) (original *ProducerBatch, code int16) {
	original, code = l.producers.check(b)
	switch {
	case original != nil, code == kerr.InvalidProducerEpoch.Code:
		return original, code
	case l.unverified(a, b):
		l.h.Probe("plog.append.unverified")
		return nil, kerr.InvalidTxnState.Code
	case code != 0:
		l.h.Probe("plog.append.out-of-order")
		return nil, code
	case !l.continuesVerified(b):
		l.h.Probe("plog.append.unverified-sequence")
		return nil, kerr.OutOfOrderSequenceNumber.Code
	}
	return nil, l.producers.checkMixing(b)
}

// checkCoordinatorBatch checks a batch that a group coordinator writes for a producer. It has no
// sequence numbers.
func (l *Log) checkCoordinatorBatch(a *Append, b record.Batch) int16 {
	if p := l.producers.byID[b.ProducerID()]; p != nil && b.ProducerEpoch() < p.epoch {
		return kerr.InvalidProducerEpoch.Code
	}
	if l.unverified(a, b) {
		return kerr.InvalidTxnState.Code
	}
	return l.producers.checkMixing(b)
}

// checkMixing rejects a batch outside of a transaction while its producer has an open
// transaction.
func (ps *producers) checkMixing(b record.Batch) int16 {
	if p := ps.byID[b.ProducerID()]; p != nil && p.txnFirst >= 0 && !b.Transactional() {
		return kerr.InvalidTxnState.Code
	}
	return 0
}

// checkMarker checks a transaction marker. With transaction version 2 each transaction has its
// own producer epoch. A marker with the last known epoch is then a repetition of an earlier
// marker, and is accepted only while no transaction is open (KIP-890, KAFKA-19999).
func (ps *producers) checkMarker(b record.Batch, version int16) int16 {
	m, ok := b.EndTxn()
	p := ps.byID[b.ProducerID()]
	if !ok || p == nil {
		return 0
	}
	epoch := b.ProducerEpoch()
	stale := version >= 2 && epoch == p.epoch && p.txnFirst >= 0 && epoch < math.MaxInt16
	switch {
	case epoch < p.epoch, stale:
		return kerr.InvalidProducerEpoch.Code
	case m.CoordinatorEpoch < p.coordinatorEpoch:
		return kerr.TransactionCoordinatorFenced.Code
	}
	return 0
}
