// Package difficult chooses record data that Kafka accepts and that tests rarely have, such as keys with equal hashes.
//
// Not here: the names of these settings in a plan, and the clients that send the records (package client/workload).
package difficult

import (
	"math"
	"slices"
	"strconv"

	"trial/checks/history"
	"trial/client"
	"trial/engine"
	"trial/internal/kafka/record"
)

// Settings select the kinds of data. Each selected kind is in one record in two.
type Settings struct {
	Keys, Values, Headers, Times, FarTimes bool // see workload.Difficult

	EdgeBytes  int  // see workload.DataSettings
	Idempotent bool // of the producer, which limits FarTimes
}

// Parts are the special parts of a record. They are chosen before the partition of the
// record is known.
type Parts struct {
	Free    bool // the value is free, so the header history.Identity identifies the record
	Value   []byte
	headers []client.Header
	timeMs  int64 // 0: the current time
	edge    int   // size of a batch with this record only; 0: any
	Keyed   bool  // Key replaces the key
	Key     []byte
}

// Choose returns the special parts of the next record. It uses no random numbers if there is nothing to
// choose.
func Choose(h engine.Host, rng *engine.Stream, s Settings) (x Parts) {
	if s.EdgeBytes > 0 && rng.Chance(1, 8) {
		x.edge = s.EdgeBytes + int(rng.Between(-1, 1))
	}
	has := func(kind bool) bool { return kind && rng.Chance(1, 2) }
	if has(s.Keys) {
		x.Keyed, x.Key = true, slices.Clone(Keys[rng.Pick(len(Keys))])
	}
	if x.edge == 0 && has(s.Values) {
		x.Free, x.Value = true, slices.Clone(Values[rng.Pick(len(Values))])
	}
	if has(s.Headers) {
		x.headers = headers(rng)
	}
	if has(s.Times) {
		x.timeMs = h.WallMs() + rng.Between(-60_000, 50*60_000)
		if rng.Chance(1, 2) {
			x.timeMs = h.WallMs() - rng.Between(0, 5000)
		}
	}
	if has(s.FarTimes) {
		x.timeMs = farTime(h, rng, s.Idempotent)
	}
	return x
}

// headers returns a few headers, rarely up to 100. A client may ignore that keys repeat, and that
// values are null.
func headers(rng *engine.Stream) (list []client.Header) {
	n := int64(4)
	if rng.Chance(1, 32) {
		n = 100
	}
	n = rng.Between(1, n)
	list = make([]client.Header, 0, n)
	for i := range n {
		h := client.Header{Key: [...]string{"", "h", history.Identity, "größe", strconv.Itoa(int(i))}[rng.Pick(5)]}
		switch rng.Pick(3) {
		case 0:
			h.Value = []byte{}
		case 1:
			h.Value = slices.Clone(Keys[rng.Pick(ShortKeys)])
		}
		list = append(list, h)
	}
	return list
}

// farTime returns a timestamp far from now. Brokers forget an idempotent producer whose last record is
// older than producer.id.expiration.ms, which is a day, and then accept duplicates. So the records of an
// idempotent producer are at most 20 hours old.
func farTime(h engine.Host, rng *engine.Stream, idempotent bool) int64 {
	later := [...]int64{h.WallMs() + 400*24*3600_000, 253_402_300_799_999, math.MaxInt64} // 9999-12-31
	if idempotent {
		if rng.Chance(1, 2) {
			return h.WallMs() - rng.Between(0, 20*3600_000)
		}
		return later[rng.Pick(len(later))]
	}
	earlier := [...]int64{record.NoTimestamp, 1, math.MaxInt32, -2_000_000_000_000}
	all := slices.Concat(later[:], earlier[:])
	return all[rng.Pick(len(all))]
}

// ValueBytes returns the size of the value with which the record makes a batch of the size x.edge. It
// returns size if there is none.
func (x *Parts) ValueBytes(m *client.Message, size int) int {
	if x.edge == 0 {
		return size
	}
	var b record.Builder
	b.Reset(nil)
	n := x.edge - record.HeaderBytes
	m.Value = slices.Grow(m.Value[:0], max(n, 0))                                           // the payload will need the room
	for value := m.Value[:max(n, 0)]; len(value) >= history.PayloadMin; value = value[1:] { // only its length counts
		if b.AddSize(0, m.Key, value, m.Headers...) <= n {
			return len(value)
		}
	}
	return size
}

// Fill applies the special parts to a message, and gives it a payload.
func (x *Parts) Fill(m *client.Message, id history.RecordID, topic client.TopicID, bytes int) {
	x.Apply(m, id, topic, m.Partition)
	if !x.Free {
		m.Value = history.AppendPayload(nil, id, history.TopicID(topic), m.Partition, x.ValueBytes(m, bytes))
	}
}

// Apply changes the message of a record. If the value is free, the message gets a header that identifies
// the record.
func (x *Parts) Apply(m *client.Message, id history.RecordID, topic client.TopicID, partition int32) {
	m.Headers = append(m.Headers, x.headers...)
	if x.timeMs != 0 {
		m.TimestampMs = x.timeMs
	}
	if x.Free {
		m.Value = x.Value
		m.Headers = slices.Insert(m.Headers, 0, client.Header{
			Key: history.Identity, Value: history.HeaderPayload(nil, id, history.TopicID(topic), partition, x.Value),
		})
	}
}
