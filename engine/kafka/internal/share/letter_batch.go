package share

import (
	"strconv"

	"trial/engine/kafka/internal/share/state"
	"trial/internal/kafka/record"
)

// letterBatch builds a record batch of dead letters, in Kafka's format.
type letterBatch struct {
	key      state.Key
	topic    string
	nowMs    int64
	maxBytes int

	todo, done []change // sorted; build moves offsets from todo to done
	builder    record.Builder
	full       bool
}

// build returns the letters for offsets below end that fit in a batch, at least one. A letter has the key and the
// value of its record, if that is among the batches in originals.
func (b *letterBatch) build(originals []byte, end int64) []byte {
	b.builder.Reset(nil)
	for b.wantsBelow(end) {
		batch, rest, err := record.Next(originals)
		if err != nil {
			break
		}
		if originals = rest; !b.wantsBelow(batch.NextOffset()) || batch.Check() != nil {
			continue
		}
		_ = batch.Each(func(r record.Record) error { // after an error the other letters have only headers
			if b.addEmptyBelow(r.Offset); b.wantsBelow(r.Offset + 1) {
				b.add(r.Key, r.Value)
			}
			return nil
		})
	}
	b.addEmptyBelow(end)
	return b.builder.Batch()
}

func (b *letterBatch) wantsBelow(offset int64) bool {
	return !b.full && len(b.todo) > 0 && b.todo[0].First < offset
}

func (b *letterBatch) addEmptyBelow(offset int64) {
	for b.wantsBelow(offset) {
		b.add(nil, nil)
	}
}

// add adds the next letter if it fits. A record that fits in no batch is not copied.
func (b *letterBatch) add(key, value []byte) {
	c := b.todo[0]
	headers := b.headers(c)
	if b.builder.Len()+b.builder.AddSize(b.nowMs, key, value, headers...) > b.maxBytes {
		if b.full = len(b.done) > 0; b.full {
			return
		}
		key, value = nil, nil
	}
	b.builder.Add(b.nowMs, key, value, headers...)
	if b.todo[0].First++; c.First == c.Last {
		b.todo = b.todo[1:]
	}
	c.Last = c.First
	b.done = append(b.done, c)
}

func (b *letterBatch) headers(c change) []record.Header {
	cause := "Offset delivery count exceeded the threshold."
	if c.rejected {
		cause = "Offset rejected by client."
	}
	return []record.Header{
		{Key: "__dlq.errors.topic", Value: []byte(b.topic)},
		{Key: "__dlq.errors.partition", Value: strconv.AppendInt(nil, int64(b.key.Partition), 10)},
		{Key: "__dlq.errors.offset", Value: strconv.AppendInt(nil, c.First, 10)},
		{Key: "__dlq.errors.group", Value: []byte(b.key.Group)},
		{Key: "__dlq.errors.delivery.count", Value: strconv.AppendInt(nil, int64(c.Deliveries), 10)},
		{Key: "__dlq.errors.message", Value: []byte(cause)},
	}
}
