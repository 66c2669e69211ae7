// Package sequence keeps the sequence numbers of an idempotent producer: the [State] of each partition, and what the
// responses have shown about each [Batch].
//
// Not here: when a batch is sent, and when the producer starts a new epoch (package client).
package sequence

import "trial/internal/kafka/record"

// Kafka's error codes about sequence numbers.
const (
	codeOutOfOrderSequence = 45
	codeUnknownProducerID  = 59
)

// State is the idempotence state of a partition (TxnPartitionEntry).
type State struct {
	ProducerID int64 // -1: none yet
	Epoch      int16
	First      int32 // first number of this producer epoch in the partition
	Next       int32
	LastAcked  int32 // -1: none in this producer epoch
	LastOffset int64 // of the last record that was acknowledged, -1: none
	// Unresolved is the sequence number after batches that expired with unknown outcome, -1 if there
	// are none. No new batch gets a number until the responses to the batches in flight show whether
	// the broker has them.
	Unresolved int32
	// Renumber requests new numbers, from 0 on, for all batches in flight.
	Renumber bool
}

// New returns the state of a partition to which the producer has sent nothing.
func New() State { return State{ProducerID: -1, LastAcked: -1, LastOffset: -1, Unresolved: -1} }

// IsNext reports whether seq follows the last acknowledged number.
func (s *State) IsNext(seq int32) bool {
	if s.LastAcked < 0 {
		return seq == s.First
	}
	return record.AddSequence(s.LastAcked, 1) == seq
}

// Acked notes that the log has b. As in Java's client, the number of a batch that expired before a
// new producer epoch counts, too (TransactionManager.handleCompletedBatch).
func (s *State) Acked(b *Batch, base int64) {
	if last := b.LastSeq(); s.LastAcked < 0 || Before(s.LastAcked, last) {
		s.LastAcked = last
	}
	if base >= 0 {
		s.LastOffset = max(s.LastOffset, base+int64(b.Records.Count())-1)
	}
}

// Expired notes that the outcome of b stays unknown (markSequenceUnresolved).
func (s *State) Expired(b *Batch) {
	if next := b.NextSeq(); s.Unresolved < 0 || Before(s.Unresolved, next) {
		s.Unresolved = next
	}
}

// Resolve is called when no batch is in flight: every number is now either acknowledged or lost. It
// reports whether one is lost (TransactionManager.maybeResolveSequences).
func (s *State) Resolve() (gap bool) {
	gap = s.Unresolved >= 0 && !s.IsNext(s.Next)
	s.Unresolved = -1
	return gap
}

// Restart starts a producer epoch in the partition. All batches in flight then need [State.Reassign], in their order
// (startSequencesAtBeginning).
func (s *State) Restart(producerID int64, epoch int16) {
	*s = State{ProducerID: producerID, Epoch: epoch, LastAcked: -1, LastOffset: s.LastOffset, Unresolved: -1}
}

// Reassign replaces the numbers of a batch in flight with the next ones.
func (s *State) Reassign(b *Batch) {
	b.SetSequence(s.ProducerID, s.Epoch, s.Next)
	b.Reset = true
	s.Next = b.NextSeq()
}

// Before orders two sequence numbers of one producer. They wrap from 2^31-1 to 0, so the order
// holds only for numbers less than 2^30 apart.
func Before(a, b int32) bool { return a != b && (b-a)&0x7fffffff < 1<<30 }
