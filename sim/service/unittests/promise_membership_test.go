package unittests_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/report/recording"
	"trial/sim/service/promise"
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
	s.w.Brokers = append(s.w.Brokers, recording.BrokerEvent{At: s.now, Kind: recording.Removed, Group: "g", Member: "app-1", Why: "expired"})
	tells(t, s.broken(promise.AtLeastOnce), "error app-1 Heartbeat REBALANCE_IN_PROGRESS x3", "member-removed app-1 g expired")
	if text := s.broken(promise.AtLeastOnce).Text(); !strings.Contains(text, "an earlier member of app-1") {
		t.Error(text)
	}
	beat(0)
	if text := s.broken(promise.AtLeastOnce).Text(); strings.Contains(text, "later heartbeats") {
		t.Errorf("of a member: %s", text)
	}
}
