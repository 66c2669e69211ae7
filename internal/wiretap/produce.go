package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/record"
)

// Batch is one attempt to send a batch of records.
type Batch struct {
	*Partition
	Machine string
	Broker  string // address to which it was sent
	Acks    int16
	Sent    time.Duration

	Answered time.Duration // when the response arrived; 0 without one
	Code     int16         // error code in the response
	Offset   int64         // of the first record; -1 if it is not known
	Acked    time.Duration // when its records were acknowledged; 0 if they were not
	Txn      *Txn          // nil without a transaction

	data record.Batch
}

// Record is one record of a batch.
type Record struct {
	Index     int // position in the batch
	Timestamp int64
	Key       []byte // nil: null
	Value     []byte // nil: null
	Headers   []record.Header
}

// Records decodes the records of a batch. Records that cannot be decoded are left out.
func (b *Batch) Records() []Record {
	out := make([]Record, 0, min(int(b.data.NumRecords()), len(b.data)))
	_ = b.data.Each(func(r record.Record) error {
		out = append(out, Record{len(out), r.Timestamp, slices.Clone(r.Key), slices.Clone(r.Value), r.Headers()})
		return nil
	})
	return out
}

// Producer returns the producer id; -1 for a producer without idempotence.
func (b *Batch) Producer() int64 { return b.data.ProducerID() }

// Same reports whether b is a retry of a, or a a retry of b, by an idempotent producer.
func (b *Batch) Same(a *Batch) bool {
	return b.Partition == a.Partition && b.Producer() >= 0 && b.Producer() == a.Producer() &&
		b.data.ProducerEpoch() == a.data.ProducerEpoch() && b.data.BaseSequence() == a.data.BaseSequence()
}

// Written reports whether the response says that the records are in the log of the leader.
func (b *Batch) Written() bool { return b.Answered > 0 && (b.Code == 0 || b.Code == codeDuplicate) }

// Refused reports whether the response says that this attempt has not written the records. After the other errors a
// leader may have appended them before it failed to replicate them.
func (b *Batch) Refused() bool {
	switch kerr.ErrorForCode(b.Code) {
	case nil, kerr.DuplicateSequenceNumber, kerr.RequestTimedOut, kerr.NotEnoughReplicasAfterAppend, kerr.NotLeaderForPartition,
		kerr.UnknownTopicOrPartition, kerr.KafkaStorageError, kerr.NetworkException, kerr.UnknownServerError:
		return false
	}
	return true
}

// Sum returns a checksum of the content of a record. Brokers change neither key, value nor headers.
func Sum(key, value []byte, headers []record.Header) uint32 {
	add := func(sum uint32, b []byte) uint32 { return record.CRCUpdate(sum+uint32(len(b))+1, b) }
	sum := add(add(0, key), value)
	for _, h := range headers {
		sum = add(add(sum, []byte(h.Key)), h.Value)
	}
	return sum
}

// SentBatches returns all attempts to send a batch, in order.
func (t *Tap) SentBatches() []*Batch { return t.sent }

// AckedBatches returns the batches whose records are acknowledged, in the order of acknowledgement.
func (t *Tap) AckedBatches() []*Batch { return t.acked }

// codeDuplicate is DUPLICATE_SEQUENCE_NUMBER: the records are in the log, but their offsets are not known.
const codeDuplicate = 46

func (t *Tap) produce(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.ProduceRequest)
	var batches []*Batch
	for _, rt := range req.Topics {
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for _, rp := range rt.Partitions {
			data, rest, err := record.Next(rp.Records)
			if err != nil || len(rest) > 0 || data.CheckHeader() != nil {
				t.undecoded++
				continue
			}
			b := &Batch{
				Partition: topic.partition(rp.Partition), Machine: c.machine, Broker: c.broker, Acks: req.Acks, Sent: at, Offset: -1,
				data: data,
			}
			if data.Transactional() && data.ProducerID() >= 0 {
				b.Txn = t.txn(txnKey{data.ProducerID(), data.ProducerEpoch()})
			}
			batches = append(batches, b)
		}
	}
	t.sent = append(t.sent, batches...)
	t.lastMove = at
	return func(at time.Duration, resp kmsg.Response) { t.produced(at, batches, resp.(*kmsg.ProduceResponse)) }
}

func (t *Tap) produced(at time.Duration, batches []*Batch, resp *kmsg.ProduceResponse) {
	for _, rt := range resp.Topics {
		topic := t.topics.get(rt.Topic, rt.TopicID)
		for _, rp := range rt.Partitions {
			p := topic.partition(rp.Partition)
			i := slices.IndexFunc(batches, func(b *Batch) bool { return b.Partition == p })
			if i < 0 {
				continue
			}
			b := batches[i]
			b.Answered, b.Code = at, rp.ErrorCode
			if !b.Written() {
				continue
			}
			if b.Code == 0 {
				b.Offset = rp.BaseOffset
			}
			t.lastMove = at
			if b.Txn != nil {
				b.Txn.batches = append(b.Txn.batches, b)
				continue
			}
			b.Acked = at
			t.acked = append(t.acked, b)
		}
	}
}
