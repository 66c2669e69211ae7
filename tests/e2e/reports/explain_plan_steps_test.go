package reports

import (
	"regexp"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

func TestAStoryHasEachActionOfAShortPlan(t *testing.T) {
	p, err := plan.ParsePlan(`plan 1
seed 1
for 8s
brokers 3
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=1ms bytes.per.ms=500000
topic t partitions=1 replicas=3 min.insync.replicas=2
client c1 producer rate=2
client c2 producer rate=2 start.ms=5000
update 4s t min.insync.replicas=3
faults
3s hold replication from follower of t-0 for 4s
6s stop leader of t-0 for 0.5s
7.5s pause n1 for 0.1s
`)
	if err != nil {
		t.Fatal(err)
	}
	s := explain.Violation(recording.Run(p), checks.Violation{Rule: "V5", Seq: -1, At: clock.Instant(7 * clock.Second), Partition: "t-0", Offset: -1, Reason: "it stalls"})
	mustTell(t, s, "hold replication", "min.insync.replicas=3", "c2, a producer, started")
	isFault := regexp.MustCompile(`Fault: |shut down|paused`)
	for at, want := range map[clock.Duration]int{6 * clock.Second: 1, 7500 * clock.Millisecond: 0} {
		if n := xslices.Count(s.Steps, func(x explain.Step) bool { return x.At == clock.Instant(at) && isFault.MatchString(x.Text) }); n != want {
			t.Errorf("the fault at %v is told %d times:\n%s", at, n, s.Text())
		}
	}
}
