package report_test

import (
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/report/why"
)

// failing returns the recording of a run with an event in every millisecond.
func failing(events int) *recording.Recording {
	r := &recording.Recording{}
	r.Checked.Violations = []checks.Violation{{Rule: "L3"}}
	for i := range events {
		r.Facts = append(r.Facts, recording.Fact{At: clock.Instant(clock.Ms(int64(i + 1))), Fact: view.LogSynced{}})
	}
	r.Checked.Virtual = clock.Ms(int64(events))
	return r
}

func TestSearchFindsTheFirstTimeAfterWhichEveryFutureFails(t *testing.T) {
	for _, ms := range []int64{1, 2, 500, 999, 1000} {
		decided := clock.Instant(clock.Ms(ms))
		turn := why.Search(failing(1000), why.Options{Fails: func(b run.Branch) bool { return b.At > decided || b.Future == 1 && b.Quiet }})
		if turn.After.At != decided || turn.After.Fails != why.Futures {
			t.Errorf("decided at %v: the search returns %v", decided, turn.After)
		}
		if turn.Before.At >= decided || turn.Before.Fails != 1 || turn.Before.Of != why.Futures {
			t.Errorf("decided at %v: before it %+v", decided, turn.Before)
		}
		if turn.Runs > 150 {
			t.Errorf("%d runs for 1,000 events", turn.Runs)
		}
	}
}

func TestSearchOfAPlanThatAlwaysFails(t *testing.T) {
	turn := why.Search(failing(10), why.Options{Fails: func(run.Branch) bool { return true }})
	if turn.After.At != 0 || turn.Runs != why.Futures || !turn.Whole {
		t.Errorf("%+v", turn)
	}
}

func TestSearchStops(t *testing.T) {
	runs := 0
	turn := why.Search(failing(1000), why.Options{
		Fails: func(b run.Branch) bool { return b.At > 0 }, Progress: func(n int) { runs = n }, Stop: func() bool { return runs >= 10 },
	})
	if turn.Whole || turn.Runs > 11 {
		t.Errorf("%+v", turn)
	}
}

func TestMarkNamesTheDecisiveStep(t *testing.T) {
	at := func(ms int64) clock.Instant { return clock.Instant(clock.Ms(ms)) }
	s := explain.Story{Tone: explain.Broken, Steps: []explain.Step{{At: at(10), Text: "one."}, {At: at(20), Text: "two."}, {At: at(30), Text: "three."}, {At: at(40), Text: "wrong."}}}
	why.Mark(&s, failing(50), why.Options{Fails: func(b run.Branch) bool { return b.At > at(15) }})
	if s.Steps[0].Text != "one." || s.Steps[1].Text != "two. From here on, the failure was inevitable." || s.Steps[2].Text != "three." {
		t.Errorf("%+v", s.Steps)
	}
}
