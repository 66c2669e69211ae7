package client_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/clock"
)

func joined(t *testing.T, change func(*client.GroupConfig)) *memberTest {
	return assigned(t, func(cfg *client.GroupConfig) {
		cfg.Protocol, cfg.SessionTimeout, cfg.HeartbeatInterval = client.ClassicProtocol, 2*clock.Second, 600*clock.Millisecond
		if change != nil {
			change(cfg)
		}
	})
}

// A member sends heartbeats from its first generation on: while it waits for committed offsets,
// while it reads, and during a revocation.
func TestAMemberSendsHeartbeatsWhileItWaits(t *testing.T) {
	s := joined(t, nil)
	s.slow, s.f.open = clock.Second, true
	read := "offsets of [0 1 2] in epoch -1"
	s.after(100*clock.Millisecond, "m1 joins 1", "m1 asks in 1", read)
	s.w.runUntil(clock.Instant(clock.Second), nil)
	if !slices.Contains(s.f.log, "m1 beats in 1") {
		t.Errorf("while it waits for offsets: %v", s.f.log)
	}
	s.f.open, s.f.log = false, nil
	s.w.runUntil(clock.Instant(3*clock.Second), nil)
	s.f.beat, s.f.log = kerr.UnknownMemberID.Code, nil
	s.after(600*clock.Millisecond, "m1 beats in 1", "loses t-0 t-1 t-2 in epoch -1", "m2 joins 2", "m2 asks in 2", read, "gets t-0 t-1 t-2 in epoch 2")
	s.f.beat = kerr.RebalanceInProgress.Code
	s.after(1900*clock.Millisecond, "m2 beats in 2", "gives up t-0 t-1 t-2 in epoch 2", "m2 beats in 2", "m2 joins 3", "m2 asks in 3", read, "gets t-0 t-1 t-2 in epoch 3")
}

// A coordinator ends a waiting JoinGroup with this error when it converts the group.
func TestAMemberJoinsAgainAfterRebalanceInProgress(t *testing.T) {
	s := joined(t, nil)
	s.f.nextJoin = kerr.RebalanceInProgress.Code
	s.w.runUntil(clock.Instant(clock.Second), nil)
	if !slices.Contains(s.f.log, "m1 joins 1") || s.f.nextJoin != 0 {
		t.Errorf("it has not joined: %v", s.f.log)
	}
}

// Another member subscribes to a topic that the group leader does not know yet. The leader waits for an update of its
// metadata, and assigns again if the update came too early to have this topic
// (ConsumerCoordinator.updateGroupSubscription, rejoinNeededOrPending).
func TestTheGroupLeaderLearnsTopicsOfOtherMembers(t *testing.T) {
	s := joined(t, nil)
	s.w.cluster.create("u", 2)
	meta := kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{"u"}, Generation: -1}
	other := kmsg.NewJoinGroupResponseMember()
	other.MemberID, other.ProtocolMetadata = "other", meta.AppendTo(nil)
	s.f.others = []kmsg.JoinGroupResponseMember{other}
	s.w.runUntil(clock.Instant(clock.Second), nil)
	for _, a := range s.f.shares {
		got := kmsg.ConsumerMemberAssignment{}
		if err := got.ReadFrom(a.MemberAssignment); err != nil {
			t.Fatal(err)
		}
		if a.MemberID == "other" && (len(got.Topics) != 1 || len(got.Topics[0].Partitions) != 2) {
			t.Errorf("the other member gets %v, want both partitions of u", got.Topics)
		}
	}
	if len(s.f.shares) != 2 {
		t.Errorf("%d members have an assignment", len(s.f.shares))
	}
}
