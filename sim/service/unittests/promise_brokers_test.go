package unittests_test

import (
	"testing"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/service/promise"
)

func (s *scene) fact(node string, f engine.Fact) {
	s.now += time.Second
	s.w.AddFact(clock.Instant(s.now), node, f)
}

func TestALossByBrokersIsNotBlamedOnTheService(t *testing.T) {
	for want, lose := range map[string]func(*scene){
		"fault power n1.*leader-elected n2 in-0@1.*truncated n1 in-0@1": func(s *scene) {
			s.fault("power n1 for 1s", time.Second)
			s.fact("n2", view.BecameLeader{TP: view.TP{Topic: "in"}, Start: 1})
			s.fact("n1", view.Truncated{TP: view.TP{Topic: "in"}, To: 1, End: 2})
		},
		"why deleted-before-read.*deleted n1 in-0@2": func(s *scene) { s.fact("n1", view.LogStartMoved{TP: view.TP{Topic: "in"}, To: 2}) },
	} {
		s := started(t)
		lose(s)
		tells(t, s.broken(promise.AtLeastOnce), want, noFix)
	}
}

func TestANewLeaderThatHasTheRecordIsNoLoss(t *testing.T) {
	s := started(t)
	s.fact("n2", view.BecameLeader{TP: view.TP{Topic: "in"}, Start: 2})
	s.fact("n1", view.Truncated{TP: view.TP{Topic: "other"}, To: 0})
	tells(t, s.broken(promise.AtLeastOnce), "no cause", "not-consumed in-0@1 g"+noFix)
}

func TestALostOutputIsNotBlamedOnTheCommit(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.produce("app-1", "out", "b")
	s.commit("app-1", 2, 0)
	s.fact("n2", view.BecameLeader{TP: view.TP{Topic: "out"}, Start: 1})
	tells(t, s.broken(promise.AtLeastOnce), "produced app-1 n1 out-0@1", "leader-elected n2 out-0", noFix)
}

func TestAGroupThatRemovesAMemberIsTold(t *testing.T) {
	for why, want := range map[string]string{"expired": "member-removed app-1 g expired", "late": "member-removed app-1 g late", "left": "member-removed app-1 g left"} {
		s := started(t)
		s.fetch("app-1", 1)
		s.write("app-1", 1)
		s.fact("n1", view.GroupMemberRemoved{Group: "g", ID: "app-1", Why: why})
		s.fetch("app-2", 1)
		s.write("app-2", 1)
		s.commit("app-2", 2, 0)
		tells(t, s.broken(promise.Once), want, "consumed app-2 in-0@\\d( g)? again")
	}
}

func TestARecordIsFollowedToItsRetryTopic(t *testing.T) {
	s := started(t)
	s.w.Tap.AddTopic("retry", [16]byte{3})
	s.fetch("app-1", 1)
	s.produce("app-1", "retry", "b")
	s.commit("app-1", 2, 0)
	tells(t, s.broken(promise.AtLeastOnce), "no cause", "committed app-1 in-0@2") // nobody reads that topic

	s.topic = "retry"
	s.fetchWith("app-1", 0, s.holding(0, "b"))
	s.commit("app-1", 1, 0)
	tells(t, s.broken(promise.AtLeastOnce), "produced app-1 n1 retry-0@0", "committed app-1 retry-0@1")
}

func TestAConsumerThatMissesATruncationIsNamed(t *testing.T) {
	s := newScene(t, "a")
	s.fetch("app-1", 0)
	s.fetchWith("app-1", 1, s.holding(1, "lost"))
	s.fact("n1", view.BecameLeader{TP: view.TP{Topic: "in"}, Start: 1})
	s.keys = append(s.keys, "b")
	s.produce("load", "in", "b")
	s.write("app-1", 0)
	s.fetchWith("app-1", 2, s.holding(2, "later"))
	s.fact("n2", view.Truncated{TP: view.TP{Topic: "in"}, To: 1})
	tells(t, s.broken(promise.AtLeastOnce), "why missed-truncation: [^\n]*offset 1", "read-up-to app-1 in-0@1", "leader-elected n1", "positioned app-1 in-0@2", "fix missed-truncation app-1: [^\n]*KIP-320")
}
