package client

import (
	"trial/checks/history"
	"trial/internal/kafka/record"
)

// AnyPartition lets the partitioner choose.
const AnyPartition = -1

// Header is a record header, with the fields Key and Value. A nil value is null.
type Header = record.Header

// Message is one record to produce. The program owns the struct and passes it to Producer.Send.
// Until Done is called it belongs to the producer, including key, value and headers.
type Message struct {
	Topic string
	// Partition is a partition number or AnyPartition.
	Partition  int32
	Key, Value []byte
	Headers    []Header
	// TimestampMs is the record's timestamp; 0: the wall clock of the node.
	TimestampMs int64
	// Placed, if set, is called when the partition has been chosen, before the message is added to a
	// batch. It may still change the bytes of key and value, but not their lengths.
	Placed func(m *Message, partition int32)
	// Tag is set by the program. The producer does not use it.
	Tag int64
	// Done, if set, is called exactly once for a message that Send accepted, in a later event.
	Done func(m *Message, r Result)
}

// Result is the result of a message.
type Result struct {
	// Outcome is OK (acknowledged, or with acks=0 handed to the network), Fail (certainly without
	// effect) or Info (unknown).
	Outcome history.Outcome
	// Offset is the offset of the record, -1 if unknown.
	Offset    int64
	TopicID   TopicID
	Partition int32
	Err       error
	// Code is the Kafka error code of Err.
	Code     int16
	Attempts int32
	// LeaderEpoch is the leader epoch in the producer's metadata at the last attempt, -1 if there
	// was none. The leader that responded may have been one of a later epoch.
	LeaderEpoch int32
	// Renumbered reports that the record was sent again with a new producer epoch while the outcome
	// of an earlier attempt was unknown. The log may have it twice.
	Renumbered bool
}

// OffsetIn returns the offset of the record in a topic. It is -1 if the record went to another
// topic with the same name.
func (r *Result) OffsetIn(topic TopicID) int64 {
	if r.TopicID != topic && r.TopicID != (TopicID{}) && topic != (TopicID{}) {
		return -1
	}
	return r.Offset
}

// Attempt describes one attempt to send a message.
type Attempt struct {
	// Renumbered: it has another sequence number than the attempt before, whose outcome is unknown.
	Renumbered bool
	// Disputed: it has another sequence number than an earlier attempt without response. A broker
	// had rejected the last attempt, so it did not have the batch at that time. The earlier request
	// may still be in the buffers of a paused broker.
	Disputed bool
	// Again: it is a retry.
	Again bool
	// Careful: the producer has ProducerConfig.Careful.
	Careful bool
	// ProducerEpoch and Sequence identify the message. Batch is the sequence number of its batch.
	// All are -1 without idempotence.
	ProducerEpoch   int16
	Sequence, Batch int32

	disputedIn int32 // with Disputed: leader epoch in the client's metadata at the rejected attempt
}

// Event returns the attempt as an event of a history. op is the operation that sends the message.
func (a Attempt) Event(op int64) history.Event {
	epoch := int64(a.ProducerEpoch) << 32
	return history.Event{
		Kind: history.SendAttempt, Op: op, Renumbered: a.Renumbered, Disputed: a.Disputed, Again: a.Again, Careful: a.Careful,
		Offset: epoch | int64(a.Sequence), Query: epoch | int64(a.Batch), LeaderEpoch: a.disputedIn,
	}
}

// sizeBound returns the maximum size of a batch that contains only this message
// (AbstractRecords.estimateSizeInBytesUpperBound).
func (m *Message) sizeBound() int { return record.SizeBound(m.Key, m.Value, m.Headers...) }
