package service

import (
	"testing"

	"trial/clock"
)

func TestFaultsFollowThePace(t *testing.T) {
	sink, committer := Pace{Effects: 2 * clock.Minute}, Pace{Commits: 2 * clock.Minute}
	for _, c := range []struct {
		pace       Pace
		text, want string // want is "" if nothing changes
	}{
		{PaceOf(clock.Second, 5*clock.Second), "0s kill {A} after commit for 1s", ""},
		{sink, "0s kill {A} after commit for 1s; 9s stop {A} for 1s", "0s kill {A} after commit within 141s for 1s; 144s stop {A} for 1s"},
		{sink, "0s hold produce from {A} for 7s; 6.5s kill {A} for 1s", "0s hold produce from {A} for 127s; 126.5s kill {A} for 1s"},
		{sink, "0s cut {A} | db for 9s; 0s fulldisk {A} for 8s", "0s cut {A} | db for 129s; 0s fulldisk {A} for 128s"},
		{sink, "0s deny write to {A} for 60s", "0s deny write to {A} for 180s"},
		{sink, "0s pause {A} before send for 9s; 7s kill {A} for 1s", "0s pause {A} before send within 141s for 144s; 142s kill {A} for 1s"},
		{sink, "0s kill n1 for 12s; 1s hold fetch from {A} for 6s", ""},
		{committer, "0s kill {A} before send for 1s; 0s cut {A} | db for 9s", ""},
		{committer, "0s hold offset-commit from {A} for 6s", "0s hold offset-commit from {A} for 126s"},
		{Pace{Effects: clock.Hour}, "0s kill {A} before send for 90m", "0s kill {A} before send within 1086s for 90m"},
	} {
		s := &Service{Machines: []string{"app-1"}, Peers: []Peer{{Name: "db"}}, Pace: c.pace}
		if c.want == "" {
			c.want = c.text
		}
		if got, want := s.Paced(s.roundOf(c.text, 0)).String(), s.roundOf(c.want, 0).String(); got != want {
			t.Errorf("%v: %s, want %s", c.pace, got, want)
		}
	}
}

func TestOnlyAPaceBeyondTheLimitIsAShortfall(t *testing.T) {
	if len(PaceOf(LongestPace+clock.Second, 0).Shortfalls()) != 0 || len(PaceOf(20*clock.Minute, 0).Shortfalls()) != 1 {
		t.Error("the limit is not a quarter of an hour")
	}
}

func TestDenseRoundsFollowThePace(t *testing.T) {
	rounds := func(p Pace) (all Schedule) {
		s, m := shop(AllFaults)
		m.SetPace(p)
		for _, x := range (&Search{Setting: s, Map: m, Seed: 1}).dense().listed {
			all = append(all, x.Round)
		}
		return all
	}
	if slow := rounds(Pace{Effects: 2 * clock.Minute}).String(); slow == rounds(Pace{}).String() {
		t.Errorf("no fault waits for the service: %s", slow)
	}
}
