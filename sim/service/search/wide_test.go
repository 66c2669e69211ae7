package search

import (
	"context"
	"testing"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

// bySize is an executor that loses a record in some kinds of runs.
type bySize struct {
	Executor
	calm, wide, usual bool
}

func (x bySize) Run(_ context.Context, a Attempt) *Outcome {
	fails := x.wide
	if len(a.Schedule.Shape()) == 0 {
		fails = x.usual
	} else if len(a.Schedule[0].WithoutShape()) == 0 {
		fails = x.calm
	}
	if fails {
		return &Outcome{Attempt: a, Rounds: 1, Result: Fail, Failure: Failure{Key: "lost", Mistake: loss}}
	}
	return &Outcome{Attempt: a, Rounds: 1, Result: Pass}
}

func TestTheUsualSizeDecidesWhereTheWideOneCannot(t *testing.T) {
	x := service.Situation{Name: "a kill", Round: service.Round{{Action: faults.Kill}}, Size: service.Round{{Action: service.StartWith, Detail: "8 brokers"}}}
	old := loss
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
		s := &Search{Plan: Plan{Mistakes: c.accepted}, Executor: c.fails}
		o := s.Confirmed(t.Context(), At(x, 1, Judging))
		if o.isGreen() != c.green || (s.Unfit() != "") != c.fails.calm {
			t.Errorf("%s: green is %v, with the note %q", name, o.isGreen(), s.Unfit())
		}
	}
}

// byRun is an executor with one function.
type byRun struct {
	Executor
	fails func(Attempt) *baseline.Entry
}

func (x byRun) Run(_ context.Context, a Attempt) *Outcome {
	if e := x.fails(a); e != nil {
		return &Outcome{Attempt: a, Rounds: 1, Result: Fail, Failure: Failure{Key: "lost", Mistake: *e}}
	}
	return &Outcome{Attempt: a, Rounds: 1, Result: Pass}
}

var wideKill = service.Situation{Name: "a kill", Round: service.Round{{Action: faults.Kill}},
	Size: service.Round{{Action: service.StartWith, Detail: "8 brokers"}, {Action: service.StartWith, Detail: "30 partitions"}}}

func TestALibraryThatFailsWithManyBrokersStillGetsManyPartitions(t *testing.T) {
	s := &Search{Executor: byRun{fails: func(a Attempt) *baseline.Entry {
		switch shape := a.Schedule.Shape(); {
		case len(shape) == 2:
			return &baseline.Entry{Known: "librdkafka-metadata-buffer"}
		case len(shape) == 1 && service.PartitionsOf(shape[0]) == 30 && len(a.Schedule[0]) > 1:
			return &loss
		}
		return nil
	}}}
	if o := s.Confirmed(t.Context(), At(wideKill, 1, Judging)); o.Result != Fail || o.Mistake.Known != "" || s.Unfit() == "" {
		t.Errorf("%+v, with the note %q", o, s.Unfit())
	}
}

func TestADeadlineIsCheckedAtTheUsualSize(t *testing.T) {
	s := &Search{Plan: Plan{HasDeadline: true}, Executor: bySize{usual: true}}
	if o := s.Confirmed(t.Context(), At(wideKill, 1, Judging)); o.Result != Fail {
		t.Errorf("%+v", o)
	}
}
