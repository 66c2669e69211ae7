package unittests_test

import (
	"strings"
	"testing"
	"time"

	"trial/sim/report/recording"
	"trial/sim/service/promise"
)

func TestTheHeadlineTellsAStallFromALoss(t *testing.T) {
	for want, play := range map[string]func(*scene){
		"processing stalled, and 3 of 3 records are still waiting (none is lost). For example, in-0@0 (partition 0, offset 0, ": func(s *scene) {
			s.assign("app-1", true)
			s.fetch("app-1", 0)
		},
		"1 record was lost (and 2 more not processed yet)": func(s *scene) {
			s.assign("app-1", true)
			s.fetch("app-1", 0)
			s.commit("app-1", 1, 0)
			s.fault("kill app-1 for 1s", time.Second)
		},
		"3 of 3 records were lost": func(s *scene) {
			s.assign("app-1", true)
			s.fetch("app-1", 0)
			s.commit("app-1", 3, 0)
		},
	} {
		s := newScene(t, "a", "b", "c")
		play(s)
		f := s.broken(promise.AtLeastOnce)
		if !strings.Contains(f.Headline, want) || (f.Codes()[0] == "still-waiting") != strings.Contains(want, "stalled") {
			t.Errorf("got %q with the codes %v, want %q", f.Headline, f.Codes(), want)
		}
	}
}

func TestAStallDoesNotVouchForRecordsThatMayBeGone(t *testing.T) {
	s := newScene(t, "a", "b")
	s.assign("app-1", true)
	s.fetch("app-1", 0)
	s.w.Deletions = append(s.w.Deletions, recording.BrokerEvent{})
	if f := s.broken(promise.AtLeastOnce); !strings.Contains(f.Headline, "still waiting") || strings.Contains(f.Headline, "none is lost") {
		t.Error(f.Headline)
	}
}
