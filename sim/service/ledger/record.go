package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/client"
	"trial/internal/data/intern"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/scripted"
)

// Record is one record that was delivered to a consumer or acknowledged to a producer, or a request that a service has accepted.
type Record struct {
	Topic      string
	Partition  int
	Offset     int64 // -1 if it is not known
	Key, Value string
	At         time.Duration // virtual time of the delivery, or of the acknowledgement

	sent *Send   // only of records whose send is known
	by   *naming // only after Records.By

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

// Send is one attempt to send a record. Record holds it by pointer, and so stays comparable.
type Send struct {
	Batch     *wiretap.Batch // nil for a record of a simulated producer
	At        time.Duration
	Producer  string
	Timestamp int64            // of a record in a batch
	Sum       history.Label    // of its key and value
	ID        history.RecordID // 0 until a simulated producer has got it
	Attempts  int32            // of a simulated producer; each attempt of another client is a record of its own

	Broker   string // "" if it is not known
	Acks     int16
	Outcome  history.Outcome // of the request, whatever becomes of its transaction
	Answered time.Duration   // 0 without a response
	Err      string
	Txn      *wiretap.Txn // nil without a transaction

	Status int      // of the response to a request; 0 for a record
	Order  Ordering // of a request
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
	return r.sent.Producer
}

// With returns the record with a key and a value, in which nil stands for null. It refers to their bytes, which must never change.
func (r Record) With(key, value []byte) Record {
	r.Key, r.Value, r.tombstone = intern.String(key), intern.String(value), key != nil && value == nil
	return r
}

// IsTombstone reports whether the record has a key and a null value.
func (r Record) IsTombstone() bool { return r.tombstone }

// Place names a record as Kafka's tools do.
func (r Record) Place() string {
	if r.IsRequest() {
		return fmt.Sprint("request ", r.Offset)
	} else if r.Offset < 0 {
		return fmt.Sprintf("%s-%d@?", r.Topic, r.Partition)
	}
	return fmt.Sprintf("%s-%d@%d", r.Topic, r.Partition, r.Offset)
}

func (r Record) String() string {
	if r.tombstone {
		return fmt.Sprintf("%s (key %s, a tombstone)", r.Place(), Quote(r.Key))
	}
	return r.Place() + Content(r.Key, r.Value)
}

// OfBatch decodes a batch that the tap has seen.
func OfBatch(b *wiretap.Batch) Records {
	sent := Send{Batch: b, At: b.Sent, Producer: b.Machine, Acks: b.Acks, Outcome: history.Info, Answered: b.Answered, Txn: b.Txn}
	sent.Broker, _, _ = strings.Cut(b.Broker, ":")
	switch {
	case b.Written():
		sent.Outcome = history.OK
	case b.Refused():
		sent.Outcome = history.Fail
	}
	if b.Code != 0 {
		sent.Err = wire.ErrorName(b.Code)
	}
	out, sends := make(Records, 0, len(b.Records())), slices.Repeat([]Send{sent}, len(b.Records()))
	for i, r := range b.Records() {
		offset := b.Offset
		if offset >= 0 {
			offset += int64(r.Index)
		}
		s := &sends[i]
		s.ID, s.Timestamp, s.Sum = r.ID, r.Timestamp, r.Label
		out = append(out, Record{Topic: b.Topic, Partition: b.Number, Offset: offset, At: b.Acked, sent: s}.With(r.Key, r.Value).WithHeaders(scripted.SentHeaders(r.Headers)))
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
		return fmt.Sprintf(" (value %s)", Quote(value))
	}
	return fmt.Sprintf(" (key %s, value %s)", Quote(key), Quote(value))
}

// Quote puts a text in quotes. JSON gets backquotes, so that it stays readable.
func Quote(text string) string {
	if strings.Contains(text, `"`) && strconv.CanBackquote(text) {
		return "`" + text + "`"
	}
	return strconv.Quote(text)
}

func headerList(headers map[string]string) []client.Header {
	return xslices.Map(slices.Sorted(maps.Keys(headers)), func(key string) client.Header { return client.Header{Key: key, Value: []byte(headers[key])} })
}

// OfProducer returns a record that a simulated producer got at a time. txn is nil without a transaction.
func OfProducer(producer string, acks int16, at time.Duration, s *scripted.Sent, txn *wiretap.Txn) Record {
	sent := &Send{
		At: at, Producer: producer, Attempts: s.Attempts, ID: s.Record, Sum: history.ContentLabel(s.Key, s.Value),
		Acks: acks, Outcome: cmp.Or(s.Outcome, history.Info), Answered: time.Duration(s.At), Txn: txn,
	}
	if s.Err != nil {
		sent.Err = s.Err.Error()
	}
	return Record{Topic: s.Topic, Partition: int(s.Partition), Offset: s.Offset, At: time.Duration(s.At), sent: sent}.With(s.Key, s.Value).WithHeaders(s.Headers)
}

// Text returns something that is no record in the form of one, so that the functions for ids can read it.
func Text(at time.Duration, key, value string, headers map[string]string) Record {
	return Record{Key: key, Value: value, At: at, sent: &Send{}}.WithHeaders(headerList(headers))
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
	sent := &Send{At: q.Sent, Producer: q.From, Broker: q.To, Outcome: history.OK, Answered: q.Answered, Status: q.Status, Order: q.Ordering}
	return Record{Topic: requests, Offset: int64(q.Number), Key: q.Key, Value: q.Body, At: q.Answered, sent: sent}.WithHeaders(headerList(q.Headers))
}

// IsSQL reports whether a request is a transaction that the workload has committed in a database.
func IsSQL(r Record) bool {
	return r.IsRequest() && r.sent.Status == 0 && r.sent.Broker != ""
}

// IsRequest reports whether the record stands for a request that a service has accepted.
func (r Record) IsRequest() bool { return r.Topic == requests }

// Send returns how the record was sent, or nil if that is not known.
func (r Record) Send() *Send { return r.sent }

// In returns the partition of the record.
func (r Record) In() wiretap.Partition { return wiretap.Partition{Topic: r.Topic, Number: r.Partition} }

// Acked reports whether a record was acknowledged, with its transaction if it has one.
func Acked(r Record) bool {
	return r.sent.Outcome == history.OK && (r.sent.Txn == nil || r.sent.Txn.State == wiretap.TxnCommitted)
}

// End returns until when the attempt was in progress.
func (m *Send) End() time.Duration {
	switch {
	case m.Txn != nil && m.Txn.Ended > 0:
		return m.Txn.Ended
	case m.Answered > 0 || m.Acks == 0 || m.Batch == nil:
		return max(m.At, m.Answered)
	}
	return cmp.Or(m.Batch.Dropped, Forever)
}

// Received returns a record that a simulated consumer has received at a time, still without its key and value.
func Received(x *client.Record, at time.Duration) Record {
	sent := &Send{Sum: history.ContentLabel(x.Key, x.Value)}
	return Record{Topic: x.Topic, Partition: int(x.Partition), Offset: x.Offset, At: at, sent: sent}.WithHeaders(x.Headers)
}

// ForeignID returns the id of a record that is not in a list. The function of Records.By was written for the
// topics of the list, so it may panic for other records.
func ForeignID(r, like Record) (id string, ok bool) {
	defer func() { ok = recover() == nil }()
	r.by = like.by
	return r.ID(), true
}

// EarliestEffect returns the time before which no effect can be that of the record. Only a tombstone needs one, because it often has the
// id of the record that it deletes.
func (r Record) EarliestEffect() time.Duration {
	if !r.tombstone || r.sent == nil {
		return 0
	}
	return r.sent.At
}

// ContentOf returns all that can tell an output record from another one.
func ContentOf(r Record) string {
	parts := []string{r.Key, r.Value}
	for _, h := range slices.SortedStableFunc(slices.Values(r.Headers()), func(a, b client.Header) int { return strings.Compare(a.Key, b.Key) }) {
		parts = append(parts, string(h.Value))
	}
	return strings.Join(parts, " ")
}
