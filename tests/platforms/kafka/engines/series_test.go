// Package engines shows that a copy of a started Apache Kafka behaves as the original. Run it after a change of sim/brokers, or of the
// snapshots of sim/linux/supervisor.
package engines

import (
	"fmt"
	"io"
	"testing"

	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

const oneBroker = `plan 1
mode unbounded
for %s
brokers 1
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
topic t partitions=1 replicas=1
client c1 producer partitions=1 rate=8
faults
%s`

func TestASeriesOnApacheKafkaHasTheResultsOfColdRuns(t *testing.T) {
	e, err := brokers.Load("kafka:4.4.0", io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	var s brokers.Series
	defer s.Close()
	for _, c := range []struct{ length, faults string }{{"7s", "4s pause n1 for 1s\n6s pause n1 for 1s"}, {"7s", "5s power n1 for 1s"}, {"5s", ""}} {
		p, err := plan.ParsePlan(fmt.Sprintf(oneBroker, c.length, c.faults))
		if err != nil {
			t.Fatal(err)
		}
		p.SetEngine(e)
		branch, cold := s.Run(p), run.Run(p, run.RunOptions{})
		if branch.Hash != cold.Hash || branch.Verdict != cold.Verdict || cold.Acked == 0 {
			t.Errorf("%v: %x %s, cold %x %s", p.Faults, branch.Hash, branch.Sentence(), cold.Hash, cold.Sentence())
		}
	}
	if shared, why := s.Shared(); shared != 2 || why != nil {
		t.Errorf("%d runs have started from the copy: %v", shared, why)
	}
}
