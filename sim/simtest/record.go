package simtest

import (
	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

// Record and Records are not aliases, because go doc shows no methods of an alias.

// Record is one record that was delivered to a consumer, or that Cluster.Acked returns. Its fields:
//
//	Topic       string
//	Partition   int
//	Offset      int64          -1 if it is not known
//	Key, Value  string
//	At          time.Duration  the virtual time of the delivery or of the acknowledgement
type Record promise.Record

// ID returns the id by which checks match the record with its effects: the value, or whatever [Records.By] selected.
func (r Record) ID() string { return promise.Record(r).ID() }

// Header returns the value of the last header with this key, or "" if the record has none.
func (r Record) Header(key string) string { return promise.Record(r).Header(key) }

// Headers returns the record's headers in order.
func (r Record) Headers() []RecordHeader {
	return xslices.Map(promise.Record(r).Headers(), func(h client.Header) RecordHeader { return RecordHeader{h.Key, string(h.Value)} })
}

// TopicPartition returns the record's partition.
func (r Record) TopicPartition() TopicPartition {
	return TopicPartition{Topic: r.Topic, Partition: int32(r.Partition)}
}

// Producer returns the machine that sent an acknowledged record. It is "" for a record that a simulated consumer returns.
func (r Record) Producer() string { return promise.Record(r).Producer() }

// IsTombstone reports whether the record has a key and a null value; see [Producer.SendTombstone]. Value is "" then, as
// it is for an empty value.
func (r Record) IsTombstone() bool { return promise.Record(r).IsTombstone() }

// IsRequest reports whether the record represents a request returned by [Requests.Accepted].
func (r Record) IsRequest() bool { return promise.Record(r).IsRequest() }

// String names the record as reports do: orders-0@7 (key "k", value "v").
func (r Record) String() string { return promise.Record(r).String() }

// Records is a list of records that brokers acknowledged, in the order of acknowledgement. It is an ordinary slice, so
// you can filter or concatenate lists.
type Records []Record

// By returns the same records with different ids. Checks such as [Effects.Once] match records and effects by id. The
// default is [Value]; id can also be [Key], a [Header], a [Field] or your own function:
//
//	charges.Once(c.Acked("orders").By(simtest.Field("order.id")))
func (rs Records) By(id func(Record) string) Records {
	return recordsOf(rs.inner().By(func(r promise.Record) string { return id(Record(r)) }))
}

func (rs Records) inner() promise.Records {
	return xslices.Map(rs, func(r Record) promise.Record { return promise.Record(r) })
}

// recordsOf returns nil for no records.
func recordsOf(rs promise.Records) Records {
	if len(rs) == 0 {
		return nil
	}
	return xslices.Map(rs, func(r promise.Record) Record { return Record(r) })
}

// Key uses the record's key as its id. Pass it to [Records.By] or [Cluster.Topic].
func Key(r Record) string { return promise.Key(promise.Record(r)) }

// Value uses the record's value as its id. This is the default.
func Value(r Record) string { return promise.Value(promise.Record(r)) }

// Header uses the value of a record header as the record id.
func Header(key string) func(Record) string { return selector(promise.Header(key)) }

// Field uses a field of the record's JSON value as the record id. The path consists of names and array indexes
// separated by dots, as in "order.items.0.id".
func Field(path string) func(Record) string { return selector(promise.Field(path)) }

func selector(id func(promise.Record) string) func(Record) string {
	return func(r Record) string { return id(promise.Record(r)) }
}
