package simtest

import (
	"trial/internal/xslices"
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

// ID returns the id that promises compare with those of effects: the value, or what [Records.By] has selected.
func (r Record) ID() string { return promise.Record(r).ID() }

// Header returns the value of a header, or "" if the record has none with this key. Records that simulated consumers return have
// no headers.
func (r Record) Header(key string) string { return promise.Record(r).Header(key) }

// Producer returns the machine that sent an acknowledged record. It is "" for a record that a simulated consumer returns.
func (r Record) Producer() string { return promise.Record(r).Producer() }

// IsRequest reports whether the record stands for a request of [Requests.Accepted].
func (r Record) IsRequest() bool { return promise.Record(r).IsRequest() }

// String names the record as reports do: orders-0@7 (key "k", value "v").
func (r Record) String() string { return promise.Record(r).String() }

// Records is a list of records that brokers acknowledged, in the order of acknowledgement. Use it like any slice, for example to
// leave records out or to join two lists.
type Records []Record

// By returns the same records with other ids. Promises such as [Effects.Once] compare the ids of the records with those of the
// effects. The default is [Value]; id may also be [Key], a [Header], a [Field] or a function of your own:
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

// Key selects the key of a record as its id, for Records.By and Cluster.Topic.
func Key(r Record) string { return promise.Key(promise.Record(r)) }

// Value selects the value of a record as its id.
func Value(r Record) string { return promise.Value(promise.Record(r)) }

// Header selects a header of a record as its id.
func Header(key string) func(Record) string { return selector(promise.Header(key)) }

// Field selects a field of a record's value as its id. The value is JSON, and the path has names and indexes between dots, as in
// "order.items.0.id".
func Field(path string) func(Record) string { return selector(promise.Field(path)) }

func selector(id func(promise.Record) string) func(Record) string {
	return func(r Record) string { return id(promise.Record(r)) }
}
