package group

import (
	"github.com/twmb/franz-go/pkg/kbin"

	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
)

// nextEpochRecord raises the group epoch.
func (g *shareGroup) nextEpochRecord(hash int64) coord.Record {
	return withValue(tombstoneOf(shareKind.epochRecord, g.id), kbin.AppendInt64(kbin.AppendInt32(nil, g.epoch+1), hash))
}

func (g *shareGroup) memberRecord(m *shareMember) coord.Record {
	b := kbin.AppendCompactNullableString(nil, m.rack)
	b = kbin.AppendCompactString(b, m.client.ID)
	b = kbin.AppendCompactString(b, m.client.Host)
	return withValue(tombstoneOf(shareKind.memberRecord, g.id, m.id), appendNames(b, m.topicNames))
}

func (g *shareGroup) targetRecord(member string, parts []assign.Partition) coord.Record {
	return withValue(tombstoneOf(shareKind.targetRecord, g.id, member), appendPartitions(nil, parts, nil))
}

func (g *shareGroup) currentRecord(m *shareMember) coord.Record {
	b := kbin.AppendInt32(kbin.AppendInt32(nil, m.epoch), m.previousEpoch)
	return withValue(tombstoneOf(shareKind.currentRecord, g.id, m.id), appendPartitions(append(b, memberStable), m.assigned, nil))
}

func (g *shareGroup) partitionsRecord(s sharePartitions) coord.Record {
	name := func(b []byte, t ShareTopic) []byte { return kbin.AppendCompactString(kbin.AppendUuid(b, t.ID), t.Name) }
	whole := func(b []byte, t ShareTopic) []byte { return appendList(name(b, t), t.Partitions, kbin.AppendInt32) }
	b := appendStructs(nil, s.initializing, whole)
	b = appendStructs(b, s.initialized, whole)
	return withValue(tombstoneOf(shareKind.otherRecord, g.id), appendStructs(b, s.deleting, name))
}

func (g *shareGroup) applyValue(record int16, id string, b *kbin.Reader) (change func()) {
	switch record {
	case shareKind.epochRecord:
		epoch, hash := b.Int32(), b.Int64()
		return func() { g.epoch, g.topicsHash = epoch, hash }
	case shareKind.memberRecord:
		m := g.memberCopy(id)
		m.rack, m.client, m.topicNames = b.CompactNullableString(), Client{b.CompactString(), b.CompactString()}, sortedSet(readNames(b))
		return func() { g.put(m) }
	case shareKind.targetRecord:
		parts := readPartitionList(b)
		return func() { g.target[id] = parts }
	case shareKind.currentRecord:
		m := g.memberCopy(id)
		m.epoch, m.previousEpoch, _, m.assigned = b.Int32(), b.Int32(), b.Int8(), readPartitionList(b)
		return func() { g.put(m) }
	}
	name := func() ShareTopic { return ShareTopic{ID: b.Uuid(), Name: b.CompactString()} }
	whole := func() ShareTopic {
		t := name()
		t.Partitions = sortedSet(readList(b, b.Int32))
		return t
	}
	s := sharePartitions{readStructs(b, whole), readStructs(b, whole), readStructs(b, name)}
	return func() { g.partitions, g.hasPartitions = s, true }
}

func (g *shareGroup) applyTombstone(record int16, id string) {
	switch {
	case record == shareKind.otherRecord:
		g.partitions, g.hasPartitions = sharePartitions{}, false
	case record == shareKind.currentRecord && g.members[id] != nil:
		m := g.memberCopy(id)
		m.epoch, m.previousEpoch, m.assigned = epochLeave, epochLeave, nil
		g.put(m)
	}
	g.roster.applyTombstone(record, id)
}

// memberCopy returns a copy of a member, or a new one.
func (g *shareGroup) memberCopy(id string) *shareMember {
	if m := g.members[id]; m != nil {
		return new(*m)
	}
	return &shareMember{memberState: newMemberState(id)}
}
