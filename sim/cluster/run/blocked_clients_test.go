package run

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/ondemand"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// The plan denies its only producer everything, so only a replacement can show whether the brokers accept writes.
func TestAnOrdinaryClientReplacesADeniedOne(t *testing.T) {
	p, err := plan.ParsePlan(`plan 1
seed 1
scenario core
for 3s
brokers 1
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=1ms bytes.per.ms=500000
topic t partitions=1 replicas=1
user ann password=secret
acl allow ann describe topic t
client c1 producer rate=5 idempotent=0 delivery.ms=5000 request.ms=2000 user=ann
faults
`)
	ok(t, err)
	for broken, want := range map[bool]string{false: "pass", true: "V5"} {
		r := newRun(p, RunOptions{})
		r.At(clock.Instant(2900*clock.Millisecond), func() {
			if broken {
				world.BrokerOf(r.Cluster, 1).AddDisturbance(&ondemand.Rule{
					API: int16(kmsg.Produce), Listeners: ondemand.BrokerListeners, Error: ondemand.ErrorCode("NOT_ENOUGH_REPLICAS"), Turns: afterReplacement{r},
				})
			}
		})
		r.execute()
		if res := r.result(); res.First() != want {
			t.Errorf("broken %v: %s", broken, res.Sentence())
		}
	}
}

type afterReplacement struct{ r *run }

func (x afterReplacement) Next() bool { return len(x.r.watch.replacedAt) > 0 }
func (x afterReplacement) Over() bool { return false }
