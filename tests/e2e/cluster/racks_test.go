package cluster_test

import (
	"testing"

	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// With racks, consumers read from followers, also while leaders fail. Some fetch sessions are rejected
// because the cache is full. The rules L7 and W6 are checked.
func TestConsumersReadNearTheirRack(t *testing.T) {
	var runs int
	var sent, read, lost, refused int64
	for seed := uint64(1); runs < 3; seed++ {
		p, err := cluster.Draw(seed, cluster.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if len(p.Nodes) == 0 {
			continue
		}
		runs++
		p.Set("max.incremental.fetch.session.cache.slots", "3")
		r := cluster.Run(p, cluster.RunOptions{})
		if r.Failed() {
			t.Errorf("seed %s: %s", plan.SeedString(seed), r.Sentence())
		}
		sent, read = sent+r.Probe("client.fetch.preferred-replica"), read+r.Probe("replica.fetch.from-follower")
		lost, refused = lost+r.Probe("client.fetch.session-lost"), refused+r.Probe("broker.fetch-session.refused")
	}
	if sent == 0 || read == 0 || lost == 0 || refused == 0 {
		t.Errorf("consumers were sent to followers %d times, read there %d times, lost %d sessions; %d more were refused", sent, read, lost, refused)
	}
}
