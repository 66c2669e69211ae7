package shop

import (
	"testing"

	"example.com/ownengine"
	"pgregory.net/rapid"

	"trial/sim/trialrun"
	"trial/sim/trialtest"
	"trial/sim/trialtest/gen"
)

func TestRapidRunsAnotherSystem(t *testing.T) {
	fewCases(t)
	runs := 0
	cfg := trialtest.Config{Each: func(*trialrun.Result) { runs++ }}
	rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, ownengine.System(false)) })
	equal(t, "the runs", runs, 5)
}
