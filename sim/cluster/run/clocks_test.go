package run

import (
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
)

const wrongClocks = `plan 1
seed 3
mode budget
for 4s
brokers 1
net latency=0.001s bytes.per.ms=100000 tcp.timeout=15s
disk latency=0.0001s sync=0.001s bytes.per.ms=100000
topic t partitions=1 replicas=1 min.insync.replicas=1 message.timestamp.type=LogAppendTime
client c1 producer partitions=1 rate=10 records=40
client c2 consumer partitions=1
faults
  1.5s  clockback n1 by 20s for 2s
  2s    clockahead n1 by 30s for 0.5s
  2s    clockahead c1 by 30s for 0.5s
`

// A broker sets timestamps by its wrong clock, and the checkers allow for that.
func TestFaultsSetWallClocks(t *testing.T) {
	p, err := plan.ParsePlan(wrongClocks)
	if err != nil {
		t.Fatal(err)
	}
	var errors []int64 // of the clock, in seconds, after each change
	first := int64(0)
	res := Run(p, RunOptions{OnFact: func(at clock.Instant, _ engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		a, ok := f.(view.Appended)
		if !ok {
			return
		}
		if first == 0 {
			first = a.Producer.TimestampMs - at.Ms()
		}
		if e := (a.Producer.TimestampMs-at.Ms()-first+100_500)/1000 - 100; len(errors) == 0 || errors[len(errors)-1] != e {
			errors = append(errors, e)
		}
	}})
	if len(res.Violations) > 0 || res.Skipped != 1 || len(errors) != 4 || errors[1] != -20 || errors[2] != 30 || errors[3] != 0 {
		t.Errorf("errors of the clock %v, %d faults skipped, violations %v", errors, res.Skipped, res.Violations)
	}
}
