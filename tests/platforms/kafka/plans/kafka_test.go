// Package plans shows that stored plans and generated rounds run on releases of Apache Kafka and ZooKeeper in the simulation.
// Run it after a change of sim/brokers, of the supervisor, or of the plans in seeds/kafka and seeds/zookeeper.
package plans

import (
	"io"
	"slices"
	"testing"

	"trial/internal/machine/lessgc"
	"trial/sim/brokers"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tests/internal/planrun"
	"trial/tools/storedplans"
)

func init() { lessgc.Set() }

func TestPlansOnApacheKafka(t *testing.T) {
	planrun.OnKafka(t, storedplans.WithPrefix(t, "kafka/"))
}

func TestRoundsOnApacheKafkaPassAndRepeat(t *testing.T) {
	names := []string{"kafka:4.4.0", "kafka:3.9.0,zookeeper=3", "kafka:3.9.0,upgrade=kafka:4.4.0"}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			e, err := brokers.Load(name, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			seed := uint64(2)
			if e.Upgrade != "" {
				seed = 1 // its rolling update begins while no broker has a fault; the budget may skip one that does not
			}
			p, err := scenario.Draw(seed, scenario.Options{Engine: e, For: scenario.Rounds(4)})
			if err != nil {
				t.Fatal(err)
			}
			r := run.Verify(p, run.RunOptions{})
			if r.Failed() || e.Upgrade != "" && !slices.Contains(r.Notes, "all nodes were upgraded to "+e.Upgrade) {
				t.Errorf("%s; notes: %q", r.Sentence(), r.Notes)
			}
		})
	}
}
