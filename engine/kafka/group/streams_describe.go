package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
)

// StreamsDescribe returns one group of a StreamsGroupDescribe response.
func (c *Coordinator) StreamsDescribe(id string) kmsg.StreamsGroupDescribeResponseGroup {
	r := kmsg.NewStreamsGroupDescribeResponseGroup()
	r.Group = id
	g, err := asKind[*streamsGroup](streamsKind, id, c.committedState().group(id))
	if err != nil {
		r.ErrorCode, r.ErrorMessage = err.fields()
		return r
	}
	r.State, r.Epoch, r.AssignmentEpoch, r.AssignorName = g.state(), g.epoch, g.targetEpoch, new(assign.NameSticky)
	if g.topology != nil {
		r.Topology = g.describeTopology()
	}
	describe := func(s taskSet) kmsg.StreamsAssignment {
		return kmsg.StreamsAssignment{ActiveTasks: s.ids(activeRole), StandbyTasks: s.ids(standbyRole), WarmupTasks: s.ids(warmupRole)}
	}
	for _, id := range g.memberIDs() {
		m, progress := g.members[id], g.memory.progress[id]
		to := kmsg.StreamsGroupDescribeResponseGroupMember{
			MemberID: id, MemberEpoch: m.epoch, InstanceID: m.instance, RackID: m.rack, ClientID: m.client.ID, ClientHost: m.client.Host,
			TopologyEpoch: m.topologyEpoch, ProcessID: m.process, TaskOffsets: progress.offsets, TaskEndOffsets: progress.ends,
			Assignment: describe(m.assigned), TargetAssignment: describe(g.target[id]),
		}
		if m.endpoint != nil {
			to.UserEndpoint = &kmsg.StreamsGroupDescribeResponseGroupMemberUserEndpoint{Host: m.endpoint.host, Port: m.endpoint.port}
		}
		for _, t := range m.tags {
			to.ClientTags = append(to.ClientTags, kmsg.StreamsGroupDescribeResponseGroupMemberClientTag{Key: t.key, Value: t.value})
		}
		r.Members = append(r.Members, to)
	}
	return r
}

// describeTopology shows the sizes of internal topics once all topics are usable.
func (g *streamsGroup) describeTopology() *kmsg.StreamsGroupDescribeResponseGroupTopology {
	internal := func(topics []kmsg.TopicInfo) []kmsg.TopicInfo {
		topics = slices.SortedStableFunc(slices.Values(topics), func(a, b kmsg.TopicInfo) int { return cmp.Compare(a.Topic, b.Topic) })
		if l := g.memory.layout; l != nil && l.problem == nil {
			for i := range topics {
				topics[i].NumPartitions = l.sizes[topics[i].Topic]
			}
		}
		return topics
	}
	to := &kmsg.StreamsGroupDescribeResponseGroupTopology{Epoch: g.topology.Epoch, Subtopologies: []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{}}
	for _, s := range g.subtopologies() {
		to.Subtopologies = append(to.Subtopologies, kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{
			SubtopologyID: s.SubtopologyID, SourceTopics: sortedSet(s.SourceTopics), RepartitionSinkTopics: sortedSet(s.RepartitionSinkTopics),
			StateChangelogTopics: internal(s.StateChangelogTopics), RepartitionSourceTopics: internal(s.RepartitionSourceTopics),
		})
	}
	return to
}

// endpoints tells applications which member can answer queries for a partition. The result is not nil.
func (g *streamsGroup) endpoints(c *Coordinator) []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint {
	list := []kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{}
	for _, id := range g.memberIDs() {
		m := g.members[id]
		if m.endpoint == nil {
			continue
		}
		to := kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpoint{UserEndpoint: kmsg.Endpoint{Host: m.endpoint.host, Port: m.endpoint.port}}
		for _, t := range c.describeAssignment(g.inputPartitions(c, m.assigned, activeRole)).TopicPartitions {
			to.ActivePartitions = append(to.ActivePartitions, kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointActivePartition{Topic: t.Topic, Partitions: t.Partitions})
		}
		for _, t := range c.describeAssignment(g.inputPartitions(c, m.assigned, standbyRole, warmupRole)).TopicPartitions {
			to.StandbyPartitions = append(to.StandbyPartitions, kmsg.StreamsGroupHeartbeatResponsePartitionsByUserEndpointStandbyPartition{Topic: t.Topic, Partitions: t.Partitions})
		}
		list = append(list, to)
	}
	return list
}
