package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/internal/kafka/record"
	"trial/internal/kafka/xkerr"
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
	producer int64
	records  []Record // nil without Tap.KeepBatches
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
	Label     history.Label // its ContentLabel

	payload history.RecordID // the id that a simulated producer has put into it, or 0
}

// Records returns the records of a batch, without those that cannot be decoded. The caller must not change them.
func (b *Batch) Records() []Record { return b.records }

// Holds reports whether the batch contains a record of a simulated producer, whose value or header carries this id.
func (b *Batch) Holds(id history.RecordID) bool {
	return id != 0 && slices.ContainsFunc(b.records, func(r Record) bool { return r.payload == id })
}

// Producer returns the producer id; -1 for a producer without idempotence.
func (b *Batch) Producer() int64 { return b.producer }

// detach returns a record that no longer refers to its frame. It lacks its place in the batch.
func (t *Tap) detach(r *record.Record, value []byte, label history.Label) Record {
	kept := Record{Timestamp: r.Timestamp, Key: t.Values.Bytes(r.Key), Value: t.Values.Bytes(value), Headers: r.Headers(), Label: label}
	for i := range kept.Headers {
		kept.Headers[i].Value = t.Values.Bytes(kept.Headers[i].Value)
	}
	payload := r.Value
	if payload == nil && len(kept.Headers) > 0 {
		payload = kept.Headers[0].Value
	}
	kept.payload, _, _, _ = history.ParsePayload(payload) // other clients' records have none
	return kept
}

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
			b := &Batch{Partition: t.partition(rt.Topic, rt.TopicID, rp.Partition), Machine: t.machines[c.client], Broker: c.broker, Acks: req.Acks, Sent: at, Offset: -1, producer: data.ProducerID()}
			if data.Transactional() && data.ProducerID() >= 0 {
				b.Txn = t.txn(txnKey{data.ProducerID(), data.ProducerEpoch()})
				b.Txn.Coordinator = t.useBy(c).TxnCoordinator
			}
			if t.invoke(c, b, data); t.KeepBatches {
				for i := range b.records {
					b.records[i].ID, b.records[i].Index = b.first+history.RecordID(i), i
				}
				t.sent = append(t.sent, b)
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
	count := min(max(int(data.NumRecords()), 0), len(data)) // the header may lie
	if b.labels = make([]history.Label, 0, count); t.KeepBatches {
		b.records = make([]Record, 0, count)
	}
	_ = data.Each(func(r record.Record) error { // a broker refuses a batch that cannot be decoded
		value := t.ValueOf(r.Value)
		label := history.ContentLabel(r.Key, value)
		if b.labels = append(b.labels, label); t.KeepBatches {
			b.records = append(b.records, t.detach(&r, value, label))
		}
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
