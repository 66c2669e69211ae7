package group

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kbin"

	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
)

// The kinds of records of consumer groups (KIP-848, CoordinatorRecordType). Their values have
// version 0. kmsg does not have these records.
const (
	kindConsumerGroupMetadata          = 3  // ConsumerGroupMetadata
	kindConsumerGroupPartitionMetadata = 4  // ConsumerGroupPartitionMetadata; Kafka 4.0
	kindConsumerGroupMemberMetadata    = 5  // ConsumerGroupMemberMetadata
	kindConsumerGroupTargetMetadata    = 6  // ConsumerGroupTargetAssignmentMetadata
	kindConsumerGroupTargetMember      = 7  // ConsumerGroupTargetAssignmentMember
	kindConsumerGroupCurrentAssignment = 8  // ConsumerGroupCurrentMemberAssignment
	kindConsumerGroupRegex             = 16 // ConsumerGroupRegularExpression
)

var consumerKind = &groupKind{
	name: "consumer", commits: true, epochRecord: kindConsumerGroupMetadata, targetEpochRecord: kindConsumerGroupTargetMetadata,
	memberRecord: kindConsumerGroupMemberMetadata, targetRecord: kindConsumerGroupTargetMember, currentRecord: kindConsumerGroupCurrentAssignment,
	otherRecord: kindConsumerGroupPartitionMetadata, namedRecords: []int16{kindConsumerGroupRegex},
}

func groupEpochRecord(group string, epoch int32, hash int64) coord.Record {
	return withValue(tombstoneOf(kindConsumerGroupMetadata, group), kbin.AppendInt32(nil, epoch), taggedInt64(hash)...)
}

func memberRecord(group string, m *consumerMember) coord.Record {
	b := kbin.AppendCompactNullableString(nil, m.instance)
	b = kbin.AppendCompactNullableString(b, m.rack)
	b = kbin.AppendCompactString(b, m.client.ID)
	b = kbin.AppendCompactString(b, m.client.Host)
	b = appendNames(b, m.topicNames)
	b = kbin.AppendCompactString(b, m.regex)
	b = kbin.AppendInt32(b, m.rebalanceTimeoutMs)
	b = kbin.AppendCompactNullableString(b, m.assignor)
	// For a member of the new protocol the tagged field must be present, with the value null.
	tag := []byte{0}
	if m.classic != nil {
		tag = kbin.AppendInt32([]byte{1}, m.classic.sessionTimeoutMs)
		tag = kbin.AppendCompactArrayLen(tag, len(m.classic.protocols))
		for _, p := range m.classic.protocols {
			tag = kbin.AppendCompactString(tag, p.name)
			tag = append(kbin.AppendCompactBytes(tag, p.metadata), 0)
		}
		tag = append(tag, 0)
	}
	return withValue(tombstoneOf(kindConsumerGroupMemberMetadata, group, m.id), b, tag)
}

func targetAssignmentRecord(group, member string, parts []assign.Partition) coord.Record {
	b := appendPartitions(nil, parts, nil)
	return withValue(tombstoneOf(kindConsumerGroupTargetMember, group, member), b)
}

func currentAssignmentRecord(group string, m *consumerMember) coord.Record {
	b := kbin.AppendInt32(nil, m.epoch)
	b = kbin.AppendInt32(b, m.previousEpoch)
	b = kbin.AppendInt8(b, m.state)
	for _, partitions := range []map[assign.Partition]int32{m.assigned, m.revoking} {
		b = appendPartitions(b, sortedPartitions(partitions), partitions)
	}
	return withValue(tombstoneOf(kindConsumerGroupCurrentAssignment, group, m.id), b)
}

func regexRecord(group, regex string, r resolvedRegex) coord.Record {
	b := appendNames(nil, r.topics)
	b = kbin.AppendInt64(b, r.version)
	return withValue(tombstoneOf(kindConsumerGroupRegex, group, regex), kbin.AppendInt64(b, r.atMs))
}

func (g *consumerGroup) applyValue(record int16, name string, b *kbin.Reader) (change func()) {
	switch record {
	case kindConsumerGroupMetadata:
		epoch, hash := b.Int32(), readTaggedInt64(b)
		return func() { g.epoch, g.topicsHash = epoch, hash }
	case kindConsumerGroupMemberMetadata:
		m := g.memberCopy(name)
		m.instance, m.rack, m.client = b.CompactNullableString(), b.CompactNullableString(), Client{b.CompactString(), b.CompactString()}
		m.topicNames = readNames(b)
		if re := b.CompactNullableString(); re != nil {
			m.regex = *re
		} else {
			m.regex = ""
		}
		m.rebalanceTimeoutMs, m.assignor, m.classic = b.Int32(), b.CompactNullableString(), nil
		if tag := readTags(b)[0]; len(tag) > 1 {
			m.classic = readClassicMetadata(tag[1:])
		}
		return func() { g.put(&m) }
	case kindConsumerGroupTargetMember:
		parts := readPartitionList(b)
		return func() { g.target[name] = parts }
	case kindConsumerGroupCurrentAssignment:
		m := g.memberCopy(name)
		m.epoch, m.previousEpoch, m.state = b.Int32(), b.Int32(), b.Int8()
		m.assigned, m.revoking = readPartitions(b, max(m.epoch, 0)), readPartitions(b, max(m.epoch, 0))
		return func() { g.put(&m) }
	case kindConsumerGroupRegex:
		r := resolvedRegex{readNames(b), b.Int64(), b.Int64()}
		return func() { g.regexes[name] = r }
	}
	return func() {} // only Kafka 4.0 uses the partition metadata
}

func (g *consumerGroup) applyTombstone(record int16, name string) {
	switch record {
	case kindConsumerGroupMemberMetadata:
		g.releasePartitions(g.members[name])
	case kindConsumerGroupCurrentAssignment:
		if g.members[name] != nil {
			m := g.memberCopy(name)
			m.epoch, m.previousEpoch, m.assigned, m.revoking = epochLeave, epochLeave, nil, nil
			g.put(&m)
		}
	case kindConsumerGroupRegex:
		delete(g.regexes, name)
	}
	g.roster.applyTombstone(record, name)
}

// memberCopy returns a copy of a member, or a new one.
func (g *consumerGroup) memberCopy(id string) consumerMember {
	if m := g.members[id]; m != nil {
		return *m
	}
	return consumerMember{memberState: newMemberState(id)}
}

func readClassicMetadata(field []byte) *classicMetadata {
	b := kbin.Reader{Src: field}
	m := &classicMetadata{sessionTimeoutMs: b.Int32()}
	for range b.CompactArrayLen() {
		if !b.Ok() {
			break
		}
		p := protocol{b.CompactString(), bytes.Clone(b.CompactBytes())}
		readTags(&b)
		m.protocols = append(m.protocols, p)
	}
	if !b.Ok() || len(m.protocols) == 0 {
		return nil
	}
	return m
}
