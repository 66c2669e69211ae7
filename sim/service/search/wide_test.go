package search

import (
	"context"
	"testing"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/mistakes"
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
		accepted mistakes.List
		green    bool
	}{
		"a mistake of the wide cluster":           {bySize{wide: true}, nil, false},
		"it relies on its size":                   {bySize{calm: true, wide: true}, nil, true},
		"it relies on its size, and is wrong":     {bySize{calm: true, wide: true, usual: true}, nil, false},
		"only the size shows an accepted mistake": {bySize{wide: true}, mistakes.List{old}, true},
		"an accepted mistake has spread":          {bySize{wide: true, usual: true}, mistakes.List{old}, false},
	} {
		s := &Search{Plan: Plan{Mistakes: c.accepted}, Executor: c.fails}
		o := s.Confirmed(t.Context(), At(x, 1, Judging))
		if o.isGreen() != c.green || (s.Unfit() != "") != c.fails.calm {
			t.Errorf("%s: green is %v, with the note %q", name, o.isGreen(), s.Unfit())
		}
	}
}
