package unittests_test

import (
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func TestFaultsFollowThePace(t *testing.T) {
	sink, committer := service.Pace{Effects: 2 * clock.Minute}, service.Pace{Commits: 2 * clock.Minute}
	for _, c := range []struct {
		pace       service.Pace
		text, want string // want is "" if nothing changes
	}{
		{service.PaceOf(clock.Second, 5*clock.Second), "0s kill app-1 after commit for 1s", ""},
		{sink, "0s kill app-1 after commit for 1s; 9s stop app-1 for 1s", "0s kill app-1 after commit within 141s for 1s; 144s stop app-1 for 1s"},
		{sink, "0s hold produce from app-1 for 7s; 6.5s kill app-1 for 1s", "0s hold produce from app-1 for 127s; 126.5s kill app-1 for 1s"},
		{sink, "0s cut app-1 | db for 9s; 0s fulldisk app-1 for 8s", "0s cut app-1 | db for 129s; 0s fulldisk app-1 for 128s"},
		{sink, "0s deny write to app-1 for 60s", "0s deny write to app-1 for 180s"},
		{sink, "0s pause app-1 before send for 9s; 7s kill app-1 for 1s", "0s pause app-1 before send within 141s for 144s; 142s kill app-1 for 1s"},
		{sink, "0s kill n1 for 12s; 1s hold fetch from app-1 for 6s", ""},
		{committer, "0s kill app-1 before send for 1s; 0s cut app-1 | db for 9s", ""},
		{committer, "0s hold offset-commit from app-1 for 6s", "0s hold offset-commit from app-1 for 126s"},
		{service.Pace{Effects: clock.Hour}, "0s kill app-1 before send for 90m", "0s kill app-1 before send within 1086s for 90m"},
	} {
		s := &service.Service{Machines: []string{"app-1"}, Peers: []service.Peer{{Name: "db"}}, Pace: c.pace}
		if c.want == "" {
			c.want = c.text
		}
		if got, want := s.Paced(parse(t, c.text)[0]).String(), parse(t, c.want).String(); got != want {
			t.Errorf("%v: %s, want %s", c.pace, got, want)
		}
	}
}

func TestOnlyAPaceBeyondTheLimitIsAShortfall(t *testing.T) {
	if len(service.PaceOf(service.LongestPace+clock.Second, 0).Shortfalls()) != 0 || len(service.PaceOf(20*clock.Minute, 0).Shortfalls()) != 1 {
		t.Error("the limit is not a quarter of an hour")
	}
}

func TestDenseRoundsFollowThePace(t *testing.T) {
	s := shopSearch(service.WholeList, service.Shard{})
	s.Map.SetPace(service.Pace{Effects: 2 * clock.Minute})
	if slow := textOf(xslices.Filter(s.Selected(), isDense)); slow == textOf(denseRounds()) {
		t.Errorf("no fault waits for the service: %s", slow)
	}
}
