package sequences

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// member is what a client knows of its membership, in a group of any type.
type member struct {
	*sequence
	conn     string
	id       string
	instance *string
	epoch    int32 // or generation
	topics   []string
}

func newMember(s *sequence, conn string) *member {
	m := &member{sequence: s, conn: conn, topics: []string{s.name("a"), s.name("b")}}
	if s.oneIn(3) {
		m.instance = new(oneOf(s, conn, conn, "shared"))
	}
	return m
}

// apart moves a timeout by a few milliseconds, so that those of two members never end at once.
func (m *member) apart(ms int32) int32 { return ms + []int32{5, 12, 22, 35}[m.conn[0]-'m'] }

func (m *member) subscribe() {
	a, b, z := m.name("a"), m.name("b"), m.name("z")
	m.topics = oneOf(m.sequence, []string{a}, []string{b}, []string{a, b}, []string{a, z})
}

func classicGroup(s *sequence) func()  { return group(s, classicMember) }
func consumerGroup(s *sequence) func() { return group(s, consumerMember) }
func mixedGroup(s *sequence) func()    { return group(s, classicMember, consumerMember) }

// group has up to four members, which use the protocols in turn. That is one more than a group may have.
func group(s *sequence, protocols ...func(*member) (step func())) func() {
	s.then(s.create("a", 2+s.Int32N(5)), s.create("b", 1+s.Int32N(3)))
	if !s.oneIn(4) { // an empty group without offsets is deleted within a tick
		s.then(s.outsider().commit)
	}
	var members []*member
	var steps []func()
	for i, conn := range []string{"m", "n", "o", "p"}[:2+s.IntN(3)] {
		m := newMember(s, conn)
		members, steps = append(members, m), append(steps, protocols[i%len(protocols)](m))
	}
	return func() {
		switch n := s.IntN(100); {
		case n < 66:
			oneOf(s, steps...)()
		case n < 76:
			oneOf(s, members...).commit()
		case n < 81:
			oneOf(s, members...).fetchOffsets()
		case n < 91:
			s.describeGroup()
		case n < 96:
			s.administerGroup()
		case n < 99:
			s.changeTopic("abbz")
		default:
			s.pause(s.IntN(12))
		}
	}
}

// expiringOffsets commits offsets, and reads them around the end of their retention. Its member may stay in the group.
func expiringOffsets(s *sequence) func() {
	m, stays := newMember(s, "m"), s.oneIn(2)
	m.topics = m.topics[:1]
	step, outsider := oneOf(s, classicMember, consumerMember)(m), s.outsider()
	s.then(s.create("a", 2), s.create("b", 2), outsider.commit, outsider.commit)
	if stays || s.oneIn(2) {
		s.then(step, step, step, step, step, m.commit, m.commit)
	}
	return func() {
		if stays && s.left%3 == 0 {
			step()
		} else if s.left < 22 {
			oneOf(s, outsider.fetchOffsets, outsider.fetchOffsets, s.describeGroup)()
		}
	}
}

func (s *sequence) outsider() *member { return &member{sequence: s, conn: admin, epoch: -1} }

func (m *member) commit() {
	req := &kmsg.OffsetCommitRequest{
		Version: m.version(2, 10), Group: m.name("g"), MemberID: m.id, InstanceID: m.instance, Generation: m.nearly(m.epoch),
		RetentionTimeMillis: oneOf(m.sequence, -1, int64(waitMs(5))),
	}
	t := add(&req.Topics)
	t.Topic, t.TopicID = m.topic("aab")
	for _, index := range m.Perm(3)[:1+m.IntN(2)] {
		p := add(&t.Partitions)
		p.Partition, p.Offset, p.LeaderEpoch, p.Metadata = int32(index), m.Int64N(100), m.Int32N(3)-1, oneOf(m.sequence, nil, new("meta"))
	}
	m.send(admin, req)
}

func (m *member) fetchOffsets() {
	req := &kmsg.OffsetFetchRequest{Version: m.version(2, 10), Group: m.name("g"), RequireStable: m.oneIn(2)}
	g := add(&req.Groups)
	g.Group = req.Group
	if m.id != "" && m.oneIn(2) {
		g.MemberID, g.MemberEpoch = &m.id, m.nearly(m.epoch)
	}
	if m.oneIn(2) {
		t := add(&g.Topics)
		t.Topic, t.TopicID = m.topic("aab")
		t.Partitions = []int32{0, 1, 2}
		req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: t.Topic, Partitions: t.Partitions}}
	}
	m.send(admin, req)
}

func (s *sequence) describeGroup() {
	names := []string{s.name("g")}
	req := &kmsg.ConsumerGroupDescribeRequest{Version: s.version(0, 1), Groups: names, IncludeAuthorizedOperations: s.oneIn(4)}
	ask(s, admin, req, func(r *kmsg.ConsumerGroupDescribeResponse) {
		if r.Groups[0].ErrorCode != 0 {
			s.then(func() {
				s.send(admin, &kmsg.DescribeGroupsRequest{Version: s.version(0, 6), Groups: names, IncludeAuthorizedOperations: s.oneIn(4)})
			})
		}
	})
}

// administerGroup sends a request that a group of any type may get.
func (s *sequence) administerGroup() {
	switch group := s.name("g"); s.IntN(6) {
	case 0:
		s.send(admin, &kmsg.DeleteGroupsRequest{Version: s.version(0, 3), Groups: []string{group}})
	case 1:
		s.send(admin, &kmsg.ListGroupsRequest{
			Version: s.version(0, 5), StatesFilter: oneOf(s, nil, nil, []string{"stable", "Empty"}), TypesFilter: oneOf(s, nil, nil, []string{"Consumer", "share"}),
		})
	case 2:
		s.outsider().commit()
	case 3:
		s.send(admin, &kmsg.LeaveGroupRequest{Version: 5, Group: group, Members: []kmsg.LeaveGroupRequestMember{{InstanceID: new(oneOf(s, "m", "n"))}, {InstanceID: new("shared")}}})
	default:
		req := &kmsg.OffsetDeleteRequest{Group: group}
		t := add(&req.Topics)
		t.Topic = s.name("ab")
		add(&t.Partitions).Partition = s.Int32N(3)
		s.send(admin, req)
	}
}

// consumerMember uses the protocol of KIP-848.
func consumerMember(m *member) func() {
	var owned []kmsg.ConsumerGroupHeartbeatRequestTopic
	assignor, timeout := new([]string{"uniform", "range"}[m.number%2]), m.apart(waitMs(3+m.IntN(12)))
	m.id = m.conn
	return func() {
		req := &kmsg.ConsumerGroupHeartbeatRequest{Version: 1, Group: m.name("g"), InstanceID: m.instance, MemberEpoch: m.nextEpoch(), RebalanceTimeoutMillis: -1}
		req.MemberID = m.id
		if req.MemberEpoch == 0 {
			owned = nil
		}
		if m.oneIn(10) {
			m.subscribe()
			req.SubscribedTopicNames = m.topics
		}
		if req.MemberEpoch == 0 || m.oneIn(6) {
			req.SubscribedTopicNames, req.RebalanceTimeoutMillis, req.ServerAssignor, req.RackID = m.topics, timeout, oneOf(m.sequence, nil, assignor), oneOf(m.sequence, nil, new("r"))
		}
		if req.MemberEpoch == 0 || !m.oneIn(4) {
			req.Topics = append([]kmsg.ConsumerGroupHeartbeatRequestTopic{}, owned...)
		}
		ask(m.sequence, m.conn, req, func(r *kmsg.ConsumerGroupHeartbeatResponse) {
			if !m.receive(r.MemberEpoch) || r.Assignment == nil {
				return
			}
			owned = nil
			for _, t := range r.Assignment.Topics {
				owned = append(owned, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: t.TopicID, Partitions: t.Partitions})
			}
		})
	}
}

// nextEpoch returns the epoch of a heartbeat. Sometimes the member leaves, joins again, or restarts with a new id.
func (m *member) nextEpoch() int32 {
	switch n := m.IntN(36); {
	case n == 0, m.epoch == 0 && n < 12:
		m.id, m.epoch = m.conn+strconv.Itoa(m.left), 0
	case n == 1:
		return 0
	case n < 4:
		return -1
	case n < 7 && m.instance != nil:
		return -2
	case n < 20 && m.epoch > 0:
		return m.nearly(m.epoch)
	}
	return m.epoch
}

// receive takes the epoch in the response to a heartbeat. Sometimes it loses the response, and returns false.
func (m *member) receive(epoch int32) bool {
	if m.oneIn(15) {
		return false
	}
	m.epoch = max(epoch, 0)
	return true
}
