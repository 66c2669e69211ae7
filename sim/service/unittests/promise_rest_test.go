package unittests_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestOnlyIDsThatChangeTheirMachineAgainAndAgainAreFencing(t *testing.T) {
	s := newScene(t)
	claim := func(machine string) string {
		s.exchange(machine, 1, &kmsg.InitProducerIDRequest{TransactionalID: new("x")}, &kmsg.InitProducerIDResponse{})
		if f := s.w.EndlessRebalancing("p", s.w.Tap.Churn(), 0, 2, nil); f != nil {
			return f.Headline
		}
		return ""
	}
	for i := range 4 * 7 {
		if text := claim([]string{"app-1", "app-2"}[i/4%2]); text != "" {
			t.Fatalf("after %d changes: %s", i/4, text)
		}
	}
	if text := claim("app-2"); !strings.HasPrefix(text, `p: machines have fenced each other with transactional.id "x", 7 times`) {
		t.Errorf("%q", text)
	}
	if f := s.w.EndlessRebalancing("p", s.w.Tap.Churn(), s.now-10*time.Second, 2, nil); f != nil {
		t.Errorf("fencings during the faults count: %s", f.Text())
	}
}

// A check that gives up before a group has noticed its dead member would report records as lost that come later.
func TestAGroupIsSettledOnlyWhileAllItsMembersLive(t *testing.T) {
	s := newScene(t)
	const longestRestart = 30 * time.Second
	members := []view.GroupMember{{ID: "a"}, {ID: "b"}}
	beat := func(id string) {
		s.exchange(id, 3, &kmsg.HeartbeatRequest{Group: "g", MemberID: id}, &kmsg.HeartbeatResponse{})
	}
	check := func(when string, want bool) {
		t.Helper()
		_, rest := s.w.Quiet(s.now, true)
		if got := s.w.Settled(s.now); got != want || (rest < longestRestart) != want {
			t.Errorf("%s: settled is %v, and the wait takes %v", when, got, rest)
		}
	}
	beat("a")
	beat("b")
	s.w.AddFact(clock.Instant(s.now), "n1", view.GroupFormed{Group: "g", Members: members})
	check("without an assignment", false)
	s.w.AddFact(clock.Instant(s.now), "n1", view.GroupAssigned{Group: "g", Members: members})
	check("with an assignment", true)
	if _, rest := s.w.Quiet(s.now, false); rest < longestRestart {
		t.Errorf("a missing effect is awaited for only %v", rest)
	}
	s.now += promise.Heartbeats
	beat("a")
	check("with a silent member", false)
	s.w.AddFact(clock.Instant(s.now), "n1", view.GroupMemberRemoved{Group: "g", ID: "b"})
	s.w.AddFact(clock.Instant(s.now), "n1", view.GroupRebalanceStarted{Group: "g"})
	check("during the rebalance", false)
	s.w.AddFact(clock.Instant(s.now), "n1", view.GroupAssigned{Group: "g", Members: members[:1]})
	check("after it", true)
}

func TestOnlyAFaultSpoilsADeliveryOfAShareGroup(t *testing.T) {
	s := newScene(t)
	s.now = time.Hour
	const aftermath = 30 * time.Second
	s.fault("stop app-1 for 60s", time.Minute)
	for _, c := range []struct {
		machine  string
		after    time.Duration // from the fault to the delivery
		released bool
		want     bool
	}{
		{"app-2", 0, false, true},
		{"app-2", time.Minute + aftermath, false, true},
		{"app-2", time.Minute + aftermath + 1, false, false},
		{"app-1", -time.Minute, false, false},
		{"app-1", -time.Second, true, true},
		{"app-2", -time.Second, true, false},
		{"app-1", time.Minute, true, false},
	} {
		a := ledger.ShareDelivery{Machine: c.machine, At: s.now + c.after, Ended: s.now + c.after + 2*time.Second}
		if c.released {
			a.End.Cause = view.ShareReleased
		}
		if got := s.w.Spoiled(s.faults, a); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
