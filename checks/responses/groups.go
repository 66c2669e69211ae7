package responses

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
)

// groupTypes is a set of the protocols with which members have tried to join a group.
type groupTypes uint8

const (
	classic groupTypes = 1 << iota
	consumer
	otherType
)

// group is what the frames show of a group.
type group struct {
	types        groupTypes
	joins        int64
	firstJoin    clock.Instant
	instances    map[string]int // number of joins with the consumer protocol; 0 after only classic ones
	opaque       bool           // a classic member has sent a subscription or an assignment that a consumer group cannot hold
	protocolType string
	common       []string         // the protocols that all JoinGroup requests have had, with this type
	timeoutMs    int64            // the shortest session or rebalance timeout of any request
	assigned     map[string]int32 // the highest partition of each topic that a leader has assigned
	guards       []guard          // joins and departures, by node
	members      []*member
	application
}

// member is a member as its coordinator has last confirmed it.
type member struct {
	confirmation
	heartbeats   guard // of KIP-848, which change its epoch
	id, instance string
	generation   int32        // or member epoch
	joined       confirmation // by JoinGroup
	protocol     string
	synced       bool
	assignment   string
}

// mostMembers limits the members that are followed in a group. The oldest one is dropped.
const mostMembers = 64

func (c *Checker) group(id string) *group {
	g := c.groups[id]
	if g == nil {
		g = &group{instances: map[string]int{}, assigned: map[string]int32{}, timeoutMs: math.MaxInt32, guards: make([]guard, len(c.nodes))}
		c.groups[id] = g
	}
	return g
}

func (g *group) find(id string) *member {
	if i := slices.IndexFunc(g.members, func(m *member) bool { return m.id == id }); i >= 0 {
		return g.members[i]
	}
	return nil
}

func (g *group) add(id string) *member {
	m := g.find(id)
	if m == nil {
		m = &member{id: id}
		g.members = append(g.members[max(0, len(g.members)-mostMembers):], m)
	}
	return m
}

func (x *exchange) joins(g *group, typ groupTypes, instance *string) {
	if g.types, g.joins = g.types|typ, g.joins+1; g.joins == 1 {
		g.firstJoin = x.arrived
	}
	if instance != nil {
		n := g.instances[*instance]
		if typ == consumer {
			n++
		}
		g.instances[*instance] = n
	}
	x.changes = &g.guards[x.node]
}

func (x *exchange) groupRequest(req kmsg.Request) {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		g, names := x.group(req.Group), xslices.Map(req.Protocols, func(p kmsg.JoinGroupRequestProtocol) string { return p.Name })
		if g.types&classic == 0 {
			g.protocolType, g.common = req.ProtocolType, names
		}
		g.common = xslices.Filter(g.common, func(name string) bool { return req.ProtocolType == g.protocolType && slices.Contains(names, name) })
		if g.timeoutMs = min(g.timeoutMs, int64(req.SessionTimeoutMillis)); req.Version > 0 {
			g.timeoutMs = min(g.timeoutMs, int64(req.RebalanceTimeoutMillis))
		}
		g.opaque = g.opaque || req.ProtocolType != "consumer" || slices.ContainsFunc(req.Protocols, func(p kmsg.JoinGroupRequestProtocol) bool {
			return new(kmsg.ConsumerMemberMetadata).ReadFrom(p.Metadata) != nil
		})
		x.joins(g, classic, req.InstanceID)
	case *kmsg.SyncGroupRequest:
		x.group(req.Group).noteAssigned(req.GroupAssignment)
	case *kmsg.LeaveGroupRequest:
		x.changes = &x.group(req.Group).guards[x.node]
	case *kmsg.ConsumerGroupHeartbeatRequest:
		g := x.group(req.Group)
		if req.RebalanceTimeoutMillis != -1 {
			g.timeoutMs = min(g.timeoutMs, int64(req.RebalanceTimeoutMillis))
		}
		switch {
		case req.MemberEpoch == 0:
			x.joins(g, consumer, req.InstanceID)
		case req.MemberEpoch < 0:
			x.changes = &g.guards[x.node]
		default:
			m := g.add(req.MemberID)
			if x.changes = &m.heartbeats; m.instance != "" { // the heartbeat makes a classic member one of the consumer protocol
				g.instances[m.instance] = max(g.instances[m.instance], 1)
			}
		}
	case *kmsg.ShareGroupHeartbeatRequest, *kmsg.StreamsGroupHeartbeatRequest, *kmsg.AlterShareGroupOffsetsRequest:
		g := x.group(x.groupID())
		if g.types |= otherType; valueOf[int32](x, "MemberEpoch") == 0 {
			g.joins++
		}
		if beat, ok := req.(*kmsg.StreamsGroupHeartbeatRequest); ok {
			x.taskRequest(beat)
		}
	}
}

func (g *group) noteAssigned(list []kmsg.SyncGroupRequestGroupAssignment) {
	for i := range list {
		var a kmsg.ConsumerMemberAssignment
		err := a.ReadFrom(list[i].MemberAssignment)
		g.opaque = g.opaque || err != nil && len(list[i].MemberAssignment) > 0 || len(a.UserData) > 0
		if err != nil {
			continue
		}
		for _, t := range a.Topics {
			for _, p := range t.Partitions {
				g.assigned[t.Topic] = max(g.assigned[t.Topic], p)
			}
		}
	}
}

// missingAssigned reports whether a classic group may have had a partition that its topic lacks. Members keep it when the
// group is upgraded. Either the group leader has assigned it, or a downgrade has stored an old assignment by topic name.
func missingAssigned(r *refusal) bool {
	g := r.group(r.groupID())
	lacks := func(t *image.Topic) bool { return int(g.assigned[t.Name]) >= len(t.Partitions) || r.replacesLarger(t) }
	return g.types&classic != 0 && g.types&consumer != 0 &&
		r.inImage(func(im *image.Image) bool { return slices.ContainsFunc(im.Topics(), lacks) })
}

func (x *exchange) groupResponse() {
	switch resp := x.resp.(type) {
	case *kmsg.JoinGroupResponse:
		if req := x.decoded.(*kmsg.JoinGroupRequest); resp.ErrorCode == 0 {
			g := x.group(req.Group)
			// The next coordinator loads only the chosen protocol.
			g.common = xslices.Filter(g.common, func(name string) bool { return name == text(resp.Protocol) })
			m := g.add(resp.MemberID)
			m.confirmation, m.joined, m.synced = confirmation{}, x.confirmation(), false
			m.instance, m.generation, m.protocol = text(req.InstanceID), resp.Generation, text(resp.Protocol)
		}
	case *kmsg.SyncGroupResponse:
		req := x.decoded.(*kmsg.SyncGroupRequest)
		if m := x.group(req.Group).find(req.MemberID); m != nil && resp.ErrorCode == 0 && m.generation == req.Generation && m.joined.node == x.node {
			m.synced, m.assignment = true, string(resp.MemberAssignment)
		}
	case *kmsg.HeartbeatResponse:
		req := x.decoded.(*kmsg.HeartbeatRequest)
		g := x.group(req.Group)
		if m := g.find(req.MemberID); m != nil && resp.ErrorCode == 0 && m.synced && m.generation == req.Generation {
			// A coordinator that loads its log confirms any heartbeat, so it must be the one that the member has joined.
			if m.joined.node == x.node && g.guards[x.node].quiet(x.began) {
				m.confirmation = x.confirmation()
				m.asked = m.joined.asked
			}
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		req := x.decoded.(*kmsg.ConsumerGroupHeartbeatRequest)
		if g := x.group(req.Group); resp.ErrorCode == 0 && req.MemberEpoch >= 0 {
			m := g.add(cmp.Or(req.MemberID, text(resp.MemberID)))
			if m.confirmation = (confirmation{}); g.guards[x.node].quiet(x.began) && m.heartbeats.quiet(x.began) {
				m.confirmation, m.generation, m.instance = x.confirmation(), resp.MemberEpoch, text(req.InstanceID)
			}
		}
	}
}

// present reports whether a member, which may be nil, was in its group during the whole exchange, as it was confirmed.
func (x *exchange) present(g *group, m *member) bool {
	if m == nil || m.node != x.node || !g.guards[x.node].quiet(m.got) || !m.heartbeats.quiet(m.got) {
		return false
	}
	switch g.types {
	case classic:
		return x.lasts(m.confirmation, g.timeoutMs)
	case consumer: // the frames do not show since when it must revoke a partition
		session := min(x.least("group.consumer.min.session.timeout.ms"), x.least("group.consumer.session.timeout.ms"))
		return x.lasts(m.confirmation, session) && x.now.Sub(g.firstJoin).Ms()+2 < g.timeoutMs
	}
	return false // a conversion of the group changes generations without a request
}

func (x *exchange) presentMembers(g *group) []*member {
	return xslices.Filter(g.members, func(m *member) bool { return x.present(g, m) })
}

func (x *exchange) groupID() string {
	return cmp.Or(valueOf[string](x, "Group"), valueOf[string](x, "GroupID"), text(valueOf[*string](x, "GroupID")))
}

func (r *refusal) groupID() string { return cmp.Or(r.name, r.exchange.groupID()) }

// claim is the membership that a request states.
type claim struct {
	id         string
	instance   *string
	generation int32
}

func (r *refusal) claims() (list []claim) {
	switch req := r.decoded.(type) {
	case *kmsg.OffsetFetchRequest:
		for _, g := range req.Groups {
			if g.Group == r.name {
				list = append(list, claim{text(g.MemberID), nil, g.MemberEpoch})
			}
		}
		return list
	case *kmsg.LeaveGroupRequest:
		if len(req.Members) > 1 || req.Version >= 3 && len(req.Members) == 0 { // one entry may remove the member of another
			return []claim{{}}
		}
		for _, m := range req.Members {
			return []claim{{m.MemberID, m.InstanceID, 0}}
		}
	}
	x := r.exchange
	return []claim{{valueOf[string](x, "MemberID"), valueOf[*string](x, "InstanceID"), cmp.Or(valueOf[int32](x, "Generation"), valueOf[int32](x, "MemberEpoch"))}}
}

// doubts reports whether the sender may not be a member, or differs from it.
func (r *refusal) doubts(differs func(claim, *member) bool) bool {
	g := r.group(r.groupID())
	return slices.ContainsFunc(r.claims(), func(c claim) bool {
		if c == (claim{generation: -1}) && slices.Contains(commits, r.key) { // a group without members accepts it
			return mayHaveMembers(r)
		}
		m := g.find(c.id)
		return !r.present(g, m) || c.instance != nil && (m.instance == "" || *c.instance != m.instance) || differs(c, m)
	})
}

func unknownMember(r *refusal) bool {
	return r.doubts(func(claim, *member) bool { return r.otherAPI() })
}

func outdatedMember(r *refusal) bool {
	return r.doubts(func(c claim, m *member) bool { return c.generation != m.generation || r.otherAPI() })
}

// otherAPI reports whether the API is for another type of group.
func (r *refusal) otherAPI() bool {
	switch types := r.group(r.groupID()).types; r.key {
	case kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe:
		return types != consumer
	case kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup, kmsg.DescribeGroups:
		return types != classic
	}
	return false
}

// mayNotConvert reports whether a group may be unable to change between the protocols, or to have members of both.
func (r *refusal) mayNotConvert(g *group) bool {
	return otherEngine(r) || g.types&otherType != 0 || g.opaque ||
		r.inSetting("group.consumer.migration.policy", func(v string) bool { return !strings.EqualFold(v, "bidirectional") })
}

func unknownGroup(r *refusal) bool {
	if beat, ok := r.decoded.(*kmsg.ConsumerGroupHeartbeatRequest); ok && beat.MemberEpoch == 0 && !otherEngine(r) { // it creates or upgrades the group
		g := r.group(beat.Group)
		return g.types != consumer && (r.mayNotConvert(g) || r.above(g.joins, "group.consumer.max.size"))
	}
	return r.otherAPI() || r.presentMembers(r.group(r.groupID())) == nil
}

func replacedMember(r *refusal) bool {
	return len(r.group(r.groupID()).instances) > 0 && unknownMember(r)
}

func instanceInUse(r *refusal) bool {
	return r.group(r.groupID()).instances[text(r.claims()[0].instance)] > 1
}

func emptyGroupID(r *refusal) bool   { return strings.TrimSpace(r.groupID()) == "" }
func mayHaveMembers(r *refusal) bool { return r.group(r.groupID()).types != 0 }
func otherGroupType(r *refusal) bool { return r.group(r.groupID()).types&otherType != 0 }
func lacksMemberID(r *refusal) bool  { return r.version >= 4 && r.claims()[0].id == "" }

func badSessionTimeout(r *refusal) bool {
	ms := int64(r.decoded.(*kmsg.JoinGroupRequest).SessionTimeoutMillis)
	return r.above(ms, "group.max.session.timeout.ms") || r.inSetting("group.min.session.timeout.ms", func(v string) bool { return ms < configs.Whole(v) })
}

func otherProtocol(r *refusal) bool {
	g := r.group(r.groupID())
	req, syncs := r.decoded.(*kmsg.SyncGroupRequest)
	if g.types != classic && (syncs || r.mayNotConvert(g)) || g.protocolType == "" || len(g.common) == 0 {
		return true
	}
	if !syncs || req.Version < 5 {
		return false
	}
	m := g.find(req.MemberID)
	return m == nil || m.generation != req.Generation || m.joined.node != r.node || m.joined.asked < r.nodes[r.node].moved ||
		text(req.ProtocolType) != g.protocolType || req.Protocol == nil || *req.Protocol != m.protocol
}

func groupFull(r *refusal) bool {
	joins := r.group(r.groupID()).joins
	if r.key == kmsg.ConsumerGroupHeartbeat { // the sender need not have joined
		joins++
	}
	return r.above(joins, "group.max.size") || r.above(joins, "group.consumer.max.size")
}

func unknownAssignor(r *refusal) bool {
	name := r.decoded.(*kmsg.ConsumerGroupHeartbeatRequest).ServerAssignor
	return name != nil && r.inSetting("group.consumer.assignors", func(v string) bool { return !slices.Contains(configs.List(v), *name) })
}

func badPattern(r *refusal) bool {
	pattern := text(cmp.Or(valueOf[*string](r.exchange, "SubscribedTopicRegex"), valueOf[*string](r.exchange, "TransactionalIDPattern")))
	_, err := regexp.Compile(pattern)
	return err != nil || strings.Contains(pattern, `\`) || strings.Contains(pattern, "(?") // here the releases of RE2 differ
}

func longMetadata(r *refusal) bool {
	longest := 0
	for _, t := range valueOf[[]kmsg.OffsetCommitRequestTopic](r.exchange, "Topics") {
		for _, p := range t.Partitions {
			longest = max(longest, len(text(p.Metadata)))
		}
	}
	for _, t := range valueOf[[]kmsg.TxnOffsetCommitRequestTopic](r.exchange, "Topics") {
		for _, p := range t.Partitions {
			longest = max(longest, len(text(p.Metadata)))
		}
	}
	return r.above(int64(longest), "offset.metadata.max.bytes")
}

// recordTooLarge estimates generously: a batch of a coordinator repeats the data of requests for each member or partition.
func recordTooLarge(r *refusal) bool {
	size := int64(r.largest) * 1024
	return r.inConfigs(func(l configs.Lookup) bool {
		return exceeds(size, l, checks.GroupTopic, batchLimits...) || exceeds(size, l, checks.TxnTopic, batchLimits...)
	})
}
