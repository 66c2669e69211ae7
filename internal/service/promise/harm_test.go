package promise

import "testing"

func TestALossIsSilentOnlyIfTheRecordIsGone(t *testing.T) {
	committed, at := Trail{Lost: true, Release: &Release{}}, func(step Step) Story { return Story{Events: []Event{{Wrong: true, step: step}}} }
	for name, c := range map[string]struct {
		Failure
		want Harm
	}{
		"committed":             {Failure{Kind: Lost, trail: committed}, SilentLoss},
		"missing in a result":   {Failure{Kind: WrongResult, trail: committed}, SilentLoss},
		"skipped":               {Failure{Kind: Lost, trail: Trail{Lost: true, skipped: true}}, SilentLoss},
		"archived":              {Failure{Kind: Lost, trail: Trail{Lost: true}, Story: at(atRejection)}, SilentLoss},
		"varied":                {Failure{Kind: Lost, trail: committed, ofVaried: true}, OddLoss},
		"part of a varied unit": {Failure{Kind: Lost, trail: committed, BelongsToOdd: true}, OddLoss},
		"late":                  {Failure{Kind: Lost, trail: committed, check: &Check{Kind: Within}}, Standstill},
		"after a short wait":    {Failure{Kind: Lost, trail: committed, check: &Check{Kind: AtLeastOnce, Late: " after a wait"}}, SilentLoss},
		"not committed":         {Failure{Kind: Lost, trail: Trail{Lost: true, Kept: true}, Story: at(atOutput)}, Standstill},
		"behind a transaction":  {Failure{Kind: Lost, trail: Trail{Lost: true}, Story: at(atDelivery)}, Standstill},
		"repeated":              {Failure{Kind: Repeated}, WrongEffect},
		"crash loop":            {Failure{Kind: Crashing}, Restarts},
	} {
		if got := c.Harm(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got.Name(), c.want.Name())
		}
	}
}
