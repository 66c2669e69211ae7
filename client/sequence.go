package client

import (
	"trial/checks/history"
	"trial/internal/kafka/record"
)

// rememberedBatches is the number of recent batches that a broker stores for each producer in a
// partition (ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
const rememberedBatches = 5

// sequence is the idempotence state of a partition (TxnPartitionEntry).
type sequence struct {
	pid        int64 // -1: none yet
	epoch      int16
	first      int32 // first number of this producer epoch in the partition
	next       int32
	lastAcked  int32 // -1: none in this producer epoch
	lastOffset int64 // of the last record that was acknowledged, -1: none
	// unresolved is the sequence number after batches that expired with unknown outcome, -1 if there
	// are none. No new batch gets a number until the responses to the batches in flight show whether
	// the broker has them.
	unresolved int32
	// renumber requests new numbers, from 0 on, for all batches in flight.
	renumber bool
}

func newSequence() sequence { return sequence{pid: -1, lastAcked: -1, lastOffset: -1, unresolved: -1} }

func (s *sequence) isNext(seq int32) bool {
	if s.lastAcked < 0 {
		return seq == s.first
	}
	return record.AddSequence(s.lastAcked, 1) == seq
}

// acked notes that the log has b. As in Java's client, the number of a batch that expired before a
// new producer epoch counts, too (TransactionManager.handleCompletedBatch).
func (s *sequence) acked(b *batch, base int64) {
	if last := b.lastSeq(); s.lastAcked < 0 || seqBefore(s.lastAcked, last) {
		s.lastAcked = last
	}
	if base >= 0 {
		s.lastOffset = max(s.lastOffset, base+int64(b.b.Count())-1)
	}
}

// expired notes that the outcome of b stays unknown (markSequenceUnresolved).
func (s *sequence) expired(b *batch) {
	if next := b.nextSeq(); s.unresolved < 0 || seqBefore(s.unresolved, next) {
		s.unresolved = next
	}
}

// resolve is called when no batch is in flight: every number is now either acknowledged or lost. It
// reports whether one is lost (TransactionManager.maybeResolveSequences).
func (s *sequence) resolve() (gap bool) {
	gap = s.unresolved >= 0 && !s.isNext(s.next)
	s.unresolved = -1
	return gap
}

// restart starts a producer epoch in the partition. The given batches, which are all batches in
// flight, get new numbers from 0 on (startSequencesAtBeginning).
func (s *sequence) restart(pid int64, epoch int16, batches []*batch) {
	*s = sequence{pid: pid, epoch: epoch, lastAcked: -1, lastOffset: s.lastOffset, unresolved: -1}
	for _, b := range batches {
		b.setSequence(pid, epoch, s.next)
		b.reset = true
		s.next = b.nextSeq()
	}
}

// answered updates b after the response to one attempt. Only an error about its sequence number
// means that the log does not have the batch. Any other error (such as too few in-sync replicas)
// says nothing about earlier attempts.
func (b *batch) answered(code int16, outcome history.Outcome) {
	switch {
	case code == codeOutOfOrderSequence || code == codeUnknownProducerID:
		// After the client has used bootstrap.servers again, it accepts metadata with an earlier leader epoch, as
		// Java's client does (Metadata.updateLatestMetadata).
		b.refused, b.refusedAt, b.deposed = true, b.epochAt, b.unknown && b.epochAt < b.newestAt
	case outcome == history.Info:
		b.refused, b.unknown = false, true
		b.newestAt = max(b.newestAt, b.epochAt)
	}
}

// attempt counts an attempt. If the batch has another number than at the last attempt, the broker
// cannot recognize a duplicate.
func (b *batch) attempt() {
	b.attempts++
	if b.reset && b.unknown {
		denied := b.refused && !b.deposed && !b.splitLate
		b.renumbered = b.renumbered || !denied
		b.disputed = b.disputed || denied
	}
	b.reset = false
}
