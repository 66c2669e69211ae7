package group

import (
	"bytes"
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/coord"
	"trial/engine/timers"
)

// The version of a record's key determines the kind of record in __consumer_offsets
// (CoordinatorRecordType).
const (
	kindOffsetCommitV0 = 0 // OffsetCommitKey; Kafka before 0.9
	kindOffsetCommit   = 1 // OffsetCommitKey
	kindGroupMetadata  = 2 // GroupMetadataKey
)

// The versions of the values that this engine writes (GroupCoordinatorRecordHelpers).
const (
	offsetVersion         = 4
	offsetVersionExpiring = 1 // the only version with an expiration time
	classicVersion        = 3
)

// recordKind is the kind of a record; -1 if the key has no version.
func recordKind(key []byte) int16 {
	if len(key) < 2 {
		return -1
	}
	return int16(binary.BigEndian.Uint16(key))
}

func offsetKey(group string, p topicPartition) []byte {
	k := kmsg.OffsetCommitKey{Version: kindOffsetCommit, Group: group, Topic: p.topic, Partition: p.partition}
	return k.AppendTo(nil)
}

// offsetRecord is the record of a committed offset. If it has an expiration time, which only
// old clients request, the value has an older version.
func offsetRecord(group string, p topicPartition, o *offset) coord.Record {
	v := kmsg.NewOffsetCommitValue()
	v.Version = offsetVersion
	if o.expireMs >= 0 {
		v.Version = offsetVersionExpiring
	}
	v.Offset, v.LeaderEpoch, v.Metadata = o.position, o.leaderEpoch, o.metadata
	v.CommitTimestamp, v.ExpireTimestamp, v.TopicID = o.commitMs, o.expireMs, o.topicID
	return coord.Record{Key: offsetKey(group, p), Value: v.AppendTo(nil)}
}

func offsetTombstone(group string, p topicPartition) coord.Record {
	return coord.Record{Key: offsetKey(group, p)}
}

func classicKey(group string) []byte {
	k := kmsg.GroupMetadataKey{Version: kindGroupMetadata, Group: group}
	return k.AppendTo(nil)
}

func classicTombstone(group string) coord.Record { return coord.Record{Key: classicKey(group)} }

// emptyGroupRecord is the first record of a classic group, without members.
func emptyGroupRecord(group string, nowMs int64) coord.Record {
	v := kmsg.NewGroupMetadataValue()
	v.Version, v.CurrentStateTimestamp = classicVersion, nowMs
	return coord.Record{Key: classicKey(group), Value: v.AppendTo(nil)}
}

// classicRecord is the record of a classic group: its generation, members and assignment.
func classicRecord(g *classicGroup, assigned func(*classicMember) []byte) coord.Record {
	v := kmsg.NewGroupMetadataValue()
	v.Version, v.ProtocolType, v.Generation = classicVersion, g.protocolType, g.generation
	v.CurrentStateTimestamp = g.phaseStartMs
	if g.protocol != "" {
		v.Protocol = &g.protocol
	}
	if g.leader != "" {
		v.Leader = &g.leader
	}
	for _, m := range g.members {
		to := kmsg.NewGroupMetadataValueMember()
		to.MemberID, to.InstanceID, to.ClientID, to.ClientHost = m.id, m.instance, m.client.ID, m.client.Host
		to.RebalanceTimeoutMillis, to.SessionTimeoutMillis = int32(m.rebalanceTimeout.Ms()), int32(m.sessionTimeout.Ms())
		to.Subscription, to.Assignment = m.metadata(g.protocol), assigned(m)
		v.Members = append(v.Members, to)
	}
	return coord.Record{Key: classicKey(g.id), Value: v.AppendTo(nil)}
}

// applyClassicGroup applies the record of a classic group to the state. After loading, an
// existing group is already newer than its record.
func (c *Coordinator) applyClassicGroup(e *coord.Entry) {
	k := kmsg.NewGroupMetadataKey()
	if err := k.ReadFrom(e.Key); err != nil {
		c.logUnreadable(e, err)
		return
	}
	if e.Value == nil {
		c.savePreviousGroup(e, k.Group)
		c.removeGroup(k.Group)
		return
	}
	if _, there := c.groups[k.Group].(*classicGroup); there && c.loaded {
		return
	}
	v := kmsg.NewGroupMetadataValue()
	if err := v.ReadFrom(bytes.Clone(e.Value)); err != nil {
		c.logUnreadable(e, err)
		return
	}
	c.savePreviousGroup(e, k.Group)
	g := c.newClassicGroup(k.Group)
	g.protocolType, g.generation, g.phaseStartMs = v.ProtocolType, v.Generation, v.CurrentStateTimestamp
	if v.Protocol != nil {
		g.protocol = *v.Protocol
	}
	for _, from := range v.Members {
		g.add(c.loadMember(g, from))
	}
	if v.Leader != nil {
		g.leader = *v.Leader
	}
	if len(g.members) > 0 {
		g.phase = stable
	}
	g.updateSubscribedTopics()
	c.groups[k.Group] = g
}

func (c *Coordinator) loadMember(g *classicGroup, from kmsg.GroupMetadataValueMember) *classicMember {
	m := &classicMember{
		id: from.MemberID, instance: from.InstanceID, client: Client{from.ClientID, from.ClientHost},
		sessionTimeout: clock.Ms(int64(from.SessionTimeoutMillis)), rebalanceTimeout: clock.Ms(int64(from.RebalanceTimeoutMillis)),
		protocols: []protocol{{g.protocol, from.Subscription}}, assignment: from.Assignment,
	}
	if from.RebalanceTimeoutMillis < 0 {
		m.rebalanceTimeout = m.sessionTimeout
	}
	m.timer.Class, m.timer.Fire = timers.GroupSession, func() { c.onSessionTimeout(g, m) }
	return m
}
