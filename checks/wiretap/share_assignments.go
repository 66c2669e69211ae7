package wiretap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
)

// shareClient identifies a client in a share group. Its member id changes when it restarts.
type shareClient struct {
	group string
	node  int32
}

// receivedAssignment is the last assignment that a client has received.
type receivedAssignment struct {
	member     shareMember
	requested  clock.Instant // when its heartbeat arrived
	partitions []sharePartition
}

// LateHeartbeat notes a heartbeat whose client has closed the connection, and so gets no response. If there is a response, at
// must be the time that Request gets.
func (s *Shares) LateHeartbeat(at clock.Instant, req *kmsg.ShareGroupHeartbeatRequest) {
	if s.late == nil {
		s.late = map[shareMember][]clock.Instant{}
	}
	m := shareMember{req.GroupID, req.MemberID}
	s.late[m] = append(s.late[m], at)
}

func (s *Shares) noteAssignment(e *history.ShareEvent, req *kmsg.ShareGroupHeartbeatRequest, resp *kmsg.ShareGroupHeartbeatResponse) {
	client, a := shareClient{req.GroupID, e.Client}, receivedAssignment{member: shareMember{req.GroupID, req.MemberID}, requested: e.At}
	switch {
	case resp.ErrorCode != 0 || slices.Contains(s.late[a.member], e.At):
	case req.MemberEpoch < 0: // the member leaves
		delete(s.received, client)
	case resp.Assignment != nil:
		for _, t := range resp.Assignment.TopicPartitions {
			for _, p := range t.Partitions {
				a.partitions = append(a.partitions, sharePartition{t.TopicID, p})
			}
		}
		if s.received == nil {
			s.received = map[shareClient]receivedAssignment{}
		}
		s.received[client] = a
	}
}

// MissedAssignment reports whether no member knows that it owns a partition, and a late heartbeat can explain that. If such a
// heartbeat changes the assignment after its retry, Kafka lists the partitions again only after their next change, or after
// the next failed heartbeat (GroupMetadataManager.shareGroupHeartbeat). The lost response is no evidence, because a broker
// may not send it.
func (s *Shares) MissedAssignment(group string, topic history.TopicID, partition int32) (missed bool) {
	for client, a := range s.received { // unordered: the result is the same
		if client.group != group {
			continue
		}
		if slices.Contains(a.partitions, sharePartition{topic, partition}) {
			return false
		}
		missed = missed || slices.ContainsFunc(s.late[a.member], func(at clock.Instant) bool { return at > a.requested })
	}
	return missed
}
