package promise

import (
	"testing"

	"trial/sim/service/identity"
)

func TestALossIsSilentOnlyIfTheRecordIsGone(t *testing.T) {
	gone, waiting := identity.Identity{Gone: true, Trail: identity.Trail{Lost: true}}, identity.Identity{Trail: identity.Trail{Lost: true}}
	for name, c := range map[string]struct {
		Failure
		want Harm
	}{
		"gone":                  {Failure{Kind: Lost, id: gone}, SilentLoss},
		"missing in a result":   {Failure{Kind: WrongResult, id: gone}, SilentLoss},
		"varied":                {Failure{Kind: Lost, id: gone, ofVaried: true}, OddLoss},
		"part of a varied unit": {Failure{Kind: Lost, id: gone, BelongsToOdd: true}, OddLoss},
		"late":                  {Failure{Kind: Lost, id: gone, check: &Check{Kind: Within}}, Standstill},
		"after a short wait":    {Failure{Kind: Lost, id: gone, check: &Check{Kind: AtLeastOnce, Late: " after a wait"}}, SilentLoss},
		"not committed":         {Failure{Kind: Lost, id: waiting}, Standstill},
		"repeated":              {Failure{Kind: Repeated}, WrongEffect},
		"crash loop":            {Failure{Kind: Crashing}, Restarts},
	} {
		if got := c.Harm(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got.Name(), c.want.Name())
		}
	}
}
