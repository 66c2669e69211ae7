package group

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/coord"
	"trial/internal/data/xslices"
)

// streamsStateOffset is added to the state of a member in its record: streams groups count their states from 1.
const streamsStateOffset = 1

// nextEpochRecord raises the group epoch.
func (g *streamsGroup) nextEpochRecord(hash int64, validatedEpoch int32, configs []pair) coord.Record {
	var validated []byte
	if validatedEpoch != -1 {
		validated = kbin.AppendInt32(nil, validatedEpoch)
	}
	b := kbin.AppendInt64(kbin.AppendInt32(nil, g.epoch+1), hash)
	return withValue(tombstoneOf(streamsKind.epochRecord, g.id), b, validated, appendPairs(nil, configs), g.pluginFields[0], g.pluginFields[1])
}

func (g *streamsGroup) memberRecord(m *streamsMember) coord.Record {
	b := kbin.AppendCompactNullableString(nil, m.instance)
	b = kbin.AppendCompactNullableString(b, m.rack)
	b = kbin.AppendCompactString(b, m.client.ID)
	b = kbin.AppendCompactString(b, m.client.Host)
	b = kbin.AppendInt32(b, m.rebalanceTimeoutMs)
	b = kbin.AppendInt32(b, m.topologyEpoch)
	b = kbin.AppendCompactString(b, m.process)
	if m.endpoint == nil {
		b = kbin.AppendInt8(b, -1)
	} else {
		b = appendTags(kbin.AppendUint16(kbin.AppendCompactString(append(b, 1), m.endpoint.host), m.endpoint.port))
	}
	return withValue(tombstoneOf(streamsKind.memberRecord, g.id, m.id), appendPairs(b, m.tags))
}

func (g *streamsGroup) targetRecord(member string, tasks taskSet) coord.Record {
	return withValue(tombstoneOf(streamsKind.targetRecord, g.id, member), appendTasks(nil, tasks, false))
}

func (g *streamsGroup) currentRecord(m *streamsMember) coord.Record {
	b := kbin.AppendInt32(kbin.AppendInt32(nil, m.epoch), m.previousEpoch)
	b = appendTasks(kbin.AppendInt8(b, m.state+streamsStateOffset), m.assigned, true)
	return withValue(tombstoneOf(streamsKind.currentRecord, g.id, m.id), appendTasks(b, m.revoking, true))
}

// topologyRecord has equal bytes for equal topologies.
func (g *streamsGroup) topologyRecord(t *topology) coord.Record {
	info := func(b []byte, t kmsg.TopicInfo) []byte {
		b = kbin.AppendInt16(kbin.AppendInt32(kbin.AppendCompactString(b, t.Topic), t.NumPartitions), t.ReplicationFactor)
		return appendPairs(b, xslices.Map(t.Configs, func(c kmsg.TopicInfoConfig) pair { return pair{c.Key, c.Value} }))
	}
	b := appendStructs(kbin.AppendInt32(nil, t.Epoch), sortedByID(t.Subtopologies), func(b []byte, s subtopology) []byte {
		b = appendNames(kbin.AppendCompactString(b, s.SubtopologyID), s.SourceTopics)
		b = appendStructs(appendNames(b, s.SourceTopicRegex), s.StateChangelogTopics, info)
		b = appendStructs(appendNames(b, s.RepartitionSinkTopics), s.RepartitionSourceTopics, info)
		return appendStructs(b, s.CopartitionGroups, func(b []byte, c copartitionGroup) []byte {
			for _, positions := range [][]int16{c.SourceTopics, c.SourceTopicRegex, c.RepartitionSourceTopics} {
				b = appendList(b, positions, kbin.AppendInt16)
			}
			return b
		})
	})
	return withValue(tombstoneOf(streamsKind.otherRecord, g.id), b)
}

func readTopology(b *kbin.Reader) *topology {
	config := func() kmsg.TopicInfoConfig {
		return kmsg.TopicInfoConfig{Key: b.CompactString(), Value: b.CompactString()}
	}
	info := func() kmsg.TopicInfo {
		return kmsg.TopicInfo{Topic: b.CompactString(), NumPartitions: b.Int32(), ReplicationFactor: b.Int16(), Configs: readStructs(b, config)}
	}
	copartitioned := func() copartitionGroup {
		return copartitionGroup{SourceTopics: readList(b, b.Int16), SourceTopicRegex: readList(b, b.Int16), RepartitionSourceTopics: readList(b, b.Int16)}
	}
	return &topology{Epoch: b.Int32(), Subtopologies: sortedByID(readStructs(b, func() subtopology {
		return subtopology{
			SubtopologyID: b.CompactString(), SourceTopics: readNames(b), SourceTopicRegex: readNames(b), StateChangelogTopics: readStructs(b, info),
			RepartitionSinkTopics: readNames(b), RepartitionSourceTopics: readStructs(b, info), CopartitionGroups: readStructs(b, copartitioned),
		}
	}))}
}

func sortedByID(list []subtopology) []subtopology {
	return slices.SortedStableFunc(slices.Values(list), func(a, b subtopology) int { return cmp.Compare(a.SubtopologyID, b.SubtopologyID) })
}

func appendPairs(b []byte, list []pair) []byte {
	return appendStructs(b, list, func(b []byte, p pair) []byte {
		return kbin.AppendCompactString(kbin.AppendCompactString(b, p.key), p.value)
	})
}

func readPairs(b *kbin.Reader) []pair {
	return sortedPairs(readStructs(b, func() pair { return pair{b.CompactString(), b.CompactString()} }))
}

// appendTasks encodes a list for each role.
func appendTasks(b []byte, tasks taskSet, withEpochs bool) []byte {
	for role := range numRoles {
		b = appendList(b, tasks.ids(role), func(b []byte, ids kmsg.TaskIDs) []byte {
			return appendIndexes(kbin.AppendCompactString(b, ids.SubtopologyID), ids.Partitions, withEpochs && role == activeRole, func(i int32) int32 {
				return tasks[newTask(ids.SubtopologyID, i, role)]
			})
		})
	}
	return b
}

// readTasks decodes a list for each role. Active tasks without a stored epoch get the given one.
func readTasks(b *kbin.Reader, epoch int32) taskSet {
	tasks := taskSet{}
	for role, epoch := range [numRoles]int32{activeRole: epoch} {
		for n := b.CompactArrayLen(); n > 0 && b.Ok(); n-- {
			id := b.CompactString()
			eachIndex(b, epoch, func(i, epoch int32) { tasks[newTask(id, i, role)] = epoch })
		}
	}
	return tasks
}

func (g *streamsGroup) applyValue(record int16, id string, b *kbin.Reader) (change func()) {
	switch record {
	case streamsKind.epochRecord:
		epoch, hash, tags := b.Int32(), b.Int64(), readTags(b)
		return func() {
			g.epoch, g.topicsHash, g.validatedEpoch, g.configs = epoch, hash, -1, readPairs(&kbin.Reader{Src: tags[1]})
			g.pluginFields = [2][]byte{bytes.Clone(tags[2]), bytes.Clone(tags[3])}
			if len(tags[0]) == 4 {
				g.validatedEpoch = int32(binary.BigEndian.Uint32(tags[0]))
			}
		}
	case streamsKind.memberRecord:
		m := g.memberCopy(id)
		m.instance, m.rack, m.client = b.CompactNullableString(), b.CompactNullableString(), Client{b.CompactString(), b.CompactString()}
		m.rebalanceTimeoutMs, m.topologyEpoch, m.process, m.endpoint = b.Int32(), b.Int32(), b.CompactString(), nil
		if b.Int8() >= 0 {
			m.endpoint = &endpoint{b.CompactString(), b.Uint16()}
			readTags(b)
		}
		m.tags = readPairs(b)
		return func() { g.put(m) }
	case streamsKind.targetRecord:
		tasks := readTasks(b, 0)
		return func() { g.target[id] = tasks }
	case streamsKind.currentRecord:
		m := g.memberCopy(id)
		m.epoch, m.previousEpoch, m.state = b.Int32(), b.Int32(), b.Int8()-streamsStateOffset
		m.assigned, m.revoking = readTasks(b, max(m.epoch, 0)), readTasks(b, max(m.epoch, 0))
		return func() { g.put(m) }
	}
	t := readTopology(b)
	return func() { g.topology = t }
}

func (g *streamsGroup) applyTombstone(record int16, id string) {
	switch {
	case record == streamsKind.otherRecord:
		g.topology = nil
	case record == streamsKind.memberRecord:
		delete(g.memory.progress, id)
	case record == streamsKind.currentRecord && g.members[id] != nil:
		m := g.memberCopy(id)
		m.epoch, m.previousEpoch, m.assigned, m.revoking = epochLeave, epochLeave, nil, nil
		g.put(m)
	}
	if g.roster.applyTombstone(record, id); g.empty() {
		g.memory.shutdownBy = ""
	}
}

// memberCopy returns a copy of a member, or a new one.
func (g *streamsGroup) memberCopy(id string) *streamsMember {
	if m := g.members[id]; m != nil {
		return new(*m)
	}
	return &streamsMember{memberState: newMemberState(id), topologyEpoch: -1}
}
