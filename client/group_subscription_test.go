package client_test

import (
	"slices"
	"testing"

	"trial/client"
	"trial/clock"
)

func TestAMemberSendsANewSubscriptionAtOnce(t *testing.T) {
	s := assigned(t, nil, heartbeatReply{epoch: 1, parts: []int32{0}}, heartbeatReply{epoch: 1})
	s.w.cluster.create("u", 1)
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0] in epoch 1", "beat 1 has [0]", "gets t-0 in epoch 1")
	s.m.Subscribe([]string{"t"}, false)
	s.after(50 * clock.Millisecond)
	s.m.Subscribe([]string{"u"}, false)
	s.after(50*clock.Millisecond, "beat 1 reads u has [0]")
}

// A cooperative member keeps its partitions during a rebalance, but not those of a topic that it has unsubscribed from.
func TestAClassicMemberRevokesUnsubscribedTopicsBeforeItJoins(t *testing.T) {
	s := joined(t, func(cfg *client.GroupConfig) { cfg.Assignor = client.CooperativeSticky })
	s.w.runUntil(clock.Instant(clock.Second), nil)
	s.f.log = nil
	s.m.Subscribe(nil, false)
	s.w.runUntil(s.w.Now().Add(100*clock.Millisecond), nil)
	revoked, joins := slices.Index(s.f.log, "gives up t-0 t-1 t-2 in epoch 1"), slices.Index(s.f.log, "m1 joins 2")
	if revoked < 0 || joins < revoked || len(s.m.Owned()) > 0 {
		t.Errorf("it owns %v after %q", s.m.Owned(), s.f.log)
	}
}
