package unittests_test

import (
	"context"
	"testing"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
)

// bySize is an executor that loses a record in some kinds of runs.
type bySize struct {
	search.Executor
	calm, wide, usual bool
}

func (x bySize) Run(_ context.Context, a search.Attempt) *search.Outcome {
	fails := x.wide
	if len(a.Schedule.Shape()) == 0 {
		fails = x.usual
	} else if len(a.Schedule[0].WithoutShape()) == 0 {
		fails = x.calm
	}
	if fails {
		return &search.Outcome{Attempt: a, Rounds: 1, Result: search.Fail, Failure: search.Failure{Key: "lost", Mistake: scriptedLoss}}
	}
	return &search.Outcome{Attempt: a, Rounds: 1, Result: search.Pass}
}

func TestTheUsualSizeDecidesWhereTheWideOneCannot(t *testing.T) {
	x := service.Situation{Name: "a kill", Round: service.Round{{Action: faults.Kill}}, Size: service.Round{{Action: service.StartWith, Detail: "8 brokers"}}}
	old := scriptedLoss
	old.Accepted, old.Situations = "for now", []string{"another kill"}
	for name, c := range map[string]struct {
		fails    bySize
		accepted baseline.List
		green    bool
	}{
		"a mistake of the wide cluster":           {bySize{wide: true}, nil, false},
		"it relies on its size":                   {bySize{calm: true, wide: true}, nil, true},
		"it relies on its size, and is wrong":     {bySize{calm: true, wide: true, usual: true}, nil, false},
		"only the size shows an accepted mistake": {bySize{wide: true}, baseline.List{old}, true},
		"an accepted mistake has spread":          {bySize{wide: true, usual: true}, baseline.List{old}, false},
	} {
		s := &search.Search{Plan: search.Plan{Mistakes: c.accepted}, Executor: c.fails}
		o := s.Confirmed(t.Context(), search.At(x, 1, search.Judging))
		if isGreen := o.Result == search.Pass || o.EndAccepted; isGreen != c.green || (s.Unfit() != "") != c.fails.calm {
			t.Errorf("%s: green is %v, with the note %q", name, isGreen, s.Unfit())
		}
	}
}

// byRun is an executor with one function.
type byRun struct {
	search.Executor
	fails func(search.Attempt) *baseline.Entry
}

func (x byRun) Run(_ context.Context, a search.Attempt) *search.Outcome {
	if e := x.fails(a); e != nil {
		return &search.Outcome{Attempt: a, Rounds: 1, Result: search.Fail, Failure: search.Failure{Key: "lost", Mistake: *e}}
	}
	return &search.Outcome{Attempt: a, Rounds: 1, Result: search.Pass}
}

var wideKill = service.Situation{Name: "a kill", Round: service.Round{{Action: faults.Kill}},
	Size: service.Round{{Action: service.StartWith, Detail: "8 brokers"}, {Action: service.StartWith, Detail: "30 partitions"}}}

func TestALibraryThatFailsWithManyBrokersStillGetsManyPartitions(t *testing.T) {
	s := &search.Search{Executor: byRun{fails: func(a search.Attempt) *baseline.Entry {
		switch shape := a.Schedule.Shape(); {
		case len(shape) == 2:
			return &baseline.Entry{Known: "librdkafka-metadata-buffer"}
		case len(shape) == 1 && service.PartitionsOf(shape[0]) == 30 && len(a.Schedule[0]) > 1:
			return &scriptedLoss
		}
		return nil
	}}}
	if o := s.Confirmed(t.Context(), search.At(wideKill, 1, search.Judging)); o.Result != search.Fail || o.Mistake.Known != "" || s.Unfit() == "" {
		t.Errorf("%+v, with the note %q", o, s.Unfit())
	}
}

func TestADeadlineIsCheckedAtTheUsualSize(t *testing.T) {
	s := &search.Search{Plan: search.Plan{HasDeadline: true}, Executor: bySize{usual: true}}
	if o := s.Confirmed(t.Context(), search.At(wideKill, 1, search.Judging)); o.Result != search.Fail {
		t.Errorf("%+v", o)
	}
}
