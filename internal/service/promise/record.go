package promise

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/internal/intern"
	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// Record is one record that was delivered to a consumer or acknowledged to a producer, or a request that a service has accepted.
type Record struct {
	Topic      string
	Partition  int
	Offset     int64 // -1 if it is not known
	Key, Value string
	At         time.Duration // virtual time of the delivery, or of the acknowledgement

	sent *sending // only of records whose sending is known
	by   *naming  // only after Records.By

	headers *[]client.Header // nil without any; with a pointer, Record stays comparable

	tombstone bool // it has a key and a null value
}

// Records is a list of records that brokers acknowledged, in the order of acknowledgement. Use it like any
// slice, for example to leave records out or to join two lists.
type Records []Record

// By returns the same records with another id. Checks such as Effects.Once compare the ids of the records
// with those of the effects. The default id of a record is its value.
func (rs Records) By(id func(Record) string) Records {
	out, by := slices.Clone(rs), &naming{id: id}
	for i := range out {
		if by.earlier != out[i].by {
			by = &naming{id, out[i].by}
		}
		out[i].by = by
	}
	return out
}

// naming says what identifies a record.
type naming struct {
	id      func(Record) string
	earlier *naming // it answers if id calls Record.ID
}

// ID returns the id of the record; see Records.By.
func (r Record) ID() string {
	if r.by == nil {
		return r.Value
	}
	id := r.by.id
	r.by = r.by.earlier
	return id(r)
}

// sending says how a record was sent. Record stays comparable with it.
type sending struct {
	batch     *wiretap.Batch // nil for a record of a simulated producer
	at        time.Duration
	producer  string
	timestamp int64            // of a record in a batch
	sum       history.Label    // of its key and value
	id        history.RecordID // 0 until a simulated producer has got it
	attempts  int32            // of a simulated producer; each attempt of another client is a record of its own

	broker   string // "" if it is not known
	acks     int16
	outcome  history.Outcome // of the request, whatever becomes of its transaction
	answered time.Duration   // 0 without a response
	err      string
	txn      *wiretap.Txn // nil without a transaction

	status int      // of the response to a request; 0 for a record
	order  Ordering // of a request
}

// Header returns the value of the last header with a key; "" if the record has none.
func (r Record) Header(key string) string {
	for _, h := range slices.Backward(r.Headers()) {
		if h.Key == key {
			return string(h.Value)
		}
	}
	return ""
}

// Headers returns the headers in order. The caller must not change them.
func (r Record) Headers() []client.Header {
	if r.headers == nil {
		return nil
	}
	return *r.headers
}

// WithHeaders returns the record with headers.
func (r Record) WithHeaders(headers []client.Header) Record {
	if r.headers = nil; len(headers) > 0 {
		r.headers = new(headers)
	}
	return r
}

// Producer returns the machine that sent an acknowledged record.
func (r Record) Producer() string {
	if r.sent == nil {
		return ""
	}
	return r.sent.producer
}

// With returns the record with a key and a value, in which nil stands for null. It refers to their bytes, which must never change.
func (r Record) With(key, value []byte) Record {
	r.Key, r.Value, r.tombstone = intern.String(key), intern.String(value), key != nil && value == nil
	return r
}

// IsTombstone reports whether the record has a key and a null value.
func (r Record) IsTombstone() bool { return r.tombstone }

// place names a record as Kafka's tools do.
func (r Record) place() string {
	if r.IsRequest() {
		return fmt.Sprint("request ", r.Offset)
	} else if r.Offset < 0 {
		return fmt.Sprintf("%s-%d@?", r.Topic, r.Partition)
	}
	return fmt.Sprintf("%s-%d@%d", r.Topic, r.Partition, r.Offset)
}

func (r Record) String() string {
	if r.tombstone {
		return fmt.Sprintf("%s (key %s, a tombstone)", r.place(), quote(r.Key))
	}
	return r.place() + Content(r.Key, r.Value)
}

// OfBatch decodes a batch that the tap has seen.
func OfBatch(b *wiretap.Batch) Records {
	sent := sending{batch: b, at: b.Sent, producer: b.Machine, acks: b.Acks, outcome: history.Info, answered: b.Answered, txn: b.Txn}
	sent.broker, _, _ = strings.Cut(b.Broker, ":")
	switch {
	case b.Written():
		sent.outcome = history.OK
	case b.Refused():
		sent.outcome = history.Fail
	}
	if b.Code != 0 {
		sent.err = wire.ErrorName(b.Code)
	}
	out := make(Records, 0, len(b.Records()))
	for _, r := range b.Records() {
		offset := b.Offset
		if offset >= 0 {
			offset += int64(r.Index)
		}
		s := sent
		s.id, s.timestamp, s.sum = r.ID, r.Timestamp, r.Label
		out = append(out, Record{Topic: b.Topic, Partition: b.Number, Offset: offset, At: b.Acked, sent: &s}.With(r.Key, r.Value).WithHeaders(run.SentHeaders(r.Headers)))
	}
	return out
}

// Content returns the key and the beginning of the value.
func Content(key, value string) string {
	const most = 40
	if len(value) > most {
		value = strings.ToValidUTF8(value[:most], "") + "..."
	}
	if key == "" {
		return fmt.Sprintf(" (value %s)", quote(value))
	}
	return fmt.Sprintf(" (key %s, value %s)", quote(key), quote(value))
}

// quote puts a text in quotes. JSON gets backquotes, so that it stays readable.
func quote(text string) string {
	if strings.Contains(text, `"`) && strconv.CanBackquote(text) {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

func headerList(headers map[string]string) []client.Header {
	return xslices.Map(slices.Sorted(maps.Keys(headers)), func(key string) client.Header { return client.Header{Key: key, Value: []byte(headers[key])} })
}

// OfProducer returns a record that a simulated producer got at a time. txn is nil without a transaction.
func OfProducer(producer string, acks int16, at time.Duration, s *run.Sent, txn *wiretap.Txn) Record {
	sent := &sending{
		at: at, producer: producer, attempts: s.Attempts, id: s.Record, sum: history.ContentLabel(s.Key, s.Value),
		acks: acks, outcome: cmp.Or(s.Outcome, history.Info), answered: time.Duration(s.At), txn: txn,
	}
	if s.Err != nil {
		sent.err = s.Err.Error()
	}
	return Record{Topic: s.Topic, Partition: int(s.Partition), Offset: s.Offset, At: time.Duration(s.At), sent: sent}.With(s.Key, s.Value).WithHeaders(s.Headers)
}

// Text returns something that is no record in the form of one, so that the functions for ids can read it.
func Text(at time.Duration, key, value string, headers map[string]string) Record {
	return Record{Key: key, Value: value, At: at, sent: &sending{}}.WithHeaders(headerList(headers))
}

// Request is a request that a service has accepted.
type Request struct {
	Number         int
	From, To       string // machines; To is empty if it is not known
	Key, Body      string
	Headers        map[string]string
	Sent, Answered time.Duration
	Status         int // 0 for SQL that the machine To has committed, and without To for what a client has reported
	Ordering
}

// Ordering is what InOrderByKey needs to know about a request. In the zero value it has no order.
type Ordering struct {
	OrderKey string        // Request.Key can't serve, because that of a sequence of steps or of a command is its id
	Began    time.Duration // its first attempt or step
	// Earlier is for a client that takes no virtual time between a response and its next request. The requests with lower numbers
	// had their responses before this one began.
	Earlier int
}

// requests is the topic of all requests. No topic of Kafka can have this name.
const requests = "(requests)"

// Record returns the request as a record, so that promises can be checked for it.
func (q Request) Record() Record {
	sent := &sending{at: q.Sent, producer: q.From, broker: q.To, outcome: history.OK, answered: q.Answered, status: q.Status, order: q.Ordering}
	return Record{Topic: requests, Offset: int64(q.Number), Key: q.Key, Value: q.Body, At: q.Answered, sent: sent}.WithHeaders(headerList(q.Headers))
}

func (r Record) isTransaction() bool {
	return r.IsRequest() && r.sent.status == 0 && r.sent.broker != ""
}

// IsRequest reports whether the record stands for a request that a service has accepted.
func (r Record) IsRequest() bool { return r.Topic == requests }
