package group

import (
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// Summary is the current state of a group, for people. It includes changes that are not committed yet.
type Summary struct {
	ID           string
	Type         string // classic, consumer, share or streams
	ProtocolType string // of the members, such as consumer or connect
	State        string
	Assignor     string
	Epoch        int32 // generation or group epoch
	Size         int   // number of members

	// Only Inspect sets these fields.
	Members []MemberSummary
	Offsets []OffsetSummary
	Shared  []view.TP // the partitions in which a share group has state
}

// MemberSummary is a member of a group with its partitions.
type MemberSummary struct {
	ID, Instance string
	Client       Client
	Assigned     []view.TP
}

// OffsetSummary is a committed offset.
type OffsetSummary struct {
	Topic     string
	Partition int32
	Offset    int64
}

// Summaries returns all groups without their members and offsets, sorted by id. It changes nothing and emits no facts.
func (c *Coordinator) Summaries() []Summary {
	return xslices.Map(c.groupIDs(), func(id string) Summary { return c.summary(id, false) })
}

func (c *Coordinator) summary(id string, members bool) Summary {
	g := c.groups[id]
	s := Summary{ID: id, Type: g.kind().name, ProtocolType: g.protocolKind(), State: g.state()}
	g.summarize(c, &s, members)
	return s
}

// Inspect returns a group with its members and offsets. It changes nothing and emits no facts.
func (c *Coordinator) Inspect(id string) (s Summary, found bool) {
	if c.groups[id] == nil {
		return s, false
	}
	s = c.summary(id, true)
	offsets := c.offsets.byGroup[id]
	for _, p := range offsets.partitions() {
		if o := offsets[p].committed; o != nil {
			s.Offsets = append(s.Offsets, OffsetSummary{p.topic, p.partition, o.position})
		}
	}
	for _, t := range c.SharePartitions(id) {
		for _, index := range t.Partitions {
			s.Shared = append(s.Shared, view.TP{Topic: t.Name, ID: t.ID, Partition: index})
		}
	}
	return s, true
}

func (g *classicGroup) summarize(c *Coordinator, s *Summary, members bool) {
	s.Assignor, s.Epoch, s.Size = g.protocol, g.generation, len(g.members)
	if !members {
		return
	}
	for _, m := range g.members {
		to := MemberSummary{ID: m.id, Instance: orEmpty(m.instance), Client: m.client}
		if g.protocolType == consumerType {
			to.Assigned = c.decodeAssignment(m.assignment)
		}
		s.Members = append(s.Members, to)
	}
}

func (g *consumerGroup) summarize(c *Coordinator, s *Summary, members bool) {
	g.summarizeWith(c, s, members, g.preferredAssignor(c.env.Settings().ConsumerAssignors), func(m *consumerMember) []assign.Partition {
		return append(sortedPartitions(m.assigned), sortedPartitions(m.revoking)...)
	})
}

// summarizeWith implements group.summarize. reads returns the partitions of a member.
func (g *roster[M, T]) summarizeWith(c *Coordinator, s *Summary, members bool, assignor string, reads func(M) []assign.Partition) {
	s.Epoch, s.Size = g.epoch, len(g.members)
	if !members {
		return
	}
	s.Assignor = assignor
	for _, id := range g.memberIDs() {
		to := MemberSummary{ID: id, Instance: orEmpty(g.member(id).instance), Client: g.member(id).client}
		for _, p := range reads(g.members[id]) {
			if t, ok := c.env.TopicByID(p.Topic); ok {
				to.Assigned = append(to.Assigned, view.TP{Topic: t.Name, ID: t.ID, Partition: p.Index})
			}
		}
		s.Members = append(s.Members, to)
	}
}
