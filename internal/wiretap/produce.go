package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/internal/record"
	"trial/internal/xkerr"
)

// Batch is one attempt to send a batch of records.
type Batch struct {
	Partition
	Machine string
	Broker  string // address to which it was sent
	Acks    int16
	Sent    time.Duration

	Answered time.Duration // when the response arrived; 0 without one
	Dropped  time.Duration // when its connection was closed without a response; 0 if it was not
	Code     int16         // error code in the response
	Offset   int64         // of the first record; -1 if it is not known
	Acked    time.Duration // when its records were acknowledged; 0 if they were not
	Txn      *Txn          // nil without a transaction

	*send
	valueOf func([]byte) []byte // see Tap.ValueOf
	data    record.Batch        // nil without Tap.KeepBatches
}

// send is what the attempts of an idempotent producer to send a batch have in common. Other producers cannot tell a retry
// from a new batch, and neither can the tap.
type send struct {
	client int32
	op     int64            // of the first record; those of the others follow it
	first  history.RecordID // likewise
	labels []history.Label
	// reused means that other records had the same sequence number. A broker acknowledges both and stores one, as it should.
	reused bool
}

// sequenceKey identifies the batch of an idempotent producer.
type sequenceKey struct {
	Partition
	txnKey
	sequence int32
}

// Record is one record of a batch.
type Record struct {
	ID        history.RecordID // equal in all attempts of an idempotent producer
	Index     int              // position in the batch
	Timestamp int64
	Key       []byte // nil: null
	Value     []byte // nil: null
	Headers   []record.Header
}

// Records decodes the records of a batch. Records that cannot be decoded are left out.
func (b *Batch) Records() []Record {
	out := make([]Record, 0, min(int(b.data.NumRecords()), len(b.data)))
	_ = b.data.Each(func(r record.Record) error {
		out = append(out, Record{b.first + history.RecordID(len(out)), len(out), r.Timestamp, slices.Clone(r.Key), slices.Clone(b.valueOf(r.Value)), r.Headers()})
		return nil
	})
	return out
}

// Holds reports whether the batch contains a record of a simulated producer, whose value or header carries this id.
func (b *Batch) Holds(id history.RecordID) (found bool) {
	_ = b.data.Each(func(r record.Record) error {
		payload := r.Value
		if headers := r.Headers(); payload == nil && len(headers) > 0 {
			payload = headers[0].Value
		}
		own, _, _, err := history.ParsePayload(payload)
		found = found || err == nil && own == id
		return nil
	})
	return found
}

// Producer returns the producer id; -1 for a producer without idempotence.
func (b *Batch) Producer() int64 { return b.data.ProducerID() }

// Written reports whether the response says that the records are in the log of the leader.
func (b *Batch) Written() bool { return b.Answered > 0 && (b.Code == 0 || b.Code == codeDuplicate) }

// Refused reports whether the response says that this attempt has not written the records. After the other errors a
// leader may have appended them before it failed to replicate them.
func (b *Batch) Refused() bool {
	switch xkerr.ErrorForCode(b.Code) {
	case nil, kerr.DuplicateSequenceNumber, kerr.RequestTimedOut, kerr.NotEnoughReplicasAfterAppend, kerr.NotLeaderForPartition,
		kerr.UnknownTopicOrPartition, kerr.KafkaStorageError, kerr.NetworkException, kerr.UnknownServerError:
		return false
	}
	return true
}

// SentBatches returns all attempts to send a batch, in order.
func (t *Tap) SentBatches() []*Batch { return t.sent }

// AckedBatches returns the batches whose records are acknowledged, in the order of acknowledgement.
func (t *Tap) AckedBatches() []*Batch { return t.acked }

// codeDuplicate is DUPLICATE_SEQUENCE_NUMBER: the records are in the log, but their offsets are not known.
const codeDuplicate = 46

func (t *Tap) produce(c *conn, at time.Duration, request kmsg.Request) answer {
	req := request.(*kmsg.ProduceRequest)
	t.waitsFor(3 * int64(req.TimeoutMillis)) // a client gives up a connection after up to twice this time, and then tries again
	var batches []*Batch
	for _, rt := range req.Topics {
		for _, rp := range rt.Partitions {
			data, rest, err := record.Next(rp.Records)
			if err != nil || len(rest) > 0 || data.CheckHeader() != nil {
				t.undecoded++
				continue
			}
			b := &Batch{Partition: t.partition(rt.Topic, rt.TopicID, rp.Partition), Machine: t.machines[c.client], Broker: c.broker, Acks: req.Acks, Sent: at, Offset: -1, valueOf: t.ValueOf}
			if data.Transactional() && data.ProducerID() >= 0 {
				b.Txn = t.txn(txnKey{data.ProducerID(), data.ProducerEpoch()})
				b.Txn.Coordinator = t.useBy(c).TxnCoordinator
			}
			if t.invoke(c, b, data); t.KeepBatches {
				b.data, t.sent = data, append(t.sent, b)
			}
			batches = append(batches, b)
		}
	}
	t.lastMove = at
	if req.Acks != 0 {
		c.inFlight = append(slices.DeleteFunc(c.inFlight, func(b *Batch) bool { return b.Answered > 0 }), batches...)
	}
	return func(at time.Duration, resp kmsg.Response) { t.produced(at, batches, resp.(*kmsg.ProduceResponse)) }
}

// Reused reports whether the producer has sent other records with the same sequence number.
func (b *Batch) Reused() bool { return b.reused }

// invoke finds the send that a batch repeats, or adds a new one to the history.
func (t *Tap) invoke(c *conn, b *Batch, data record.Batch) {
	b.send = &send{client: c.client, first: history.MakeID(FirstInstance+uint32(c.client), t.counters[c.client]+1)}
	_ = data.Each(func(r record.Record) error { // a broker refuses a batch that cannot be decoded
		b.labels = append(b.labels, history.ContentLabel(r.Key, t.ValueOf(r.Value)))
		return nil
	})
	if data.ProducerID() >= 0 {
		k := sequenceKey{b.Partition, txnKey{data.ProducerID(), data.ProducerEpoch()}, data.BaseSequence()}
		if before := t.sequences[k]; before != nil && slices.Equal(before.labels, b.labels) {
			b.send = before
			return
		} else if before != nil {
			before.reused, b.reused = true, true
		}
		t.sequences[k] = b.send
	}
	t.counters[c.client] += uint64(len(b.labels))
	for i := range b.labels {
		if op := t.newOp(); i == 0 {
			b.op = op
		}
		t.add(b.Sent, b.client, b.Partition, b.event(history.SendInvoked, i))
	}
}

// event returns an event for a record of the batch.
func (b *Batch) event(kind history.Kind, i int) history.Event {
	return history.Event{Kind: kind, Op: b.op + int64(i), Record: b.first + history.RecordID(i), Label: b.labels[i], Acks: int8(b.Acks)}
}

func (t *Tap) produced(at time.Duration, batches []*Batch, resp *kmsg.ProduceResponse) {
	for _, rt := range resp.Topics {
		for _, rp := range rt.Partitions {
			p := t.partition(rt.Topic, rt.TopicID, rp.Partition)
			i := slices.IndexFunc(batches, func(b *Batch) bool { return b.Partition == p })
			if i < 0 {
				continue
			}
			b := batches[i]
			twice := slices.ContainsFunc(batches[i+1:], func(b *Batch) bool { return b.Partition == p }) // the offset may be that of either batch
			if b.Answered, b.Code = at, rp.ErrorCode; b.Code == 0 && !twice {
				b.Offset = rp.BaseOffset
			}
			switch {
			case b.Refused():
				t.done(at, b, history.Fail)
			case !b.Written():
				t.done(at, b, history.Info)
			case b.Txn != nil:
				t.done(at, b, history.Info)
				b.Txn.batches, t.lastMove = append(b.Txn.batches, b), at
			default:
				t.done(at, b, history.OK)
			}
		}
	}
}

// done adds the result of a batch to the history.
func (t *Tap) done(at time.Duration, b *Batch, outcome history.Outcome) {
	if outcome == history.OK {
		if b.Acked, t.lastMove = at, at; t.KeepBatches {
			t.acked = append(t.acked, b)
		}
	}
	for i := range b.labels {
		e := b.event(history.SendDone, i)
		if e.Outcome, e.Err, e.Offset = outcome, b.Code, -1; b.Offset >= 0 && !b.reused {
			e.Offset = b.Offset + int64(i)
		}
		t.add(at, b.client, b.Partition, e)
	}
}
