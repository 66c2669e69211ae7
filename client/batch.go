package client

import (
	"cmp"

	"trial/clock"
	"trial/internal/kafka/record"
)

// batch is a record batch of a producer, with its messages, until it is completed.
type batch struct {
	b         record.Builder
	msgs      []*Message
	completed []*Message // msgs when the batch is done; the next batch uses the memory
	created   clock.Instant
	closed    bool  // accepts no more messages
	sealed    bool  // compressed
	split     bool  // part of a batch that was too large for the broker
	limit     int   // estimated size up to which messages are added
	memory    int   // bytes of buffer.memory that it holds; 0 for a part of a split batch
	largest   int   // sizeBound of its largest message
	saved     int64 // by compression, in ten thousandths: the estimate for its topic when the batch was made
	ratio     int64 // compressed size to plain size, in ten thousandths, after compression
	attempts  int32
	retryAt   clock.Instant
	topicID   TopicID // topic id at the last attempt
	epochAt   int32   // leader epoch in the metadata at the last attempt
	unknown   bool    // the outcome of some attempt is unknown
	newestAt  int32   // highest epochAt of the attempts with unknown outcome
	done      bool    // its messages are completed, but a request with it is still in flight

	sequenced  bool // has a sequence number: an idempotent producer has sent it
	pid        int64
	epoch      int16
	seq        int32
	ordinal    int64 // position among the batches of its partition that got a sequence number
	refused    bool  // a broker rejected the sequence number, so the batch is not in its log
	refusedAt  int32 // epochAt of that attempt
	deposed    bool  // that broker led an earlier leader epoch than one that may have the batch
	splitLate  bool  // part of a batch that a broker may have appended, so no broker recognizes it as a duplicate
	retried    bool  // was queued for another attempt
	reset      bool  // its sequence number has changed since the last attempt (sequenceHasBeenReset)
	renumbered bool  // sent again with another sequence number while its outcome was unknown
	disputed   bool  // the same, after a broker had reported in its last response that the log lacks the batch
}

func (b *batch) add(m *Message) {
	b.b.Add(m.TimestampMs, m.Key, m.Value, m.Headers...)
	b.msgs = append(b.msgs, m)
	b.largest = max(b.largest, m.sizeBound())
}

func (b *batch) lastSeq() int32 { return record.AddSequence(b.seq, int32(b.b.Count())-1) }
func (b *batch) nextSeq() int32 { return record.AddSequence(b.seq, int32(b.b.Count())) }

func (b *batch) setSequence(pid int64, epoch int16, seq int32) {
	b.sequenced, b.pid, b.epoch, b.seq = true, pid, epoch, seq
	b.b.SetProducer(pid, epoch, seq)
}

// before orders batches in flight by producer id, epoch and sequence number
// (TxnPartitionEntry.PRODUCER_BATCH_COMPARATOR).
func (b *batch) before(o *batch) bool {
	if c := cmp.Or(cmp.Compare(b.pid, o.pid), cmp.Compare(b.epoch, o.epoch)); c != 0 {
		return c < 0
	}
	return seqBefore(b.seq, o.seq)
}

// seqBefore orders two sequence numbers of one producer. They wrap from 2^31-1 to 0, so the order
// holds only for numbers less than 2^30 apart.
func seqBefore(a, b int32) bool { return a != b && (b-a)&0x7fffffff < 1<<30 }
