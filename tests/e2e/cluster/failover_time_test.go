package cluster_test

import (
	"fmt"
	"strconv"
	"testing"

	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// After a leader was killed, its partition gets a new leader within the bounds that follow from the
// timeouts (checks/README.md).
func TestAPartitionHasALeaderAgainInTime(t *testing.T) {
	t.Parallel()
	for _, timeouts := range [][2]int64{{0, 0}, {9000, 2000}, {6000, 500}, {2000, 1000}, {2000, 50}, {12_000, 6000}} {
		var set []cluster.Setting
		if timeouts[0] > 0 { // otherwise the seed determines them
			set = []cluster.Setting{{Key: "broker.session.timeout.ms", Value: strconv.FormatInt(timeouts[0], 10)}, {Key: "broker.heartbeat.interval.ms", Value: strconv.FormatInt(timeouts[1], 10)}}
		}
		measured := 0
		for _, seed := range sweep.Seeds(t, 1, 1) {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Failover, Set: set})
			if err != nil {
				t.Fatal(err)
			}
			for i := range p.Clients {
				p.Clients[i].Rate = min(p.Clients[i].Rate, 5) // the test does not depend on the load
			}
			r := cluster.Run(p, cluster.RunOptions{})
			if r.Failed() || sweep.Fixed() && len(r.Recoveries) == 0 {
				t.Errorf("timeouts %v, seed %s: %s, %d leaders were replaced", timeouts, plan.SeedString(seed), r.Sentence(), len(r.Recoveries))
			}
			least, greatest := p.RecoveryBounds()
			for _, x := range r.Recoveries {
				measured++
				if x.Length() < least || x.Length() > greatest {
					t.Errorf("timeouts %v, seed %s: %s-%d had no leader for %v from %v on, want %v to %v",
						timeouts, plan.SeedString(seed), x.Topic, x.Partition, x.Length(), x.From, least, greatest)
				}
			}
		}
		t.Logf("timeouts %v: %d times within the bounds", timeouts, measured)
	}
}

// RecoveryBounds computes the formula in checks/README.md.
func TestRecoveryBoundsAreTheFormula(t *testing.T) {
	p := cluster.Plan{Net: plan.Net{Latency: clock.Ms(1), Jitter: clock.Ms(2), TailOneIn: 100, Tail: clock.Ms(7)}, Disk: plan.Disk{Sync: clock.Ms(5)}}
	p.Set("broker.session.timeout.ms", "8000")
	p.Set("broker.heartbeat.interval.ms", "500")
	const trip = 2*(1+2+7) + 4*5
	if least, greatest := p.RecoveryBounds(); least != clock.Ms(8000-500-trip) || greatest != clock.Ms(8000+1000+2*trip) {
		t.Errorf("%v to %v", least, greatest)
	}
}

// BenchmarkFailover measures such a run with many partitions, which all have clients.
func BenchmarkFailover(b *testing.B) {
	for _, n := range []int32{10, 100, 1000} {
		b.Run(fmt.Sprintf("partitions=%d", n), func(b *testing.B) {
			p, err := cluster.Draw(1, cluster.Options{Scenario: plan.Failover})
			if err != nil {
				b.Fatal(err)
			}
			p.Topics = p.Topics[:1]
			p.Topics[0].Partitions = n
			for i := range p.Clients {
				p.Clients[i].Topics, p.Clients[i].Partitions = 1, int(n)
			}
			benchmark(b, p)
		})
	}
}
