package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

var updateOfStock = service.Request{Class: service.EachStatement, Peer: "db", Text: `update "stock"`, Writes: true,
	Errors: []service.PeerError{{Name: "deadlock"}, {Name: "read-only"}, {Name: "conflict", Advisory: true}}}

func TestEachErrorOfAStatementHasARow(t *testing.T) {
	s, m := shop(service.AllFaults)
	m.Services[0].Peers[0].Requests = []service.Request{updateOfStock}
	for _, e := range updateOfStock.Errors {
		rows := xslices.Filter(s.Situations(m, 1, false), func(x service.Situation) bool { return x.Round[0].Error == e.Name })
		if len(rows) == 0 || rows[0].Advisory != e.Advisory || parse(t, rows[0].Round.String())[0][0].Text != updateOfStock.Text {
			t.Errorf("%s has the rows %v", e.Name, rows)
		}
	}
}

func TestTheSearchAimsAtHandlersThatNeverRan(t *testing.T) {
	setting, m := shop(service.AllFaults)
	guard := func(handler string, r service.Request, at clock.Duration) service.Guard {
		return service.Guard{Request: r, Service: "app", Machine: "app-1", Handler: handler, Line: "app.py:1", At: at}
	}
	m.Guards = []service.Guard{guard("app.py:5", updateOfStock, 0), guard("app.py:7", service.Request{Class: "produce"}, 0)}
	s := &service.Search{Setting: setting, Map: m, Seed: 1, Selection: service.Selection{service.LikelyList}}
	const parent, probe = "app: partitions move away and come back", `app: update "stock" fails before the handler at app.py:5`
	var aimed []service.Situation
	for stage := range s.Stages() {
		for _, x := range stage.Situations {
			b := service.Behaviour{Guards: m.Guards, Handled: []string{"app app.py:7"}}
			switch x.Name {
			case parent:
				b.Guards = []service.Guard{guard("app.py:9", service.Request{Class: "offset-commit"}, 3*clock.Second)}
			case probe:
				b.Handled = []string{"app app.py:5"}
				b.Reactions = []service.Reaction{{Service: "app", Handler: true, At: clock.Duration(x.Round[1].At) + clock.Second,
					Moment: faults.RequestFault{When: faults.Before, Kind: faults.LineReached, Text: "app.py:5"}}}
			}
			s.Passed(x, "", &service.Map{Behaviour: b})
			if s.Coverage.Of(x).Aimed {
				aimed = append(aimed, x)
			}
		}
	}
	want := []string{probe}
	for _, end := range []string{"the replica is killed", "the replica is stopped", "the partitions move"} {
		want = append(want, probe+" with read-only, and then "+end)
	}
	if !slices.Equal(names(aimed), append(want, parent+"; offset-commit fails before the handler at app.py:9 in an unusual way")) {
		t.Fatalf("it has tried %q", names(aimed))
	}
	if last := aimed[len(want)]; !last.Advisory || !strings.Contains(last.Round.String(), "before line app.py:1") {
		t.Errorf("the handler of the recovery gets %+v", last)
	}
	if again := s.Named(want[1], false); len(again) == 0 || again[0].Round.String() != aimed[1].Round.String() {
		t.Errorf("its name finds %v", again)
	}
}

func TestStatementsWithTheSameBeginningGetDifferentTexts(t *testing.T) {
	var o service.Observer
	for range 2 {
		claim, mark := o.TextFor("update t", []string{"set a =", "where id in"}), o.TextFor("update t", []string{"set a =", "where id ="})
		if claim != "update t" || mark != "where id =" {
			t.Errorf("the texts are %q and %q", claim, mark)
		}
	}
}
