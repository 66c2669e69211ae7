package cluster

import "testing"

func TestMinimalShrinkingGoesBeyondItsBudget(t *testing.T) {
	p, err := Draw(1, Options{})
	if err != nil {
		t.Fatal(err)
	}
	needed := p.Faults[len(p.Faults)/2].String()
	small, _, _ := ShrinkWith(p, ShrinkOptions{Budget: 2, Minimal: true, KeepTimes: true, Run: func(p Plan) Result {
		for _, f := range p.Faults {
			if f.String() == needed {
				return Result{Plan: p, Verdict: Failed}
			}
		}
		return Result{Plan: p, Verdict: Pass}
	}})
	if len(p.Faults) < 5 || len(small.Faults) != 1 {
		t.Errorf("%d faults shrunk to %d", len(p.Faults), len(small.Faults))
	}
}
