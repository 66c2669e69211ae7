package state

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"trial/engine/kafka/coord"
)

// The types of records: ShareSnapshot has the whole state of a key, ShareUpdate a change.
const (
	snapshotRecord int16 = iota
	updateRecord
)

// value is the value of a record. An update has no state epoch and no timestamps.
type value struct {
	State
	snapshotEpoch        int32
	createdMs, writtenMs int64
}

// deliveryCompleteTag is the tagged field of State.DeliveryComplete.
const deliveryCompleteTag = 0

// encode returns a record in Kafka's format. Without a value it is a tombstone.
func encode(kind int16, k Key, v *value) coord.Record {
	key := kbin.AppendString(kbin.AppendInt16(nil, kind), k.Group)
	key = kbin.AppendInt32(kbin.AppendUuid(key, k.Topic), k.Partition)
	if v == nil {
		return coord.Record{Key: key}
	}
	b := kbin.AppendInt32(kbin.AppendInt16(nil, 0), v.snapshotEpoch)
	if kind == snapshotRecord {
		b = kbin.AppendInt32(b, v.StateEpoch)
	}
	b = kbin.AppendInt64(kbin.AppendInt32(b, v.LeaderEpoch), v.StartOffset)
	if kind == snapshotRecord {
		b = kbin.AppendInt64(kbin.AppendInt64(b, v.createdMs), v.writtenMs)
	}
	b = kbin.AppendCompactArrayLen(b, len(v.Batches))
	for _, x := range v.Batches {
		b = kbin.AppendInt64(kbin.AppendInt64(b, x.First), x.Last)
		b = kbin.AppendInt16(kbin.AppendInt8(b, int8(x.Status)), x.Deliveries)
		b = append(b, 0) // no tags
	}
	if v.DeliveryComplete == Unset {
		return coord.Record{Key: key, Value: append(b, 0)}
	}
	return coord.Record{Key: key, Value: kbin.AppendInt32(append(b, 1, deliveryCompleteTag, 4), v.DeliveryComplete)}
}

// decode reads a record. The value of a tombstone is nil.
func decode(rec coord.Record) (kind int16, k Key, v *value, err error) {
	r := kbin.Reader{Src: rec.Key}
	if kind = r.Int16(); kind != snapshotRecord && kind != updateRecord {
		return kind, k, nil, fmt.Errorf("unknown type %d", kind)
	}
	if k = (Key{r.String(), r.Uuid(), r.Int32()}); !r.Ok() {
		return kind, k, nil, errors.New("the key is too short")
	}
	if rec.Value == nil {
		return kind, k, nil, nil
	}
	r = kbin.Reader{Src: rec.Value}
	if version := r.Int16(); version != 0 {
		return kind, k, nil, fmt.Errorf("unknown version %d", version)
	}
	v = &value{snapshotEpoch: r.Int32()}
	if kind == snapshotRecord {
		v.StateEpoch = r.Int32()
	}
	v.LeaderEpoch, v.StartOffset, v.DeliveryComplete = r.Int32(), r.Int64(), Unset
	if kind == snapshotRecord {
		v.createdMs, v.writtenMs = r.Int64(), r.Int64()
	}
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		v.Batches = append(v.Batches, Batch{r.Int64(), r.Int64(), Status(r.Int8()), r.Int16()})
		readTags(&r)
	}
	if count := readTags(&r); len(count.Src) == 4 {
		v.DeliveryComplete = count.Int32()
	}
	return kind, k, v, r.Complete()
}

// readTags reads tagged fields, and returns the only one that is known.
func readTags(r *kbin.Reader) (deliveryComplete kbin.Reader) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		if tag, field := r.Uvarint(), r.Span(int(r.Uvarint())); tag == deliveryCompleteTag {
			deliveryComplete.Src = field
		}
	}
	return deliveryComplete
}
