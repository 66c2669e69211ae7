package sequences

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// sharer is a share consumer of partition 0 of topic a.
type sharer struct {
	*member
	sessionEpoch int32 // of the next request
	acquired     []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord
}

// shareGroup has two share consumers, and a producer that may use transactions.
func shareGroup(s *sequence) func() {
	l := &logOf{sequence: s}
	plain, txn := l.producer("p"), l.transactor("q", "x")
	write := func() { plain.produce(13, 0) }
	m, n := &sharer{member: newMember(s, "m")}, &sharer{member: newMember(s, "n")}
	m.id, n.id, m.instance, n.instance, txn.old = "m", "n", nil, nil, false
	s.then(s.create("a", 1+s.Int32N(2)), s.setForGroup(
		"share.auto.offset.reset="+oneOf(s, "earliest", "earliest", "latest"), "share.delivery.count.limit="+oneOf(s, "2", "3", "5"),
		"share.isolation.level="+oneOf(s, "read_committed", "read_uncommitted"),
	), write, m.heartbeat, m.heartbeat)
	writes := []func(){write}
	if s.oneIn(3) {
		s.then(txn.init)
		writes = append(writes, txn.end, func() { txn.write(0) })
	}
	return func() {
		switch k := s.IntN(100); {
		case k < 50:
			oneOf(s, m, m, n).consume()
		case k < 68:
			oneOf(s, writes...)()
		case k < 80:
			oneOf(s, m, m, n).heartbeat()
		case k < 96:
			s.administerShares()
		case k < 98:
			oneOf(s, s.administerGroup, func() { s.changeTopic("b") })()
		case k < 99 && s.number%2 == 0:
			l.deleteRecords(0)
		default:
			s.pause(s.IntN(18))
		}
	}
}

func (m *sharer) heartbeat() {
	req := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: m.name("g"), MemberEpoch: m.nextEpoch(), RackID: oneOf(m.sequence, nil, new("r"))}
	req.MemberID = m.conn
	if m.epoch > 0 && m.oneIn(8) {
		m.subscribe()
	}
	if req.MemberEpoch == 0 || m.oneIn(3) {
		req.SubscribedTopicNames = m.topics
	}
	ask(m.sequence, admin, req, func(r *kmsg.ShareGroupHeartbeatResponse) { m.receive(r.MemberEpoch) })
}

func (m *sharer) consume() {
	epoch := m.sessionEpoch
	if m.oneIn(12) {
		epoch = oneOf(m.sequence, 0, -1, -1, epoch+1)
	}
	switch {
	case m.oneIn(40):
		m.disconnect(m.conn)
	case len(m.acquired) > 0 && m.oneIn(2), m.oneIn(20):
		m.acknowledge(epoch)
	default:
		m.fetch(epoch)
	}
}

// The types of acknowledgements.
const gap, accept, release, reject, renew int8 = 0, 1, 2, 3, 4

// nextAck acknowledges the newest acquired range or its first offsets. Sometimes it goes beyond the range.
func (m *sharer) nextAck(types ...int8) (a kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch) {
	if last := len(m.acquired) - 1; last >= 0 {
		r := &m.acquired[last]
		a.FirstOffset, a.LastOffset = r.FirstOffset, oneOf(m.sequence, r.LastOffset, r.FirstOffset+m.Int64N(r.LastOffset-r.FirstOffset+1))
		r.FirstOffset = a.LastOffset + 1
		if r.FirstOffset > r.LastOffset {
			m.acquired = m.acquired[:last]
		}
	}
	a.LastOffset = int64(m.nearly(int32(a.LastOffset)))
	for range oneOf(m.sequence, 1, a.LastOffset-a.FirstOffset+1) {
		a.AcknowledgeTypes = append(a.AcknowledgeTypes, oneOf(m.sequence, types...))
	}
	return a
}

func (m *sharer) advance(epoch int32, code int16) {
	switch code {
	case 0:
		m.sessionEpoch = epoch + 1
	case xkerr.ShareSessionNotFound.Code, xkerr.InvalidShareSessionEpoch.Code:
		m.sessionEpoch = 0
	}
}

func (m *sharer) acknowledge(epoch int32) {
	a := m.nextAck(gap, accept, accept, accept, release, release, release, reject, renew)
	req := &kmsg.ShareAcknowledgeRequest{
		Version: m.version(1, 2), GroupID: new(m.name("g")), MemberID: &m.conn, ShareSessionEpoch: epoch, IsRenewAck: slices.Contains(a.AcknowledgeTypes, renew),
	}
	t := add(&req.Topics)
	_, t.TopicID = m.topic("a")
	*add(&add(&t.Partitions).AcknowledgementBatches) = kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch(a)
	ask(m.sequence, m.conn, req, func(r *kmsg.ShareAcknowledgeResponse) { m.advance(epoch, r.ErrorCode) })
}

// fetch sends ShareFetch. It releases no record, because Kafka may or may not return that in the same response.
func (m *sharer) fetch(epoch int32) {
	req := &kmsg.ShareFetchRequest{
		Version: m.version(1, 2), GroupID: new(m.name("g")), MemberID: &m.conn, ShareSessionEpoch: epoch, MaxWaitMillis: waitMs(oneOf(m.sequence, 0, 0, 2)),
		MinBytes: 1, MaxBytes: 1 << 20, MaxRecords: 1 + m.Int32N(8), BatchSize: 1 + m.Int32N(6), ShareAcquireMode: int8(m.IntN(2)),
	}
	t := add(&req.Topics)
	_, t.TopicID = m.topic("a")
	p := add(&t.Partitions)
	if epoch != 0 && len(m.acquired) > 0 && m.oneIn(3) {
		*add(&p.AcknowledgementBatches) = m.nextAck(accept, reject)
	} else if epoch != 0 && m.oneIn(3) {
		req.Topics = nil
	}
	ask(m.sequence, m.conn, req, func(r *kmsg.ShareFetchResponse) {
		m.advance(epoch, r.ErrorCode)
		for _, t := range r.Topics {
			m.acquired = append(m.acquired, t.Partitions[0].AcquiredRecords...)
		}
	})
}

func (s *sequence) administerShares() {
	switch group, topic := s.name("g"), s.name("aaab"); s.IntN(10) {
	case 0:
		s.send(admin, &kmsg.DeleteShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: topic}}})
	case 1:
		req := &kmsg.AlterShareGroupOffsetsRequest{GroupID: group}
		t := add(&req.Topics)
		p := add(&t.Partitions)
		t.Topic, p.Partition, p.StartOffset = topic, s.Int32N(2), s.Int64N(2)
		s.send(admin, req)
	case 2, 3, 4:
		s.send(admin, &kmsg.ShareGroupDescribeRequest{Version: 1, GroupIDs: []string{group}, IncludeAuthorizedOperations: s.oneIn(2)})
	default:
		named := []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: topic, Partitions: []int32{0}}}
		s.send(admin, &kmsg.DescribeShareGroupOffsetsRequest{
			Version: s.version(0, 1), Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group, Topics: oneOf(s, nil, named)}},
		})
	}
}

// shareStates has the requests of leaders and group coordinators to a share coordinator.
func shareStates(s *sequence) func() {
	s.then(s.create("a", 1))
	var stateEpoch, leaderEpoch int32
	return func() {
		group, id, start := s.name("g"), s.topicID(s.name("a")), s.Int64N(4)-1
		switch n := s.IntN(20); {
		case n == 0:
			req := &kmsg.DeleteShareGroupStateRequest{GroupID: group}
			t := add(&req.Topics)
			t.TopicID, stateEpoch = id, 0
			add(&t.Partitions)
			s.send(admin, req)
		case n == 1, stateEpoch == 0 && n%2 == 0:
			req := &kmsg.InitializeShareGroupStateRequest{GroupID: group}
			stateEpoch++
			t := add(&req.Topics)
			p := add(&t.Partitions)
			t.TopicID, p.StateEpoch, p.StartOffset = id, s.nearly(stateEpoch), start
			s.send(admin, req)
		case n < 4:
			req := &kmsg.ReadShareGroupStateSummaryRequest{Version: s.version(0, 1), GroupID: group}
			t := add(&req.Topics)
			t.TopicID, add(&t.Partitions).LeaderEpoch = id, leaderEpoch
			s.send(admin, req)
		case n < 10:
			req := &kmsg.ReadShareGroupStateRequest{GroupID: group}
			leaderEpoch += s.Int32N(2)
			t := add(&req.Topics)
			t.TopicID, add(&t.Partitions).LeaderEpoch = id, s.nearly(leaderEpoch)
			s.send(admin, req)
		default:
			req := &kmsg.WriteShareGroupStateRequest{Version: s.version(0, 1), GroupID: group}
			t := add(&req.Topics)
			p := add(&t.Partitions)
			t.TopicID, p.StateEpoch, p.LeaderEpoch, p.StartOffset, p.DeliveryCompleteCount = id, s.nearly(stateEpoch), s.nearly(leaderEpoch), start, s.Int32N(3)
			b := add(&p.StateBatches)
			b.FirstOffset, b.DeliveryState, b.DeliveryCount = s.Int64N(10), oneOf[int8](s, 0, 2, 4), oneOf[int16](s, 1, 2)
			b.LastOffset = b.FirstOffset + s.Int64N(4)
			s.send(admin, req)
		}
	}
}
