package client

import (
	"trial/checks/history"
	"trial/client/internal/sequence"
)

// An idempotent producer assigns sequence numbers as Java's client does, with its weaknesses:
//
//   - KAFKA-14034: when one batch has failed, all others in flight get new numbers, even
//     those that the broker may have.
//   - KAFKA-14359: several first batches are in flight to a broker without state of the
//     producer, which accepts them in any order.
//
// ProducerConfig.Careful and FirstBatchAlone avoid them.

// rememberedBatches is the number of recent batches that a broker stores for each producer in a
// partition (ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
const rememberedBatches = 5

// oldest returns the batch in flight with the lowest sequence number, nil if none is in flight. A
// batch is in flight from its first attempt to its result, including the time before a retry.
func (q *sendQueue) oldest() *batch {
	var oldest *batch
	for _, b := range q.sent {
		if b.Sequenced && !b.done && (oldest == nil || b.before(oldest)) {
			oldest = b
		}
	}
	for _, b := range q.waiting {
		if !b.Sequenced {
			break
		}
		if oldest == nil || b.before(oldest) {
			oldest = b
		}
	}
	return oldest
}

// resolveSequences starts a new producer epoch if a batch has failed or is missing in the log
// (maybeResolveSequences, bumpIdempotentEpochAndResetIdIfNeeded).
func (p *Producer) resolveSequences() {
	switch {
	case !p.cfg.EnableIdempotence:
		return
	case p.cfg.Careful:
		p.resolveSequencesCarefully()
	default:
		p.resolveSequencesLikeJava()
	}
	p.initProducerID()
}

func (p *Producer) resolveSequencesLikeJava() {
	for _, q := range p.queues {
		if q.seq.Unresolved < 0 || q.oldest() != nil || !q.seq.Resolve() {
			continue
		}
		if p.txn != nil {
			p.txn.bump = true // the coordinator raises the epoch after the abort
			p.txn.mustAbort()
		} else {
			p.requestEpochBump(q)
		}
	}
	if p.bump {
		p.bump = false
		p.bumpEpoch()
	}
	if p.pid < 0 {
		return // the new numbers need the new producer id
	}
	for _, q := range p.queues {
		if q.seq.Renumber {
			q.restart(p.pid, p.epoch, q.inFlight())
		}
	}
}

// requestEpochBump requests a new producer epoch, in which all batches of the partition in flight get new
// sequence numbers (requestIdempotentEpochBumpForPartition).
func (p *Producer) requestEpochBump(q *sendQueue) { p.bump, q.seq.Renumber = true, true }

// inFlight lists the batches in flight by sequence number.
func (q *sendQueue) inFlight() (list []*batch) {
	insert := func(b *batch) {
		at := len(list)
		for at > 0 && b.before(list[at-1]) {
			at--
		}
		list = append(list, nil)
		copy(list[at+1:], list[at:])
		list[at] = b
	}
	for _, b := range q.sent {
		if b.Sequenced && !b.done {
			insert(b)
		}
	}
	for _, b := range q.waiting {
		if b.Sequenced {
			insert(b)
		}
	}
	return list
}

// restart starts a producer epoch in the partition. The given batches, which are all batches in
// flight, get new numbers from 0 on.
func (q *sendQueue) restart(pid int64, epoch int16, batches []*batch) {
	q.seq.Restart(pid, epoch)
	for _, b := range batches {
		q.seq.Reassign(&b.Batch)
	}
}

// bumpEpoch starts the next producer epoch locally, as KIP-360 does without a transactional id.
// After the last epoch a new producer id is needed.
func (p *Producer) bumpEpoch() {
	p.h.Probe("client.epoch.bumped")
	if p.epoch == 1<<15-1 {
		p.pid, p.epoch = -1, -1
		return
	}
	p.epoch++
}

// maySend reports whether the sequence rules allow sending b now
// (RecordAccumulator.shouldStopDrainBatchesForPartition).
func (p *Producer) maySend(q *sendQueue, b *batch) bool {
	s, oldest := &q.seq, q.oldest()
	if b.Sequenced {
		return b.Seq == oldest.Seq // retries are sent one by one, in order
	}
	stale := s.ProducerID != p.pid || s.Epoch != p.epoch
	if oldest != nil && stale || s.Unresolved >= 0 {
		return false
	}
	if stale {
		p.startSequence(s)
	}
	return !p.cfg.FirstBatchAlone || oldest == nil || s.LastAcked >= 0
}

// startSequence starts the current producer epoch in a partition that has no batch in flight.
func (p *Producer) startSequence(s *sequence.State) {
	fresh := s.ProducerID < 0
	s.Restart(p.pid, p.epoch)
	if fresh {
		s.First, s.Next = p.cfg.FirstSequence, p.cfg.FirstSequence
	}
}

// mayRetry reports whether a failed batch is sent again, and requests a new producer epoch if that
// is necessary (TransactionManager.canRetry).
func (p *Producer) mayRetry(q *sendQueue, b *batch, a produceResult) bool {
	s := &q.seq
	if !b.Sequenced {
		return retriable(a.code)
	}
	if p.cfg.Careful {
		return retriable(a.code) || s.RetryCarefully(&b.Batch, a.code, a.logStart)
	}
	switch a.code {
	case codeUnknownProducerID:
		switch {
		case a.logStart < 0 || b.Reset:
			return true
		case p.txn == nil:
			p.requestEpochBump(q)
			return true
		case s.LastOffset < a.logStart: // the log start has passed all batches of the producer, and its state is gone
			s.Renumber = true
			return true
		}
	case codeOutOfOrderSequence:
		if s.Unresolved < 0 && (b.Reset || !s.IsNext(b.Seq)) {
			return true // an earlier batch has not been appended yet
		}
		if p.txn == nil {
			if s.Unresolved < 0 || s.Unresolved == b.Seq {
				p.requestEpochBump(q) // a real gap in the sequence numbers
			}
			return true
		}
	}
	return retriable(a.code)
}

// failed updates the sequence numbers after b has failed permanently (handleFailedBatch). With
// adjust the client assumes that the broker does not have b, and uses its numbers again.
func (p *Producer) failed(q *sendQueue, b *batch, code int16, adjust bool) {
	switch {
	case code == codeOutOfOrderSequence && p.txn == nil:
		p.requestEpochBump(q)
	case code == codeUnknownProducerID:
		q.seq = sequence.New()
	case !adjust || q.seq.ProducerID < 0:
	case p.txn == nil:
		p.requestEpochBump(q)
	default:
		q.closeGap(b)
	}
}

// closeGap moves the sequence numbers of later batches down into the gap of a failed batch
// (adjustSequencesDueToFailedBatch).
func (q *sendQueue) closeGap(b *batch) {
	n := int32(b.Records.Count())
	q.seq.Next -= n
	for _, o := range q.inFlight() {
		if o != b && !sequence.Before(o.Seq, b.Seq) {
			o.SetSequence(o.ProducerID, o.Epoch, o.Seq-n)
			o.Reset = true
		}
	}
}

// outcomeOf returns the outcome of the messages in a failed batch: Fail if no attempt can have had
// an effect, otherwise Info.
func outcomeOf(b *batch) history.Outcome {
	if b.Unknown {
		return history.Info
	}
	return history.Fail
}
