package unittests_test

import (
	"strings"
	"testing"
	"time"

	"trial/engine/kafka/view"
	"trial/sim/service/promise"
)

func TestARevocationIsBlamedOnlyIfTheReplicaCouldHaveCommitted(t *testing.T) {
	const rebalanceInProgress = 27
	for name, c := range map[string]struct {
		before func(*scene)
		blamed bool
	}{
		"no fault":         {func(*scene) {}, true},
		"a clean stop":     {func(s *scene) { s.fault("stop app-1 for 9s", 9*time.Second) }, true},
		"a pause":          {func(s *scene) { s.fault("pause app-1 for 1s", time.Second) }, false},
		"a refused commit": {func(s *scene) { s.commit("app-1", 2, rebalanceInProgress) }, false},
		"a crash": {func(s *scene) {
			s.check.Crashes = []promise.Crash{{At: s.now + 2*time.Second, Machine: "app-1", Why: "exit status 1"}}
		}, false},
	} {
		s := started(t)
		s.assign("app-1", false)
		s.fetch("app-1", 1)
		s.write("app-1", 1)
		c.before(s)
		s.leave("app-1")
		s.assign("app-2", false)
		s.fetch("app-2", 1)
		s.write("app-2", 1)
		f := s.broken(promise.Once)
		tells(t, f, "revoked app-1 in-0", "consumed app-2 in-0@\\d( g)? again")
		replica, advice := "app-2", "in one transaction"
		if c.blamed {
			tells(t, f, "why redelivered-after-revocation: [^\n]*offset 2")
			replica, advice = "app-1", "before giving up"
		}
		if f.Replica != replica || !strings.Contains(f.Advice.Text, advice) || f.Advice.Cause != "no-transaction" || f.Service != "app" {
			t.Errorf("%s: %s is blamed with %+v", name, f.Replica, f.Advice)
		}
	}
}

func TestARevocationIsNoSecondMistakeBesideAMissingKey(t *testing.T) {
	s := newScene(t, "a")
	var calls []promise.Call
	for _, machine := range []string{"app-1", "app-2"} {
		s.assign(machine, false)
		s.fetch(machine, 0)
		s.now += time.Second
		s.out.Add(promise.Effect{ID: "a", At: s.now, Machine: machine})
		calls = append(calls, promise.Call{At: s.now, Machine: machine, Status: 200, Effect: true})
		s.leave(machine)
	}
	s.check.Calls = func(string) []promise.Call { return calls }
	f := s.broken(promise.Once)
	if !strings.Contains(f.Advice.Text, "before giving up") || f.Advice.Cause != "not-idempotent" {
		t.Errorf("%+v", f.Advice)
	}
}

func TestAZombieIsToldInTheOrderOfTheDeliveries(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.fault("pause app-1 for 3s", 3*time.Second)
	s.fact("n1", view.GroupMemberRemoved{Group: "g", ID: "app-1", Why: "expired"})
	s.assign("app-2", false)
	s.fetch("app-2", 1)
	s.out.Add(promise.Effect{ID: "b", At: s.now + time.Second, Machine: "app-2"})
	s.out.Add(promise.Effect{ID: "b", At: s.now + 2*time.Second, Machine: "app-1"})
	tells(t, s.broken(promise.Once), "consumed app-1 in-0@1 g\n", "fault pause app-1", "member-removed app-1", "consumed app-2 in-0@\\d( g)? again", "processed app-2", "processed app-1", "fix not-idempotent app-1")
}
