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

func act(kind faults.RequestKind, text, class string) service.Reaction {
	when := faults.After
	if kind == faults.NamedRequest || kind == faults.LineReached {
		when = faults.Before
	}
	return service.Reaction{Service: "app", Machine: "app-1", Moment: faults.RequestFault{When: when, Kind: kind, Text: text}, Class: class, Node: "n1"}
}

func TestAReactionIsWhatAServiceDoesOnlyUnderFaults(t *testing.T) {
	o := &service.Observer{HasSecret: func(text string) bool { return strings.Contains(text, "sesame") }}
	now := clock.Duration(0)
	see := func(p service.Phase, acts ...service.Reaction) {
		o.Enter(p, now)
		for _, r := range acts {
			now += clock.Second
			r.At = now
			o.See(r)
		}
	}
	const logger = "12:00:01 INFO com.example.billing.consumer.OrderListener.onOrderReceived - "
	started, join := act(faults.LinePrinted, "started as pid 7", ""), act(faults.NamedRequest, "JoinGroup", "join-group")
	see(service.Starting, started, join, act(faults.LineReached, "a.py:1", ""))
	see(service.Working, act(faults.LinePrinted, logger+"billed rec-1", ""), act(faults.NamedRequest, "Produce invoices", "produce"), act(faults.NamedRequest, "POST /charge/rec-1?x=a", ""),
		act(faults.LineReached, "a.py:5", ""))
	see(service.Faulty, act(faults.LinePrinted, "started as pid 9", ""), join, join, act(faults.LinePrinted, logger+"billed rec-77", ""), act(faults.LinePrinted, logger+"lost rec-78", ""),
		act(faults.LinePrinted, "login with sesame", ""), act(faults.NamedRequest, "Produce invoices", "produce"), act(faults.NamedRequest, "Produce dead", "produce"),
		act(faults.NamedRequest, "POST /charge/rec-9?x=b", ""), act(faults.NamedRequest, "POST /refund/rec-9", ""), act(faults.StatementSent, "ROLLBACK", ""),
		act(faults.LineReached, "a.py:5", ""), act(faults.LineReached, "a.py:9", ""))
	see(service.Over, act(faults.Exited, "", ""))
	want := []string{"request JoinGroup", `output "consumer.OrderListener.onOrderReceived - lost"`, `request "Produce dead"`, `request "POST /refund/"`, "statement ROLLBACK", "line a.py:9"}
	if got := xslices.Map(o.Reactions(), service.Reaction.String); !slices.Equal(got, want) || !slices.Equal(o.Lines("app"), []string{"a.py:5"}) {
		t.Errorf("%q, want %q; the lines of its work are %q", got, want, o.Lines("app"))
	}
}

func TestAHandlerStandsForTheOutputThatComesWithIt(t *testing.T) {
	o := &service.Observer{HasSecret: func(string) bool { return false }}
	o.Enter(service.Faulty, 0)
	handler := act(faults.LineReached, "a.py:8", "")
	handler.Handler = true
	for _, r := range []service.Reaction{act(faults.LinePrinted, "timed out", ""), handler, act(faults.LineReached, "a.py:9", ""), act(faults.LinePrinted, "Traceback", "")} {
		o.See(r)
	}
	if got := o.Reactions(); len(got) != 1 || !got[0].Handler {
		t.Errorf("%v", got)
	}
}

// reactingSearch runs the stages for a service that enters a handler and aborts 2.5 s after each fault has begun.
func reactingSearch(t *testing.T) (s *service.Search, run func(service.Situation), aimed []service.Situation) {
	setting, m := shop(service.AllFaults)
	setting.Endpoint = "endpoint"
	s = &service.Search{Setting: setting, Map: m, Seed: 1, Selection: service.Selection{service.WholeList}}
	run = func(x service.Situation) {
		if read := parse(t, x.Round.String())[0]; read.String() != x.Round.String() {
			t.Errorf("%s: %v is read as %v", x.Name, x.Round, read)
		}
		handler, abort, tick := act(faults.LineReached, "a.py:8", ""), act(faults.NamedRequest, "EndTxn abort", "end-txn"), act(faults.LinePrinted, "tick", "")
		handler.Handler, handler.At, abort.At = true, clock.Duration(x.Round[0].At)+2500*clock.Millisecond, clock.Duration(x.Round[0].At)+3*clock.Second
		b := service.Behaviour{Reactions: []service.Reaction{handler, abort, tick}, Ended: clock.Duration(faults.Schedule(x.Round).End())}
		if x.Round[0].Action == service.Silence {
			b.Reactions = []service.Reaction{tick}
		} else if x.Round[0].Until.Kind == faults.GaveUp {
			b.Reactions, b.Outlasted = nil, true
		}
		s.Passed(x, "", &service.Map{Behaviour: b})
	}
	for stage := range s.Stages() {
		for _, x := range stage.Situations {
			run(x)
		}
		aimed = append(aimed, xslices.Filter(stage.Situations, func(x service.Situation) bool { return s.Coverage.Of(x).Aimed })...)
	}
	return s, run, aimed
}

func TestASearchReportsReactionsAndAimsAtNone(t *testing.T) {
	s, _, aimed := reactingSearch(t)
	if got := s.Map.Services[0].Reactions; len(aimed) > 0 || !slices.Contains(got, "line a.py:8") {
		t.Errorf("the map has %q, and the search aims %q", got, names(aimed))
	}
	if text := s.Coverage.Text(s.Map, strings.ToUpper); !strings.Contains(text, "app: db unavailable for minutes: the service did not react to the fault within 30 minutes") {
		t.Error(text)
	}
}

func TestAFurtherSearchRepeatsAndHasOnlyWhatCorrectServicesSurvive(t *testing.T) {
	draw := func() (list []string) {
		s, run, _ := reactingSearch(t)
		s.Kept = []service.Round{parse(t, "1s kill app-1 for 77s")[0], parse(t, "1s clockahead app-1 by 77s for 3s")[0]}
		for range 400 {
			x, ok := s.Next()
			isBroker := func(f faults.Fault) bool {
				return f.Action == faults.Kill && s.Setting.KindOf(f) == service.Brokers && f.For > 2*clock.Second
			}
			isListed := s.Coverage.Of(x) != nil
			if !ok || x.Advisory || !isListed && xslices.Count(x.Round, isBroker) > 1 {
				t.Fatalf("%v, %s: %v", ok, x.Name, x.Round)
			}
			run(x)
			list = append(list, x.Round.String())
		}
		return list
	}
	first := draw()
	all := strings.Join(first, "\n")
	if !slices.Equal(first, draw()) || len(xslices.Union(first)) != len(first) || !strings.Contains(all, "for 77s") || strings.Contains(all, "clockahead") {
		t.Error(all)
	}
}
