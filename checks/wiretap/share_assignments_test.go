package wiretap_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/internal/kafka/wire"
)

func TestOnlyALateHeartbeatExplainsAMissedShareAssignment(t *testing.T) {
	type heartbeat struct {
		client       int32
		member       string
		partitions   []int32 // in the response
		late, leaves bool
	}
	knows0, knows1 := heartbeat{member: "a", partitions: []int32{0}}, heartbeat{member: "a", partitions: []int32{1}}
	late := heartbeat{member: "a", partitions: []int32{0, 1}, late: true}
	other := heartbeat{client: 1, member: "b", partitions: []int32{1}}
	for name, c := range map[string]struct {
		heartbeats []heartbeat
		missed     bool // partition 1
	}{
		"it is only in the lost response":     {[]heartbeat{knows0, late}, true},
		"no heartbeat is late":                {[]heartbeat{knows0}, false},
		"the member already had it":           {[]heartbeat{knows1, late}, false},
		"the member gets a later assignment":  {[]heartbeat{knows0, late, knows0}, false},
		"another member has it":               {[]heartbeat{other, knows0, late}, false},
		"the other member has left":           {[]heartbeat{other, {client: 1, member: "b", leaves: true}, knows0, late}, true},
		"the client had it before a restart":  {[]heartbeat{{member: "old", partitions: []int32{1}}, {member: "a"}, late}, true},
		"the heartbeat is from an old member": {[]heartbeat{{member: "new"}, late}, false},
	} {
		var s wiretap.Shares
		for i, h := range c.heartbeats {
			at, conn := clock.Instant(i), wiretap.ShareConn{Client: h.client}
			req := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: "g", MemberID: h.member}
			if h.leaves {
				req.MemberEpoch = -1
			}
			if h.late {
				s.LateHeartbeat(at, req)
			}
			s.Request(at, conn, wire.AppendRequest(nil, req, 1, nil))
			s.Response(at, conn, wire.AppendResponse(nil, 1, &kmsg.ShareGroupHeartbeatResponse{Version: 1, Assignment: &kmsg.ShareGroupHeartbeatResponseAssignment{
				TopicPartitions: []kmsg.ShareGroupHeartbeatResponseAssignmentTopicPartition{{TopicID: topicID, Partitions: h.partitions}},
			}}))
		}
		if got, elsewhere := s.MissedAssignment("g", topicID, 1), s.MissedAssignment("h", topicID, 1); got != c.missed || elsewhere {
			t.Errorf("%s: missed is %v, and %v in another group", name, got, elsewhere)
		}
	}
}
