package promise

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestAStoryTellsAnIgnoredRebalanceAndWhichMemberWasRemoved(t *testing.T) {
	s := started(t)
	s.assign("app-1", false)
	owned := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: s.topic, Partitions: []int32{0}}}}
	s.exchange("app-1", 3, &kmsg.SyncGroupRequest{Group: "g", MemberID: "new"}, &kmsg.SyncGroupResponse{MemberAssignment: owned.AppendTo(nil)})
	beat := func(code int16) {
		s.exchange("app-1", 3, &kmsg.HeartbeatRequest{Group: "g", MemberID: "new"}, &kmsg.HeartbeatResponse{ErrorCode: code})
	}
	for range 3 {
		beat(kerr.RebalanceInProgress.Code)
	}
	s.w.events = append(s.w.events, brokerEvent{at: s.now, kind: removed, group: "g", member: "app-1", why: "expired"})
	tells(t, s.broken(AtLeastOnce), "error app-1 Heartbeat REBALANCE_IN_PROGRESS x3", "member-removed app-1 g expired")
	if text := s.broken(AtLeastOnce).Text(); !strings.Contains(text, "an earlier member of app-1") {
		t.Error(text)
	}
	beat(0)
	if told := ignoredHeartbeats(s.w.Tap, "app-1"); len(told) > 0 {
		t.Errorf("of a member: %v", told)
	}
}
