package promise

import (
	"testing"
	"time"

	"trial/engine/kafka/view"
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
		"a crash":          {func(s *scene) { s.check.Crashes = []Crash{{s.now + 2*time.Second, "app-1", "exit status 1"}} }, false},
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
		f := s.broken(Once)
		tells(t, f, "in-0 was revoked from app-1", "app-2 received it again")
		want := Failure{Replica: "app-2", Advice: Advice{Cause: noTransaction}}
		if c.blamed {
			tells(t, f, "without committing offset 2")
			want = Failure{Replica: "app-1", Advice: Advice{Cause: noFinalCommit}}
		}
		if f.Replica != want.Replica || f.Advice.Cause != want.Advice.Cause || f.Service != "app" {
			t.Errorf("%s: %s is blamed with %+v", name, f.Replica, f.Advice)
		}
	}
}

func TestAZombieIsToldInTheOrderOfTheDeliveries(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.fault("pause app-1 for 3s", 3*time.Second)
	s.fact("n1", view.GroupMemberRemoved{Group: "g", ID: "app-1", Why: "expired"})
	s.assign("app-2", false)
	s.fetch("app-2", 1)
	s.out.Add(Effect{ID: "b", At: s.now + time.Second, Machine: "app-2"})
	s.out.Add(Effect{ID: "b", At: s.now + 2*time.Second, Machine: "app-1"})
	tells(t, s.broken(Once), "app-1 received it as", "fault: pause app-1", "removed app-1", "app-2 received it again", "app-2 processed", "app-1 processed", "right: app-1")
}
