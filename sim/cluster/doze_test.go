package cluster

import (
	"testing"

	"trial/clock"
	"trial/sim/cluster/run"
)

func TestADozingClusterHasFewerEventsAndKeepsItsRules(t *testing.T) {
	idleEvents := func(most clock.Duration) uint64 {
		p, err := Draw(1, Options{Scenario: "calm", Mode: Unbounded, Brokers: 3, NoClients: true})
		if err != nil {
			t.Fatal(err)
		}
		p.Settings, p.Faults = nil, nil
		live, err := run.OpenLive(p, RunOptions{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		advance := func(to clock.Duration) uint64 {
			err := live.Advance(clock.Instant(to))
			if err != nil {
				t.Fatal(err)
			}
			return run.NetworkOf(live.Stage()).Events()
		}
		before := advance(10 * clock.Second)
		live.Doze(most)
		after := advance(2 * clock.Minute)
		live.Wake()
		if res := live.Finish(); len(res.Violations) > 0 {
			t.Errorf("%v", res.Violations)
		}
		return after - before
	}
	if awake, dozing := idleEvents(0), idleEvents(clock.Second); 2*dozing > awake {
		t.Errorf("%d events, and %d while it dozes", awake, dozing)
	}
}
