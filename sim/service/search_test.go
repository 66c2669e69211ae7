package service

import (
	"strings"
	"testing"

	"trial/internal/data/xslices"
)

func TestASearchTriesAgainWhatItHasNotReached(t *testing.T) {
	setting, m := shop(AllFaults)
	s := &Search{Setting: setting, Map: m, Seed: 1, Selection: Selection{LikelyList}}
	var missed Situation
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
				s.Passed(x, "no moment", &Map{Services: []Service{{Name: "app", Peers: []Peer{{Name: "cache", Calls: 1}}}}})
			case !stage.History:
				s.Passed(x, "", nil)
			case x.Name == missed.Name && f.Left[0] != missed.Round[0].Left[0] && f.Request.Within == longWait:
				again++
			case strings.Contains(x.Name, "cache"):
				added++
			default:
				t.Errorf("%s is tried again: %v", x.Name, x.Round)
			}
		}
	}
	if again != 1 || added == 0 || odd < 5 || xslices.Count(s.Coverage, Result.Apart) != odd {
		t.Errorf("%d again, %d added, %d odd: %v", again, added, odd, s.Coverage.Tallies())
	}
}

func TestASearchInWhichNothingOccurredHasAGap(t *testing.T) {
	missed, odd := Result{Family: Ends, Result: NotReached}, Result{Family: OddInput, Result: Occurred, Advisory: true}
	for _, c := range []struct {
		Coverage
		want string
	}{
		{Coverage{{Family: Ends, Result: NotTried}}, "no fault scenario ran, because none of the selected scenarios applies to these services"},
		{Coverage{missed, missed, odd}, "2 fault scenarios ran, but none happened as planned"},
		{Coverage{missed, {Family: Pairs, Result: Occurred}}, ""},
		{Coverage{odd}, ""},
	} {
		if got := c.Gap(); got != c.want {
			t.Errorf("%v: %q, want %q", c.Coverage, got, c.want)
		}
	}
}

func TestTheShortListIsBoundedAndKeepsEachFamilyOfEachService(t *testing.T) {
	s, m := shop(AllFaults)
	for _, name := range []string{"a", "b", "c", "d"} {
		other := m.Services[0]
		other.Name = name
		m.Services = append(m.Services, other)
	}
	short := xslices.Filter(s.Situations(m, 1, false), Situation.Likely)
	shares := xslices.Union(xslices.Map(short, func(x Situation) string { return x.Service + " " + string(x.Family) }))
	if len(short) != mostLikely || len(shares) != 5*10+5+3 {
		t.Errorf("%d situations of %q", len(short), shares)
	}
}

func TestAPowerFailureShrinksToAKill(t *testing.T) {
	got, runs := shrinkTo(Failure{Schedule: parse(t, "1.23s power app-1 for 3s")}, 20, "app-1")
	if got.String() != "1.23s kill app-1 for 3s" || runs != 2 {
		t.Errorf("%v after %d runs", got, runs)
	}
}

func TestRandomRoundsRefuseCallsOnlyWithAnEndpoint(t *testing.T) {
	s, _ := shop(AllFaults)
	for _, s.Endpoint = range []string{"", "endpoint"} {
		if text := s.Draw(1, 10).String(); strings.Contains(text, "refuse call at endpoint with") != (s.Endpoint != "") {
			t.Errorf("with the endpoint %q: %s", s.Endpoint, text)
		}
	}
}

func TestASituationWithoutACheckedPromiseHasNotPassed(t *testing.T) {
	s, x := &Search{Map: &Map{}}, Situation{Family: Ends, Name: "kill"}
	s.admit([]Situation{x})
	s.Passed(x, "", nil)
	s.Unchecked(x, "suspended")
	if text := s.Coverage.Text(s.Map, nil); !strings.Contains(text, "0 of 1 fault scenarios happened as planned and passed (replica-ends 0 of 1); in 1 no guarantee") {
		t.Error(text)
	}
}
