package cluster_test

import (
	"testing"

	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
)

func TestDeadlinesGrowWithTheLogsOfABroker(t *testing.T) {
	p := plan.Plan{Brokers: 3}
	p.Disk.Sync = 10 * clock.Millisecond
	for partitions, want := range map[int32]clock.Duration{6: 2 * clock.Second, 1050: 82 * clock.Second} {
		p.Topics = []plan.Topic{{Name: "t", Partitions: partitions, Replicas: 3}}
		if got := p.CheckerConfig().Timeouts.Slack; got != want {
			t.Errorf("the slack with %d partitions is %v, want %v", partitions, got, want)
		}
	}
}

// A short request.timeout.ms does not shorten the time for which a producer retries.
func TestASendMayTakeTheDefaultDeliveryTimeout(t *testing.T) {
	for deliveryMs, want := range map[int]clock.Duration{0: 120 * clock.Second, 5000: 5 * clock.Second} {
		c := plan.Client{Config: workload.Default(workload.Producer)}
		c.RequestMs, c.DeliveryMs = 1000, deliveryMs
		p := plan.Plan{Brokers: 3, Clients: []plan.Client{c}}
		if got := p.CheckerConfig().Timeouts.LongestClient; got != want {
			t.Errorf("with delivery.ms=%d a send may take %v, want %v", deliveryMs, got, want)
		}
	}
}
