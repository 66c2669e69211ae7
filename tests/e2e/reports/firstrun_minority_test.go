package reports

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
	"trial/sim/service/failure"
)

const withMinority = `plan 1
seed 1
for 25s
brokers 3
minority kill leader of t-0
net latency=2ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
topic t partitions=1 replicas=3
client c1 producer rate=1 request.ms=2000 delivery.ms=5000 retry.ms=1000
faults
6s pause c1 for 1s
`

func TestAStandstillWhileAMinorityIsDownIsToldAndShrunkWithThatFault(t *testing.T) {
	p, err := plan.ParsePlan(withMinority)
	if err != nil {
		t.Fatal(err)
	}
	p.SetEngine(engineWith(0, plan.InISR, func(message any) { // clients never learn of a failover
		if m, ok := message.(*kmsg.MetadataResponse); ok && len(m.Brokers) < 3 {
			m.Topics = nil
		}
	}))
	rec := recording.Run(p)
	if rec.Result.First() != "V17" {
		t.Fatal(rec.Result.Sentence())
	}
	r := failure.Tell(rec.Result, rec).Shrunk(failure.Options{Runs: 2})
	if len(r.Plan.Faults) > 0 || !strings.Contains(r.Story, "Fault: kill n") {
		t.Error(r.Text())
	}
}
