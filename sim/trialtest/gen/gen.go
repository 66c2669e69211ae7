// Package gen runs a trialrun.System under rapid (pgregory.net/rapid), which generates the seeds and faults, shrinks failures and
// saves them in testdata/rapid:
//
//	func TestStoreWithRapid(t *testing.T) {
//		rapid.Check(t, func(t *rapid.T) { gen.Run(t, trialtest.Config{}, system) })
//	}
//
// Not here: seeds and fuzzing (sim/trialtest), Kafka clusters (sim/simtest/gen).
package gen

import (
	"slices"

	"pgregory.net/rapid"

	"trial/internal/text/escape"
	"trial/sim/internal/gotest"
	"trial/sim/trialrun"
	"trial/sim/trialtest"
	"trial/sim/trialtest/internal/describe"
	"trial/sim/trialtest/internal/guided"
)

// Run runs a system once, with a seed and up to eight faults that rapid draws. Draw your own parameters before the call, to build
// the system or Config.Options from them. rapid's flags replace the Config fields for seeds and shrinking.
func Run(t *rapid.T, cfg trialtest.Config, sys *trialrun.System) {
	t.Helper()
	seed := rapid.Uint16().Draw(t, "seed") // each attempt to shrink it is another run, so a few bits save time
	fault := rapid.SliceOfN(rapid.Byte(), guided.FaultBytes, guided.FaultBytes)
	choices := rapid.SliceOfN(fault, 0, guided.MostFaults).Draw(t, "faults")
	p, err := guided.Plan(sys, cfg.Options, uint64(seed), slices.Concat(choices...))
	if err == nil {
		err = guided.Check(cfg.WantFailure, cfg.SeedsFor)
	}
	if err != nil {
		t.Fatal(escape.Text(err.Error()))
	}
	run := sys.Run
	if seed%10 == 0 { // rapid prefers small seeds, and needs the same check whenever it repeats a case
		run = sys.Verify
	}
	r := run(p, trialrun.RunOptions{})
	if cfg.Each != nil {
		cfg.Each(&r)
	}
	if r.Failed() {
		t.Fatal(gotest.Text(describe.Of(&r, "")))
	}
}
