package sequences

import "github.com/twmb/franz-go/pkg/kmsg"

// streamsGroup has one or two members of Kafka Streams (KIP-1071).
func streamsGroup(s *sequence) func() {
	topology, m := s.newTopology(), newMember(s, "m")
	steps := []func(){streamsMember(m, topology), streamsMember(newMember(s, "n"), topology)}[:1+s.number%2]
	s.then(s.create("a", 2), s.setForGroup("streams.num.standby.replicas="+oneOf(s, "0", "1")))
	return func() {
		switch s.IntN(10) {
		case 0, 1:
			s.send(admin, &kmsg.StreamsGroupDescribeRequest{Version: s.version(0, 1), Groups: []string{s.name("g")}, IncludeTopologyDescription: s.oneIn(2)})
		case 2, 3:
			oneOf(s, m.commit, m.fetchOffsets, s.administerGroup)()
		default:
			oneOf(s, steps...)()
		}
	}
}

// newTopology reads topic a. Topic b is a changelog, and z is missing or a repartition topic.
func (s *sequence) newTopology() *kmsg.StreamsGroupHeartbeatRequestTopology {
	t := &kmsg.StreamsGroupHeartbeatRequestTopology{Epoch: s.Int32N(2)}
	first := add(&t.Subtopologies)
	first.SubtopologyID, first.SourceTopics = "0", []string{s.name("aaaaaaaz")}
	if !s.oneIn(3) {
		first.StateChangelogTopics = []kmsg.TopicInfo{{Topic: s.name("b"), Configs: []kmsg.TopicInfoConfig{{Key: "cleanup.policy", Value: "compact"}}}}
	}
	if s.oneIn(3) {
		first.RepartitionSinkTopics = []string{s.name("z")}
		next := add(&t.Subtopologies)
		next.SubtopologyID, next.RepartitionSourceTopics = "1", []kmsg.TopicInfo{{Topic: s.name("z"), NumPartitions: s.Int32N(3)}}
	}
	return t
}

func streamsMember(m *member, topology *kmsg.StreamsGroupHeartbeatRequestTopology) func() {
	none := []kmsg.TaskIDs{}
	active, standby := none, none
	m.id = m.conn
	return func() {
		req := &kmsg.StreamsGroupHeartbeatRequest{
			Version: m.version(0, 1), Group: m.name("g"), MemberEpoch: m.nextEpoch(), InstanceID: m.instance, RebalanceTimeoutMillis: waitMs(6),
			ProcessID: &m.conn, EndpointInformationEpoch: m.Int32N(3), ShutdownApplication: m.oneIn(40),
		}
		req.MemberID, m.id = m.conn, m.conn
		if req.MemberEpoch == 0 {
			req.Topology, active, standby = topology, none, none
		}
		if req.MemberEpoch == 0 || !m.oneIn(4) {
			req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = active, standby, none
		}
		if m.oneIn(16) {
			req.UserEndpoint = &kmsg.StreamsGroupHeartbeatRequestUserEndpoint{Host: m.conn}
		}
		ask(m.sequence, m.conn, req, func(r *kmsg.StreamsGroupHeartbeatResponse) {
			if m.receive(r.MemberEpoch) && r.ActiveTasks != nil {
				active, standby = r.ActiveTasks, r.StandbyTasks
			}
		})
	}
}
