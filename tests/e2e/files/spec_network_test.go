package files

import (
	"testing"

	"trial/clock"
	"trial/sim/service/spec"
)

func TestNoSeedClosesAConnectionInAShortCut(t *testing.T) {
	for seed := range uint64(4) {
		p, err := (&spec.Spec{Brokers: 3}).Plan(seed)
		if err != nil || p.Net.TCPTimeout != clock.Minute {
			t.Errorf("seed %d: a connection fails after %v; %v", seed, p.Net.TCPTimeout, err)
		}
	}
}
