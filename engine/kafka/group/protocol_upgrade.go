package group

import (
	"bytes"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
)

// classicMetadata is the additional state of a consumer group member (KIP-848) that uses the
// classic protocol (ClassicMemberMetadata).
type classicMetadata struct {
	sessionTimeoutMs int32
	protocols        []protocol
}

func (m *classicMetadata) equal(o *classicMetadata) bool {
	if m == nil || o == nil {
		return m == o
	}
	return m.sessionTimeoutMs == o.sessionTimeoutMs && slices.EqualFunc(m.protocols, o.protocols, func(a, b protocol) bool {
		return a.name == b.name && bytes.Equal(a.metadata, b.metadata)
	})
}

// readSubscription parses the metadata of a consumer, in any version. Older versions have no
// rack and no owned partitions.
func readSubscription(metadata []byte) (s kmsg.ConsumerMemberMetadata, ok bool) {
	s = kmsg.NewConsumerMemberMetadata()
	if s.ReadFrom(metadata) == nil {
		return s, true
	}
	// The version is newer than all known ones. Each version starts with the fields of the
	// first one.
	s = kmsg.NewConsumerMemberMetadata()
	return s, len(metadata) >= 2 && s.ReadFrom(append([]byte{0, 0}, metadata[2:]...)) == nil
}

// Reasons why members of the classic protocol cannot be members of a consumer group (KIP-848),
// in Kafka's words.
const (
	malformedProtocol = "the embedded consumer protocol is malformed"
	customAssignor    = "an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before re-attempting the upgrade"
)

// upgrade converts a classic group of consumers into a consumer group (KIP-848). All members
// keep their partitions, and use the classic protocol until they are restarted
// (GroupMetadataManager.convertToConsumerGroup).
func (c *Coordinator) upgrade(cg *classicGroup) (*draft, *requestError) {
	cannot := func(why string) (*draft, *requestError) {
		return nil, newRequestError(kerr.GroupIDNotFound, "Cannot upgrade classic group %s to consumer group because %s.", cg.id, why)
	}
	switch s := c.env.Settings(); {
	case !s.ConsumerUpgrade:
		return cannot("online upgrade is disabled")
	case cg.protocolType != consumerType:
		return cannot("the group does not use the consumer embedded protocol")
	case len(cg.members) > c.env.Limits(consumerKind.name, cg.id).MaxSize:
		return cannot("the group size exceeds the consumer group maximum size")
	}
	d := c.newDraft(newConsumerGroup(cg.id))
	d.records, d.upgrades = cg.tombstones(), true
	for _, m := range cg.members {
		subscription, ok := readSubscription(m.protocols[0].metadata)
		assigned, why := c.currentPartitions(m, cg.generation)
		if !ok {
			why = malformedProtocol
		}
		if why != "" {
			return cannot(why)
		}
		r := &consumerMember{
			memberState: memberState{
				id: m.id, epoch: cg.generation, previousEpoch: cg.generation, instance: m.instance, rack: subscription.Rack, client: m.client,
				rebalanceTimeoutMs: int32(m.rebalanceTimeout.Ms()), classic: &classicMetadata{int32(m.sessionTimeout.Ms()), m.protocols},
			},
			topicNames: sortedSet(subscription.Topics), assigned: assigned,
		}
		d.add(memberRecord(cg.id, r), r.id)
		d.add(targetAssignmentRecord(cg.id, r.id, sortedPartitions(assigned)), r.id)
		d.add(currentAssignmentRecord(cg.id, r), r.id)
	}
	d.memberOrder = d.g.memberOrder.Clone()
	d.add(groupEpochRecord(cg.id, cg.generation, c.hashTopics(d.g)), "")
	d.completeAssignment(0)
	return d, nil
}

// currentPartitions returns the partitions that the group leader assigned to a member, without
// those that no longer exist. If a custom assignor has added user data, the upgrade is rejected,
// because the data would be lost.
func (c *Coordinator) currentPartitions(m *classicMember, generation int32) (assigned map[assign.Partition]int32, refused string) {
	assigned = map[assign.Partition]int32{}
	if len(m.assignment) == 0 {
		return assigned, ""
	}
	a := kmsg.NewConsumerMemberAssignment()
	if a.ReadFrom(m.assignment) != nil {
		return nil, malformedProtocol
	}
	if len(a.UserData) > 0 {
		return nil, customAssignor
	}
	for _, t := range a.Topics {
		if topic, ok := c.env.Topic(t.Topic); ok {
			for _, p := range t.Partitions {
				assigned[assign.Partition{Topic: topic.ID, Index: p}] = generation
			}
		}
	}
	return assigned, ""
}

// mayDowngrade reports whether a consumer group (KIP-848) would have only members of the
// classic protocol after some members have left and others, of the classic protocol, have
// joined (validateOnlineDowngradeWithFencedMembers, validateOnlineDowngradeWithReplacedMember).
func (c *Coordinator) mayDowngrade(g *consumerGroup, without []string, joining int) bool {
	s, left := c.env.Settings(), joining
	for _, id := range g.memberIDs() {
		if slices.Contains(without, id) {
			continue
		}
		if left++; g.members[id].classic == nil {
			return false
		}
	}
	return s.ConsumerDowngrade && left > 0 && left <= s.MaxSize
}

// downgrade converts the group of a draft into a classic group, without some of the members
// (GroupMetadataManager.convertToClassicGroup). If why is not empty, the group starts a
// rebalance. done is called when the records are committed.
func (c *Coordinator) downgrade(d *draft, without []string, why string, done func(code int16)) (refused int16) {
	g := d.g
	cg := c.newClassicGroup(g.id)
	cg.phase, cg.protocolType, cg.generation = stable, consumerType, d.before.epoch
	for _, id := range d.joinOrder() {
		if m := g.members[id]; !slices.Contains(without, id) {
			cg.add(&classicMember{
				id: id, instance: m.instance, client: m.client, sessionTimeout: clock.Ms(int64(m.classic.sessionTimeoutMs)), rebalanceTimeout: clock.Ms(int64(m.rebalanceTimeoutMs)),
				protocols: m.classic.protocols, assignment: c.encodeAssignment(m, g.target[id]),
			})
		}
	}
	cg.protocol = cg.selectProtocol()
	b := coord.Batch{Records: append(d.before.tombstones(), classicRecord(cg, (*classicMember).storedAssignment)), ProducerID: -1}
	removed := c.removedMemberFacts(d, without)
	if refused = c.write(b, done); refused != 0 {
		return refused
	}
	converted := c.groups[g.id].(*classicGroup)
	for _, m := range converted.members { // the record contains only the chosen protocol
		m.protocols = cg.byID[m.id].protocols
		c.restartSession(converted, m)
	}
	for _, f := range removed {
		c.env.Emit(f)
	}
	c.emitFormed(converted, false)
	if why != "" {
		c.prepareRebalance(converted, why)
	}
	return 0
}

// joinOrder returns the members in the order in which Kafka adds them to the classic group, whose
// first member becomes the group leader: the member that sent the request is the last one
// (ClassicGroup.fromConsumerGroup).
func (d *draft) joinOrder() (ids []string) {
	for id := range d.memberOrder.All() {
		if d.g.members[id] != nil && id != d.sender {
			ids = append(ids, id)
		}
	}
	if d.g.members[d.sender] != nil {
		ids = append(ids, d.sender)
	}
	return ids
}

// encodeAssignment encodes an assignment for members of the classic protocol.
func (c *Coordinator) encodeAssignment(m *consumerMember, parts []assign.Partition) []byte {
	a := kmsg.NewConsumerMemberAssignment()
	if subscription, ok := readSubscription(m.classic.protocols[0].metadata); ok {
		a.Version = min(subscription.Version, 3)
	}
	for _, t := range c.describeAssignment(parts).TopicPartitions {
		to := kmsg.NewConsumerMemberAssignmentTopic()
		to.Topic, to.Partitions = t.Topic, t.Partitions
		a.Topics = append(a.Topics, to)
	}
	return a.AppendTo(nil)
}
