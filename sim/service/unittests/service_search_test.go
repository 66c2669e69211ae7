package unittests_test

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func TestASearchTriesAgainWhatItHasNotReached(t *testing.T) {
	setting, m := shop(service.AllFaults)
	s := &service.Search{Setting: setting, Map: m, Seed: 1, Selection: service.Selection{service.LikelyList}}
	var missed service.Situation
	var again, added, odd int
	for stage := range s.Stages() {
		for _, x := range stage.Situations {
			switch f := x.Round[0]; {
			case stage.Optional && x.Advisory:
				odd++
				s.Failed(x, "it crashes", "", "simrun try")
			case stage.Optional || x.Advisory:
				t.Errorf("%s is in the wrong stage", x.Name)
			case missed.Name == "":
				missed = x
				s.Passed(x, "no moment", &service.Map{Services: []service.Service{{Name: "app", Peers: []service.Peer{{Name: "cache", Calls: 1}}}}})
			case !stage.History:
				s.Passed(x, "", nil)
			case x.Name == missed.Name && f.Left[0] != missed.Round[0].Left[0] && f.Request.Within == 65*clock.Second:
				again++
			case strings.Contains(x.Name, "cache"):
				added++
			default:
				t.Errorf("%s is tried again: %v", x.Name, x.Round)
			}
		}
	}
	if again != 1 || added == 0 || odd < 5 || xslices.Count(s.Coverage, service.Result.Apart) != odd {
		t.Errorf("%d again, %d added, %d odd: %v", again, added, odd, s.Coverage.Tallies())
	}
}

func TestASearchInWhichNothingOccurredHasAGap(t *testing.T) {
	missed, odd := service.Result{Family: service.Ends, Result: service.NotReached}, service.Result{Family: service.OddInput, Result: service.Occurred, Advisory: true}
	for _, c := range []struct {
		service.Coverage
		want string
	}{
		{service.Coverage{{Family: service.Ends, Result: service.NotTried}}, "no fault scenario ran, because none of the selected scenarios applies to these services"},
		{service.Coverage{missed, missed, odd}, "2 fault scenarios ran, but none happened as planned"},
		{service.Coverage{missed, {Family: service.Pairs, Result: service.Occurred}}, ""},
		{service.Coverage{odd}, ""},
	} {
		if got := c.Gap(); got != c.want {
			t.Errorf("%v: %q, want %q", c.Coverage, got, c.want)
		}
	}
}

func TestTheShortListIsBoundedAndKeepsEachFamilyOfEachService(t *testing.T) {
	s, m := shop(service.AllFaults)
	for _, name := range []string{"a", "b", "c", "d"} {
		other := m.Services[0]
		other.Name = name
		m.Services = append(m.Services, other)
	}
	short := xslices.Filter(s.Situations(m, 1, false), service.Situation.Likely)
	shares := xslices.Union(xslices.Map(short, func(x service.Situation) string { return x.Service + " " + string(x.Family) }))
	if len(short) != 150 || len(shares) != 5*10+5+3 {
		t.Errorf("%d situations of %q", len(short), shares)
	}
}

func TestAPowerFailureShrinksToAKill(t *testing.T) {
	got, runs := shrinkTo(service.Failure{Schedule: parse(t, "1.23s power app-1 for 3s")}, 20, "app-1")
	if got.String() != "1.23s kill app-1 for 3s" || runs != 2 {
		t.Errorf("%v after %d runs", got, runs)
	}
}

func TestRandomRoundsRefuseCallsOnlyWithAnEndpoint(t *testing.T) {
	s, _ := shop(service.AllFaults)
	for _, s.Endpoint = range []string{"", "endpoint"} {
		if text := s.Draw(1, 10).String(); strings.Contains(text, "refuse call at endpoint with") != (s.Endpoint != "") {
			t.Errorf("with the endpoint %q: %s", s.Endpoint, text)
		}
	}
}

func TestASituationWithoutACheckedPromiseHasNotPassed(t *testing.T) {
	s, x := &service.Search{Map: &service.Map{}}, service.Situation{Family: service.Ends, Name: "kill"}
	s.Admit(x)
	s.Passed(x, "", nil)
	s.Unchecked(x, "suspended")
	if text := s.Coverage.Text(s.Map, nil); !strings.Contains(text, "0 of 1 fault scenarios happened as planned and passed (replica-ends 0 of 1); in 1 no guarantee") {
		t.Error(text)
	}
}
