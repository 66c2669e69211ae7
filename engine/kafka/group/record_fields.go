package group

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
)

// The parts of records that several kinds of managed groups have.

var errMalformed = errors.New("malformed record of a group")

// tombstoneOf is the tombstone for a key: the id of a group and, for some kinds, the
// id of a member or a regular expression.
func tombstoneOf(kind int16, names ...string) coord.Record {
	key := kbin.AppendInt16(nil, kind)
	for _, s := range names {
		key = kbin.AppendString(key, s)
	}
	return coord.Record{Key: key}
}

// taggedInt64 is a tagged field with a number. It is omitted for 0.
func taggedInt64(n int64) [][]byte {
	if n == 0 {
		return nil
	}
	return [][]byte{kbin.AppendInt64(nil, n)}
}

func targetEpochRecord(k *groupKind, group string, epoch int32, nowMs int64) coord.Record {
	return withValue(tombstoneOf(k.targetEpochRecord, group), kbin.AppendInt32(nil, epoch), taggedInt64(nowMs)...)
}

// readTaggedInt64 is the number in the field with tag 0, or 0 if the field is missing.
func readTaggedInt64(b *kbin.Reader) int64 {
	if field := readTags(b)[0]; len(field) == 8 {
		return int64(binary.BigEndian.Uint64(field))
	}
	return 0
}

// sortedPartitions returns the partitions of a set, sorted.
func sortedPartitions(set map[assign.Partition]int32) []assign.Partition {
	return slices.SortedFunc(maps.Keys(set), assign.Compare)
}

func readPartitions(b *kbin.Reader, epoch int32) map[assign.Partition]int32 {
	parts := map[assign.Partition]int32{}
	eachPartition(b, epoch, func(p assign.Partition, epoch int32) { parts[p] = epoch })
	return parts
}

// eachPartition decodes partitions with their epochs. Brokers before 4.3 wrote no epochs.
func eachPartition(b *kbin.Reader, epoch int32, found func(assign.Partition, int32)) {
	for range b.CompactArrayLen() {
		if !b.Ok() {
			break
		}
		id := b.Uuid()
		eachIndex(b, epoch, func(index, epoch int32) { found(assign.Partition{Topic: id, Index: index}, epoch) })
	}
}

// withValue adds a value to a tombstone: version, body and tagged fields.
func withValue(r coord.Record, body []byte, tags ...[]byte) coord.Record {
	r.Value = appendTags(append(kbin.AppendInt16(nil, 0), body...), tags...)
	return r
}

// appendTags encodes the tagged fields at the end of a struct. The tag of a field is its position. Those that are nil
// are omitted.
func appendTags(b []byte, tags ...[]byte) []byte {
	count := len(b)
	b = append(b, 0)
	for i, t := range tags {
		if t != nil {
			b[count]++
			b = append(kbin.AppendUvarint(append(b, byte(i)), uint32(len(t))), t...)
		}
	}
	return b
}

// readTags decodes the tagged fields at the end of a struct. No record has a tag above 3.
func readTags(b *kbin.Reader) (fields [4][]byte) {
	for n := b.Uvarint(); n > 0 && b.Ok(); n-- {
		if tag, value := b.Uvarint(), b.Span(int(b.Uvarint())); tag < uint32(len(fields)) {
			fields[tag] = value
		}
	}
	return fields
}

func appendList[E any](b []byte, list []E, element func([]byte, E) []byte) []byte {
	b = kbin.AppendCompactArrayLen(b, len(list))
	for _, e := range list {
		b = element(b, e)
	}
	return b
}

func readList[E any](b *kbin.Reader, element func() E) (list []E) {
	for n := b.CompactArrayLen(); n > 0 && b.Ok(); n-- {
		list = append(list, element())
	}
	return list
}

// appendStructs encodes a list of structs without tagged fields, readStructs decodes one.
func appendStructs[E any](b []byte, list []E, fields func([]byte, E) []byte) []byte {
	return appendList(b, list, func(b []byte, e E) []byte { return appendTags(fields(b, e)) })
}

func readStructs[E any](b *kbin.Reader, fields func() E) []E {
	return readList(b, func() E {
		e := fields()
		readTags(b)
		return e
	})
}

func appendNames(b []byte, names []string) []byte {
	return appendList(b, names, kbin.AppendCompactString)
}
func readNames(b *kbin.Reader) []string { return readList(b, b.CompactString) }

// topicIndexes are partitions of one topic.
type topicIndexes struct {
	id      assign.TopicID
	indexes []int32
}

// byTopic groups adjacent partitions of the same topic.
func byTopic(parts []assign.Partition) (topics []topicIndexes) {
	for _, p := range parts {
		if n := len(topics); n == 0 || topics[n-1].id != p.Topic {
			topics = append(topics, topicIndexes{id: p.Topic})
		}
		t := &topics[len(topics)-1]
		t.indexes = append(t.indexes, p.Index)
	}
	return topics
}

// appendPartitions encodes partitions, grouped by topic, in the given order. If epochs is not
// nil, it adds the epoch of each partition.
func appendPartitions(b []byte, parts []assign.Partition, epochs map[assign.Partition]int32) []byte {
	return appendList(b, byTopic(parts), func(b []byte, t topicIndexes) []byte {
		return appendIndexes(kbin.AppendUuid(b, t.id), t.indexes, epochs != nil, func(i int32) int32 {
			return epochs[assign.Partition{Topic: t.id, Index: i}]
		})
	})
}

// appendIndexes encodes the end of a struct: indexes of partitions, and their epochs as an optional tagged field.
func appendIndexes(b []byte, indexes []int32, withEpochs bool, epoch func(index int32) int32) []byte {
	var epochs []byte
	if withEpochs {
		epochs = appendList(nil, indexes, func(b []byte, i int32) []byte { return kbin.AppendInt32(b, epoch(i)) })
	}
	return appendTags(appendList(b, indexes, kbin.AppendInt32), epochs)
}

// eachIndex decodes what appendIndexes encodes. Without the tagged field all indexes have the given epoch.
func eachIndex(b *kbin.Reader, epoch int32, found func(index, epoch int32)) {
	indexes := readList(b, b.Int32)
	field := &kbin.Reader{Src: readTags(b)[0]}
	epochs := readList(field, field.Int32)
	for i, index := range indexes {
		if len(epochs) == len(indexes) {
			epoch = epochs[i]
		}
		found(index, epoch)
	}
}

// readPartitionList decodes partitions in the order of the record.
func readPartitionList(b *kbin.Reader) (parts []assign.Partition) {
	eachPartition(b, 0, func(p assign.Partition, _ int32) { parts = append(parts, p) })
	return parts
}
