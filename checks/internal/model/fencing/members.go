package fencing

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/model/membership"
	"trial/checks/internal/model/traffic"
	"trial/internal/data/xslices"
)

const memberAnswers = accepted | unknownMember | fencedInstance | unreleasedInstance | illegalGeneration | staleMember | fencedMember | rebalancing | unknownGroup

// newcomerAnswers are for a JoinGroup or LeaveGroup of a client that may be a new member of a classic group. The model learns of
// such a member only when its first generation begins.
const newcomerAnswers = accepted | unknownMember | rebalancing

// leftStatic is the epoch of a static member that has left for a restart (KIP-848).
const leftStatic = -2

// member is the claim of a request to a group coordinator.
type member struct {
	key       kmsg.Key
	version   int16
	group, id string
	instance  *string
	epoch     int32 // or generation

	offsets   []offset                                  // of a commit
	owned     []kmsg.ConsumerGroupHeartbeatRequestTopic // nil: the heartbeat does not say
	committed bool                                      // only committed records decide
	outsider  bool                                      // an OffsetFetch that names no member
}

// offset has the name or the id of its topic.
type offset struct {
	topic  string
	id     [16]byte
	index  int32
	offset int64
}

func (c *member) say() *checks.Sentence {
	s := checks.Say("%v of group %q", checks.Member(c.id), c.group)
	if c.instance != nil {
		s = checks.Say("%v (instance id %q)", s, *c.instance)
	}
	if c.key == kmsg.JoinGroup || c.key == kmsg.LeaveGroup {
		return s
	}
	return checks.Say("%s in generation or epoch %d", s, c.epoch)
}

func memberOf(req kmsg.Request) claim {
	var c member
	switch r := req.(type) {
	case *kmsg.JoinGroupRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID}
	case *kmsg.SyncGroupRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
	case *kmsg.HeartbeatRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
	case *kmsg.LeaveGroupRequest:
		c = member{group: r.Group, id: r.MemberID}
		if len(r.Members) == 1 { // else one entry can remove the member of another
			c.id, c.instance = r.Members[0].MemberID, r.Members[0].InstanceID
		}
	case *kmsg.OffsetCommitRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				c.offsets = append(c.offsets, offset{t.Topic, t.TopicID, p.Partition, p.Offset})
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.Generation}
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				c.offsets = append(c.offsets, offset{t.Topic, t.TopicID, p.Partition, p.Offset})
			}
		}
	case *kmsg.OffsetFetchRequest:
		if len(r.Groups) != 1 {
			return nil
		}
		c = member{group: r.Groups[0].Group, id: traffic.Text(r.Groups[0].MemberID), epoch: r.Groups[0].MemberEpoch, committed: !r.RequireStable}
		c.outsider = r.Groups[0].MemberID == nil && c.epoch < 0
	case *kmsg.ConsumerGroupHeartbeatRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.MemberEpoch, owned: r.Topics}
	case *kmsg.ShareGroupHeartbeatRequest:
		c = member{group: r.GroupID, id: r.MemberID, epoch: r.MemberEpoch}
	case *kmsg.StreamsGroupHeartbeatRequest:
		c = member{group: r.Group, id: r.MemberID, instance: r.InstanceID, epoch: r.MemberEpoch}
	}
	c.key, c.version = kmsg.Key(req.Key()), req.GetVersion()
	if c.id == "" && !c.commits() && !c.outsider && c.key != kmsg.JoinGroup {
		return nil
	}
	return &c
}

func (c *member) commits() bool { return c.key == kmsg.OffsetCommit || c.key == kmsg.TxnOffsetCommit }

// heartbeats has the API of the members of each type of group.
var heartbeats = []kmsg.Key{
	bytes.ConsumerGroup: kmsg.ConsumerGroupHeartbeat, bytes.ShareGroup: kmsg.ShareGroupHeartbeat, bytes.StreamsGroup: kmsg.StreamsGroupHeartbeat,
}

func (c *member) decide(m *Model, node int32) decision {
	d := decision{allowed: anything}
	co := m.cfg.Members.Coordinators.Of(node, c.group)
	if co == nil || c.committed && !co.Committed() {
		return d
	}
	switch g, beats := co.State[c.group], slices.Contains(heartbeats, c.key); {
	case g == nil || beats && (g.Classic || c.key != heartbeats[g.Type]):
		d = c.withoutGroup(g)
	case c.instance != nil && (*c.instance == "" || g.Ambiguous || g.Type != bytes.ConsumerGroup):
	case g.Classic:
		d = c.inClassicGroup(g)
	case beats:
		d = c.heartbeat(g)
	case g.Type == bytes.ShareGroup:
	case c.commits() || c.key == kmsg.OffsetFetch:
		d = c.offsetsOf(g, func(o offset) [16]byte {
			if o.topic != "" {
				o.id, _ = m.txns.Brokers.Topic(node, o.topic)
			}
			return o.id
		})
	case g.Type == bytes.ConsumerGroup:
		d = c.classicInConsumerGroup(g)
	}
	d.log = co.Partition
	return d
}

// withoutGroup returns the valid responses to a request for a group that doesn't exist, in which case other is nil, or that has
// another type, such as a share group that gets a ConsumerGroupHeartbeat.
func (c *member) withoutGroup(other *membership.Group) decision {
	joins := slices.Contains(heartbeats, c.key) && c.epoch == 0
	switch {
	case c.key == kmsg.OffsetFetch, c.commits() && c.epoch < 0:
		return decision{allowed: accepted}
	case c.key == kmsg.JoinGroup || c.key == kmsg.LeaveGroup: // a group with only offsets has no record
		return decision{allowed: newcomerAnswers}
	case joins && other == nil && c.key == kmsg.ConsumerGroupHeartbeat:
		return decision{allowed: accepted}
	case joins:
		// It converts the group, unless Kafka cannot (R1). No member of a classic group keeps its instance id from a
		// successor (GroupMetadataManager.getOrMaybeSubscribeStaticConsumerGroupMember).
		return decision{allowed: accepted | unknownGroup}
	}
	return decision{allowed: unknownMember | illegalGeneration | unknownGroup, value: memberID}
}

// find returns the sender, or nil and the refusal (ClassicGroup.validateMember).
func (c *member) find(g *membership.Group) (*membership.Member, decision) {
	if c.instance != nil {
		switch owner := g.Static(*c.instance); {
		case owner == nil:
			return nil, decision{allowed: unknownMember, value: instanceID}
		case owner.ID != c.id:
			return nil, decision{allowed: fencedInstance, value: instanceID}
		}
	}
	return g.Member(c.id), decision{allowed: unknownMember, value: memberID}
}

// anonymous reports whether a commit in a transaction names no member, as before KIP-447.
func (c *member) anonymous() bool {
	return c.key == kmsg.TxnOffsetCommit && c.epoch < 0 && c.id == "" && c.instance == nil
}

func (c *member) inClassicGroup(g *membership.Group) decision {
	if c.key == kmsg.OffsetFetch || c.anonymous() || c.commits() && c.epoch < 0 && g.Phase == membership.Empty {
		return decision{allowed: accepted}
	}
	if c.key == kmsg.JoinGroup && c.id == "" { // see node.noteRivals for its instance id
		return decision{allowed: newcomerAnswers}
	}
	found, d := c.find(g)
	preparing, hasGeneration := g.Phase == membership.Preparing, c.key != kmsg.JoinGroup && c.key != kmsg.LeaveGroup
	if found == nil {
		mayBeNew := c.id != "" && g.Member(c.id) == nil && !slices.Contains(g.Removed, c.id)
		switch {
		case mayBeNew && !hasGeneration && c.instance == nil:
			d.allowed = newcomerAnswers
		case mayBeNew && (!hasGeneration || preparing && c.epoch == g.Generation):
			d.allowed |= newcomerAnswers | fencedInstance
		case mayBeNew && preparing:
			d.allowed |= fencedInstance | illegalGeneration
		case preparing && c.instance != nil: // a new member may have the instance id
			d.allowed |= fencedInstance
		}
		return d
	}
	switch {
	case hasGeneration && c.epoch != g.Generation:
		return wrongEpoch(illegalGeneration, generation, c.epoch, g.Generation)
	case preparing && (c.key == kmsg.Heartbeat || c.key == kmsg.SyncGroup), g.Phase == membership.Completing && c.key == kmsg.OffsetCommit:
		return decision{allowed: rebalancing}
	case c.key != kmsg.JoinGroup && c.key != kmsg.SyncGroup:
		return decision{allowed: accepted}
	case found.Contested: // its successor ends the wait
		return decision{allowed: accepted | rebalancing | fencedInstance}
	}
	return decision{allowed: accepted | rebalancing}
}

// classicInConsumerGroup follows GroupMetadataManager.classicGroupHeartbeatToConsumerGroup and its siblings.
func (c *member) classicInConsumerGroup(g *membership.Group) decision {
	switch found, refusal := c.find(g); {
	case c.key == kmsg.JoinGroup && c.id == "":
		return decision{allowed: accepted}
	case c.key == kmsg.JoinGroup && found == nil && c.instance == nil: // such a group has no list of pending members
		return decision{allowed: accepted | unknownMember}
	case found == nil:
		return refusal
	case c.key == kmsg.JoinGroup || c.key == kmsg.LeaveGroup:
		return decision{allowed: accepted}
	case !found.Classic:
		return refusal
	case c.epoch != found.Current.Epoch:
		return wrongEpoch(illegalGeneration, memberEpoch, c.epoch, found.Current.Epoch)
	}
	return decision{allowed: accepted | rebalancing}
}

// heartbeat follows GroupMetadataManager.throwIfConsumerGroupMemberEpochIsInvalid and its siblings.
func (c *member) heartbeat(g *membership.Group) decision {
	if c.epoch == 0 {
		if owner := g.Static(traffic.Text(c.instance)); owner != nil && !owner.Classic && owner.Current.Epoch != leftStatic {
			return decision{allowed: unreleasedInstance, value: instanceID}
		}
		return decision{allowed: accepted}
	}
	found, refusal := c.find(g)
	if found == nil {
		return refusal
	}
	now := &found.Current
	missedResponse := c.epoch < now.Epoch && c.epoch == now.PreviousEpoch
	switch {
	case c.epoch < 0, c.epoch == now.Epoch, missedResponse && (g.Type == bytes.ShareGroup || c.ownsOnly(now.Has)):
		return decision{allowed: accepted}
	case missedResponse && g.Type == bytes.StreamsGroup: // its tasks decide
		return decision{allowed: accepted | fencedMember}
	}
	return wrongEpoch(fencedMember, memberEpoch, c.epoch, now.Epoch)
}

func (c *member) ownsOnly(assigned []bytes.OwnedPartition) bool {
	for _, t := range c.owned {
		for _, index := range t.Partitions {
			if xslices.Find(assigned, func(p *bytes.OwnedPartition) bool { return p.Topic == t.TopicID && p.Partition == index }) == nil {
				return false
			}
		}
	}
	return c.owned != nil
}

// offsetsOf follows ConsumerGroup.validateOffsetCommit and validateOffsetFetch. An older epoch may commit the partitions
// that the member has had since then.
func (c *member) offsetsOf(g *membership.Group, topicID func(offset) [16]byte) decision {
	found := g.Member(c.id)
	switch {
	case c.commits() && c.epoch < 0 && len(g.Members) == 0, c.anonymous() && c.epoch == -1, c.outsider, found != nil && c.epoch == found.Current.Epoch:
		return decision{allowed: accepted}
	case found == nil:
		return decision{allowed: unknownMember, value: memberID}
	}
	now, streams := &found.Current, g.Type == bytes.StreamsGroup
	d := wrongEpoch(staleMember, memberEpoch, c.epoch, now.Epoch)
	if found.Classic || c.key == kmsg.TxnOffsetCommit && c.version < 6 {
		d.allowed = illegalGeneration
	}
	held := xslices.Count(c.offsets, func(o offset) bool {
		return slices.ContainsFunc(slices.Concat(now.Has, now.Revoking), func(p bytes.OwnedPartition) bool {
			return (streams || p.Topic == topicID(o)) && p.Partition == o.index && p.Since <= c.epoch // the topics of a task are not decoded
		})
	})
	switch {
	case d.future || held == 0:
	case held == len(c.offsets) && !streams:
		return decision{allowed: accepted}
	default: // the other partitions may have errors of their own
		d.allowed |= accepted
	}
	return d
}
