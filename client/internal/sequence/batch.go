package sequence

import (
	"trial/checks/history"
	"trial/internal/kafka/record"
)

// Batch is a record batch with its sequence number, and what is known about the attempts to send it.
type Batch struct {
	Records record.Builder

	Attempts int32
	EpochAt  int32 // leader epoch in the metadata at the last attempt
	Unknown  bool  // the outcome of some attempt is unknown
	newestAt int32 // highest EpochAt of the attempts with unknown outcome

	Sequenced  bool // has a sequence number: an idempotent producer has sent it
	ProducerID int64
	Epoch      int16
	Seq        int32
	Refused    bool  // a broker rejected the sequence number, so the batch is not in its log
	RefusedAt  int32 // EpochAt of that attempt
	deposed    bool  // that broker led an earlier leader epoch than one that may have the batch
	splitLate  bool  // part of a batch that a broker may have appended, so no broker recognizes it as a duplicate
	Reset      bool  // its sequence number has changed since the last attempt (sequenceHasBeenReset)
	Renumbered bool  // sent again with another sequence number while its outcome was unknown
	Disputed   bool  // the same, after a broker had reported in its last response that the log lacks the batch
}

// LastSeq returns the sequence number of the last record.
func (b *Batch) LastSeq() int32 { return record.AddSequence(b.Seq, int32(b.Records.Count())-1) }

// NextSeq returns the sequence number that follows the batch.
func (b *Batch) NextSeq() int32 { return record.AddSequence(b.Seq, int32(b.Records.Count())) }

// SetSequence numbers the records from seq on.
func (b *Batch) SetSequence(producerID int64, epoch int16, seq int32) {
	b.Sequenced, b.ProducerID, b.Epoch, b.Seq = true, producerID, epoch, seq
	b.Records.SetProducer(producerID, epoch, seq)
}

// SplitFrom gives b, a part of whole, what is known about the attempts to send whole.
func (b *Batch) SplitFrom(whole *Batch) {
	b.Unknown, b.Refused, b.Renumbered, b.Disputed = whole.Unknown, whole.Refused, whole.Renumbered, whole.Disputed
	b.newestAt, b.RefusedAt, b.deposed, b.splitLate = whole.newestAt, whole.RefusedAt, whole.deposed, whole.Unknown
}

// Answered updates b after the response to one attempt. Only an error about its sequence number
// means that the log does not have the batch. Any other error (such as too few in-sync replicas)
// says nothing about earlier attempts.
func (b *Batch) Answered(code int16, outcome history.Outcome) {
	switch {
	case code == codeOutOfOrderSequence || code == codeUnknownProducerID:
		// After the client has used bootstrap.servers again, it accepts metadata with an earlier leader epoch, as
		// Java's client does (Metadata.updateLatestMetadata).
		b.Refused, b.RefusedAt, b.deposed = true, b.EpochAt, b.Unknown && b.EpochAt < b.newestAt
	case outcome == history.Info:
		b.Refused, b.Unknown = false, true
		b.newestAt = max(b.newestAt, b.EpochAt)
	}
}

// Attempt counts an attempt. If the batch has another number than at the last attempt, the broker
// cannot recognize a duplicate.
func (b *Batch) Attempt() {
	b.Attempts++
	if b.Reset && b.Unknown {
		denied := b.Refused && !b.deposed && !b.splitLate
		b.Renumbered = b.Renumbered || !denied
		b.Disputed = b.Disputed || denied
	}
	b.Reset = false
}
