package unittests_test

import (
	"testing"
	"time"

	"trial/sim/report/recording"
	"trial/sim/service/promise"
)

func TestTheCallsOfARecordAreTold(t *testing.T) {
	s := started(t)
	s.fault("hold produce from app-1 for 9s", 9*time.Second)
	s.fetch("app-1", 1)
	called := s.now + 2*time.Millisecond
	s.commit("app-1", 2, 0)
	for status, want := range map[int]string{503: "call app-1 rejected 503", 0: "call app-1 no-response"} {
		s.check.Calls = func(string) []promise.Call { return []promise.Call{{At: called, Machine: "app-1", Status: status}} }
		tells(t, s.broken(promise.AtLeastOnce), "fault hold produce", want, "fact no-later-call", noFix)
	}

	s.write("app-1", 1)
	s.write("app-1", 1)
	s.check.Calls = func(string) []promise.Call {
		return []promise.Call{{Machine: "app-1", Status: 200, Key: "x", Effect: true}, {Machine: "app-1", Status: 200, Key: "y", Effect: true}}
	}
	tells(t, s.broken(promise.Once), "fix changing-idempotency-key app-1")
}

func TestACommitDuringARebalanceIsNamed(t *testing.T) {
	for _, next := range []string{"app-2", "app-1"} {
		s := started(t)
		s.assign("app-1", false)
		s.fetch("app-1", 1)
		s.w.Brokers = append(s.w.Brokers, recording.BrokerEvent{Kind: recording.Rebalance, At: s.now + time.Second/2, Group: "g"})
		s.commit("app-1", 2, 0)
		s.leave("app-1")
		s.assign(next, false)
		s.commit(next, 2, 0)
		s.fetchWith(next, 2, s.holding(2, "c"))
		tells(t, s.broken(promise.AtLeastOnce), "\nrebalance g", "committed app-1 in-0@2", "revoked app-1 in-0", noFix)
	}
}
