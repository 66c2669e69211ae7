package unittests_test

import (
	"testing"

	"trial/sim/brokers/nodelog"
	"trial/sim/cluster/world"
)

func TestAKnownBugNeedsItsSignsInOrderAndInOneIncarnation(t *testing.T) {
	const (
		leads      = "INFO [Broker id=2] Leader __transaction_state-2 with topic id Some(Ki3ez) starts at leader epoch 0 from offset 552"
		registered = "INFO [BrokerLifecycleManager id=2] Successfully registered broker 2 with broker epoch 552"
	)
	for _, c := range []struct {
		lines []string
		want  int
	}{
		{[]string{leads, "INFO other", registered, leads, registered}, 1},
		{[]string{registered, leads}, 0},
		{[]string{"ERROR Unable to load database on disk (QuorumPeer)", "java.io.EOFException"}, 1},
		{[]string{leads, "* n2 starts", registered}, 0},
	} {
		var o nodelog.Output
		for _, l := range c.lines {
			o.Add(0, map[string]world.LineKind{"* n2 starts": world.StartNote}[l], l)
		}
		if got := o.Suspects("n2"); len(got) != c.want {
			t.Errorf("%q: %q, want %d notes", c.lines, got, c.want)
		}
	}
}
