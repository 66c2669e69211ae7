package kafka

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/engine"
)

func TestOnlyUncleanElectionsAreCounted(t *testing.T) {
	c := newCluster(t, 5, 1, nil) // the quorum survives the loss of both replicas
	c.up()
	id := c.createTopic("t", 1, 2, "unclean.leader.election.enable", "true")
	replicas := slices.Clone(c.broker(1).image.Partition("t", 0).Replicas)
	first, second := engine.NodeID(replicas[0]), engine.NodeID(replicas[1])
	expect := func(want int64) {
		t.Helper()
		c.Run(clock.Second)
		var sum int64
		for i, b := range c.brokers {
			if c.Running(engine.NodeID(i + 1)) {
				sum += b.Metrics().UncleanLeaderElections
			}
		}
		if sum != want {
			t.Fatalf("%d unclean elections, want %d", sum, want)
		}
	}
	c.Kill(first)
	c.Until("a clean election", clock.Minute, func() bool { return c.leader() == replicas[1] })
	c.produceAll(id, "only on the second")
	expect(0)
	c.Kill(second)
	c.Start(first)
	c.Until("an unclean election", 6*clock.Minute, func() bool { return c.leader() == replicas[0] })
	expect(1)
}

func TestARejectedBatchCountsAsFailedForItsTopic(t *testing.T) {
	c := newCluster(t, 1, 1, nil)
	c.up()
	id := c.createTopic("compacted", 1, 1, "cleanup.policy", "compact")
	c.createTopic("other", 1, 1)
	c.conn(1).call(produceReq("compacted", id, 0, -1, batch("it has no key")), 13)
	want := []Traffic{{Produces: 1, FailedProduces: 1}, {Topic: "compacted", Produces: 1, FailedProduces: 1}, {Topic: "other"}}
	if got := Inspect(c.broker(1)).Traffic(); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
}
