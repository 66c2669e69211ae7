package plans

import (
	"io"
	"testing"

	"trial/sim/brokers"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tests/internal/planrun"
	"trial/tools/storedplans"
)

func TestPlansOnZooKeeper(t *testing.T) {
	planrun.OnZooKeeper(t, storedplans.WithPrefix(t, "zookeeper/"))
}

func TestRoundsOnZooKeeperPassAndRepeat(t *testing.T) {
	e, err := brokers.Load("zookeeper:3.9.2", io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	p, err := scenario.Draw(1, scenario.Options{Engine: e, For: scenario.Rounds(2)})
	if err != nil {
		t.Fatal(err)
	}
	r := run.Verify(p, run.RunOptions{})
	if r.Failed() || r.Faults == 0 {
		t.Errorf("%s, after %d faults", r.Sentence(), r.Faults)
	}
	for _, e := range r.Evaluations {
		if e.Evaluated == 0 {
			t.Errorf("%s was not checked", e.Rule)
		}
	}
}
