package unittests_test

import (
	"regexp"
	"testing"

	"trial/faults/catalog"
	"trial/sim/service"
)

func TestRoundsBeginWithKillsAtMomentsAndThenHaveEachForm(t *testing.T) {
	s := &service.Setting{Machines: []string{"app"}, Dependencies: []string{"db"}, Brokers: 3, Kinds: []string{service.AllFaults}}
	for seed := range uint64(20) {
		for rounds, wanted := range map[int][]string{
			3:  {"kill app after commit", "kill app before commit", "kill app before send"},
			15: {"power db", "stop app", "stall app", "pause app before commit", `reset app \| rest after send`, `cut app \| \w+ for 1[23]\d`, `kill n\d`},
		} {
			text := s.Draw(seed, rounds).String()
			for _, want := range wanted {
				if !regexp.MustCompile(want).MatchString(text) {
					t.Errorf("no %q in %s", want, text)
				}
			}
		}
	}
}

func TestCoarseRoundsHaveNoStallAndNoFaultOfMinutes(t *testing.T) {
	s := &service.Setting{Machines: []string{"app"}, Brokers: 3, Kinds: []string{service.AllFaults}, Executor: catalog.RealTime}
	if text := s.Draw(1, 30).String(); regexp.MustCompile(`stall|for \d{3}`).MatchString(text) {
		t.Error(text)
	}
}
