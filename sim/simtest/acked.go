package simtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/internal/wire"
	"trial/internal/wiretap"
)

// Records is a list of records that brokers acknowledged, in the order of acknowledgement. Use it like any
// slice, for example to leave records out or to join two lists.
type Records []Record

// By returns the same records with another id. Checks such as Effects.Once compare the ids of the records
// with those of the effects. The default id of a record is its value.
func (rs Records) By(id func(Record) string) Records {
	out, by := slices.Clone(rs), &naming{id}
	for i := range out {
		out[i].by = by
	}
	return out
}

// naming says what identifies a record.
type naming struct{ id func(Record) string }

func (r Record) id() string {
	if r.by == nil {
		return r.Value
	}
	return r.by.id(r)
}

// sending has what only the records of Acked have. Record stays comparable with it.
type sending struct {
	batch    *wiretap.Batch // nil for a record of a simulated producer
	at       time.Duration
	producer string
	headers  map[string]string
	sum      history.Label    // of its key and value
	id       history.RecordID // 0 until a simulated producer has got it
	attempts int32            // of a simulated producer; each attempt of another client is a record of its own

	broker   string // "" if it is not known
	acks     int16
	outcome  history.Outcome // of the request, whatever becomes of its transaction
	answered time.Duration   // 0 without a response
	err      string
	txn      *wiretap.Txn // nil without a transaction
}

// Header returns the value of a header; "" if the record has none with this key. Only the records of
// LiveCluster.Acked have headers.
func (r Record) Header(key string) string {
	if r.sent == nil {
		return ""
	}
	return r.sent.headers[key]
}

// Producer returns the machine that sent a record of LiveCluster.Acked.
func (r Record) Producer() string {
	if r.sent == nil {
		return ""
	}
	return r.sent.producer
}

// place names a record as Kafka's tools do.
func (r Record) place() string {
	if r.Offset < 0 {
		return fmt.Sprintf("%s-%d@?", r.Topic, r.Partition)
	}
	return fmt.Sprintf("%s-%d@%d", r.Topic, r.Partition, r.Offset)
}

func (r Record) String() string { return r.place() + content(r.Key, r.Value) }

// Acked returns the records of the topics that brokers have acknowledged so far; without arguments those of
// all topics. The acknowledgement counts when it has arrived at the producer, and for a transaction when its
// commit was acknowledged. So no client needs a hook. Record.At is the time of the acknowledgement.
func (c *LiveCluster) Acked(topics ...string) Records {
	defer c.own()()
	wanted := func(topic string) bool { return len(topics) == 0 || slices.Contains(topics, topic) }
	var out Records
	for _, b := range c.live.saw.tap.AckedBatches() {
		if wanted(b.Topic) {
			out = append(out, records(b)...)
		}
	}
	for _, p := range c.producers {
		for _, s := range p.sent {
			if at, ok := p.ackedAt(s); ok && wanted(s.Topic) {
				r := simulated(p, s)
				r.At = time.Duration(at)
				out = append(out, r)
			}
		}
	}
	for _, t := range topics {
		if c.stage.Partitions(t) == 0 && !slices.ContainsFunc(out, func(r Record) bool { return r.Topic == t }) {
			c.fatal(c.where(), "Acked: there is no topic %s", t)
		}
	}
	slices.SortStableFunc(out, func(a, b Record) int { return cmp.Compare(a.At, b.At) })
	return out
}

// everySent returns all records that any client has tried to send, with each attempt.
func (c *Cluster) everySent() Records {
	var out Records
	if c.live != nil {
		for _, b := range c.live.saw.tap.SentBatches() {
			out = append(out, records(b)...)
		}
	}
	for _, p := range c.producers {
		for _, s := range p.sent {
			out = append(out, simulated(p, s))
		}
	}
	return out
}

// records decodes a batch.
func records(b *wiretap.Batch) Records {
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
	var out Records
	for _, r := range b.Records() {
		headers := map[string]string{}
		for _, h := range r.Headers {
			headers[h.Key] = string(h.Value)
		}
		offset := b.Offset
		if offset >= 0 {
			offset += int64(r.Index)
		}
		s := sent
		s.id, s.headers, s.sum = r.ID, headers, history.ContentLabel(r.Key, r.Value)
		out = append(out, Record{
			Topic: b.Topic, Partition: b.Number, Offset: offset, Key: string(r.Key), Value: string(r.Value), At: b.Acked,
			sent: &s,
		})
	}
	return out
}

func simulated(p *Producer, s *Sent) Record {
	sent := &sending{
		at: s.at, producer: p.p.Name(), attempts: s.s.Attempts, id: s.s.Record, sum: history.ContentLabel(s.s.Key, s.s.Value),
		acks: p.required, outcome: cmp.Or(s.s.Outcome, history.Info), answered: time.Duration(s.s.At), txn: s.txn.state(),
	}
	if s.s.Err != nil {
		sent.err = s.s.Err.Error()
	}
	return Record{
		Topic: s.Topic, Partition: int(s.s.Partition), Offset: s.s.Offset, Key: s.Key, Value: s.Value, At: time.Duration(s.s.At),
		sent: sent,
	}
}

// content returns the key and the beginning of the value.
func content(key, value string) string {
	const most = 40
	if len(value) > most {
		value = strings.ToValidUTF8(value[:most], "") + "..."
	}
	if key == "" {
		return fmt.Sprintf(" (value %q)", value)
	}
	return fmt.Sprintf(" (key %q, value %q)", key, value)
}
