package unittests_test

import (
	"testing"

	"trial/sim/service/promise"
)

func TestALossIsSilentOnlyIfTheRecordIsGone(t *testing.T) {
	missing := func(kind promise.Kind, late string, isCommitted bool) promise.Failure {
		s := started(t)
		if s.fetch("app-1", 1); isCommitted {
			s.commit("app-1", 2, 0)
		}
		s.check.Late = late
		return *s.broken(kind)
	}
	gone := missing(promise.AtLeastOnce, "", true)
	inResult, varied, part := gone, gone, gone
	inResult.Kind, part.BelongsToOdd = promise.WrongResult, true
	varied.TellVaried([]promise.Varied{{Record: gone.Record}}, 0)
	for name, c := range map[string]struct {
		promise.Failure
		want promise.Harm
	}{
		"gone":                  {gone, promise.SilentLoss},
		"missing in a result":   {inResult, promise.SilentLoss},
		"varied":                {varied, promise.OddLoss},
		"part of a varied unit": {part, promise.OddLoss},
		"late":                  {missing(promise.Within, "", true), promise.Standstill},
		"after a short wait":    {missing(promise.AtLeastOnce, " after a wait", true), promise.SilentLoss},
		"not committed":         {missing(promise.AtLeastOnce, "", false), promise.Standstill},
		"repeated":              {promise.Failure{Kind: promise.Repeated}, promise.WrongEffect},
		"crash loop":            {promise.Failure{Kind: promise.Crashing}, promise.Restarts},
	} {
		if got := c.Harm(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got.Name(), c.want.Name())
		}
	}
}
