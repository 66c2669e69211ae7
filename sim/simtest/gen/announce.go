package gen

import (
	"testing"

	"pgregory.net/rapid"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

// announce prints and saves a failure that rapid's search has found. rapid does both only after shrinking, which an interrupt or
// the -timeout may cut short.
func announce(t *rapid.T, c property.Case, o property.Outcome) {
	test, isTest := c.Test.(*testing.T)
	if !isTest || c.Replay == "" { // the case is stored, or being shrunk
		return
	}
	s := streamOf(t)
	if !s.Persist { // rapid records the draws only when it repeats the failure
		if isOfRapid(o.Panic) {
			o.Text = property.Private(t, "failed").String() + "\n" + o.Faults
		}
		test.Cleanup(gotest.Announce(test, o.Text, gotest.Command("", test.Name())+" "+c.Replay))
	} else if gotest.Flag("rapid.nofailfile") != "true" {
		gotest.KeepUnshrunkDraws(test, s.Data)
	}
}
