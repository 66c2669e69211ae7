package client

import (
	"cmp"

	"trial/client/internal/sequence"
	"trial/clock"
)

// batch is a record batch of a producer, with its messages, until it is completed.
type batch struct {
	sequence.Batch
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
	retryAt   clock.Instant
	topicID   TopicID // topic id at the last attempt
	done      bool    // its messages are completed, but a request with it is still in flight
	ordinal   int64   // position among the batches of its partition that got a sequence number
	retried   bool    // was queued for another attempt
}

func (b *batch) add(m *Message) {
	b.Records.Add(m.TimestampMs, m.Key, m.Value, m.Headers...)
	b.msgs = append(b.msgs, m)
	b.largest = max(b.largest, m.sizeBound())
}

// before orders batches in flight by producer id, epoch and sequence number
// (TxnPartitionEntry.PRODUCER_BATCH_COMPARATOR).
func (b *batch) before(o *batch) bool {
	if c := cmp.Or(cmp.Compare(b.ProducerID, o.ProducerID), cmp.Compare(b.Epoch, o.Epoch)); c != 0 {
		return c < 0
	}
	return sequence.Before(b.Seq, o.Seq)
}
