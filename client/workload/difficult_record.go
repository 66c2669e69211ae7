package workload

import (
	"math"
	"slices"
	"strconv"

	"trial/checks/history"
	"trial/client"
	"trial/internal/kafka/record"
)

// DataSettings are the settings of the data of all roles with a producer. Without them keys are short
// texts, values are padding, and timestamps are the current time.
type DataSettings struct {
	Difficult Difficult // one record in two has data of one of these kinds
	EdgeBytes int       // one record in eight makes a batch of this size, or of one byte more or less; 0: none
}

// special are the parts of a record that DataSettings choose. They are chosen before the partition of the
// record is known.
type special struct {
	free    bool // the value is free, so the header history.Identity identifies the record
	value   []byte
	headers []client.Header
	timeMs  int64 // 0: the current time
	edge    int   // size of a batch with this record only; 0: any
	keyed   bool  // key replaces the key
	key     []byte
}

// choose returns the special parts of the next record. It uses no random numbers if there is nothing to
// choose.
func (p *program) choose(s *DataSettings, idempotent bool) (x special) {
	if s.EdgeBytes > 0 && p.rng.Chance(1, 8) {
		x.edge = s.EdgeBytes + int(p.rng.Between(-1, 1))
	}
	has := func(kind Difficult) bool { return s.Difficult&kind != 0 && p.rng.Chance(1, 2) }
	if has(DifficultKeys) {
		x.keyed, x.key = true, slices.Clone(difficultKeys[p.rng.Pick(len(difficultKeys))])
	}
	if x.edge == 0 && has(DifficultValues) {
		x.free, x.value = true, slices.Clone(difficultValues[p.rng.Pick(len(difficultValues))])
	}
	if has(DifficultHeaders) {
		x.headers = p.difficultHeaders()
	}
	if has(DifficultTimes) {
		x.timeMs = p.h.WallMs() + p.rng.Between(-60_000, 50*60_000)
		if p.rng.Chance(1, 2) {
			x.timeMs = p.h.WallMs() - p.rng.Between(0, 5000)
		}
	}
	if has(DifficultFarTimes) {
		x.timeMs = p.farTime(idempotent)
	}
	return x
}

// difficultHeaders returns a few headers, rarely up to 100. A client may ignore that keys repeat, and that
// values are null.
func (p *program) difficultHeaders() (list []client.Header) {
	n := int64(4)
	if p.rng.Chance(1, 32) {
		n = 100
	}
	n = p.rng.Between(1, n)
	list = make([]client.Header, 0, n)
	for i := range n {
		h := client.Header{Key: [...]string{"", "h", history.Identity, "größe", strconv.Itoa(int(i))}[p.rng.Pick(5)]}
		switch p.rng.Pick(3) {
		case 0:
			h.Value = []byte{}
		case 1:
			h.Value = slices.Clone(difficultKeys[p.rng.Pick(shortKeys)])
		}
		list = append(list, h)
	}
	return list
}

// farTime returns a timestamp far from now. Brokers forget an idempotent producer whose last record is
// older than producer.id.expiration.ms, which is a day, and then accept duplicates. So the records of an
// idempotent producer are at most 20 hours old.
func (p *program) farTime(idempotent bool) int64 {
	later := [...]int64{p.h.WallMs() + 400*24*3600_000, 253_402_300_799_999, math.MaxInt64} // 9999-12-31
	if idempotent {
		if p.rng.Chance(1, 2) {
			return p.h.WallMs() - p.rng.Between(0, 20*3600_000)
		}
		return later[p.rng.Pick(len(later))]
	}
	earlier := [...]int64{record.NoTimestamp, 1, math.MaxInt32, -2_000_000_000_000}
	all := slices.Concat(later[:], earlier[:])
	return all[p.rng.Pick(len(all))]
}

// valueBytes returns the size of the value with which the record makes a batch of the size x.edge. It
// returns size if there is none.
func (x *special) valueBytes(m *client.Message, size int) int {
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

// fill applies the special parts to a message, and gives it a payload.
func (x *special) fill(m *client.Message, id history.RecordID, topic client.TopicID, bytes int) {
	x.apply(m, id, topic, m.Partition)
	if !x.free {
		m.Value = history.AppendPayload(nil, id, history.TopicID(topic), m.Partition, x.valueBytes(m, bytes))
	}
}

// apply changes the message of a record. If the value is free, the message gets a header that identifies
// the record.
func (x *special) apply(m *client.Message, id history.RecordID, topic client.TopicID, partition int32) {
	m.Headers = append(m.Headers, x.headers...)
	if x.timeMs != 0 {
		m.TimestampMs = x.timeMs
	}
	if x.free {
		m.Value = x.value
		m.Headers = slices.Insert(m.Headers, 0, client.Header{
			Key: history.Identity, Value: history.HeaderPayload(nil, id, history.TopicID(topic), partition, x.value),
		})
	}
}
