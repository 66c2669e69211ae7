package replica

import (
	"testing"

	"trial/clock"
)

// soloLeader returns a cluster in which node 1 leads in epoch 1, and the test
// plays the followers 2 and 3.
func soloLeader(t testing.TB) *cluster {
	c := newCluster(t, 1, 3)
	c.solo = 1
	c.elect(1)
	c.w.Run(clock.Millisecond)
	if c.node(1).p.Role() != RoleLeader {
		t.Fatal("node 1 does not lead")
	}
	return c
}

// fetchAs runs one fetch of a follower that has the same log as the leader below
// the offset.
func (c *cluster) fetchAs(id int32, offset int64) FetchResult {
	n, last := c.leader(), int32(-1)
	if b, ok := n.log.BatchAt(offset - 1); ok {
		last = b.LeaderEpoch
	}
	return n.p.Fetch(FetchArgs{
		Offset: offset, MaxBytes: 1 << 20, MinOne: true, CurrentEpoch: n.p.LeaderEpoch(), LastFetchedEpoch: last,
		Follower: id, FollowerEpoch: c.node(id).epoch,
	})
}

// consume runs one fetch of a consumer. It compares the result with that of the last fetch from the same
// offset if the partition reports that nothing has changed since.
func (c *cluster) consume(offset int64) FetchResult {
	p := c.leader().p
	was, same := c.consumed[offset], c.consumedFrom == p
	same = same && p.Unchanged(&was)
	r := p.Fetch(FetchArgs{
		Offset: offset, MaxBytes: 1 << 20, MinOne: true, CurrentEpoch: -1, LastFetchedEpoch: -1, Follower: -1, FollowerEpoch: -1,
	})
	if same && (r.Code != was.Code || r.Bytes != was.Bytes || r.HW != was.HW || r.LSO != was.LSO || r.LogStart != was.LogStart) {
		c.t.Errorf("an unchanged partition returned %+v, then %+v", was, r)
	}
	if c.consumedFrom != p {
		c.consumed, c.consumedFrom = map[int64]FetchResult{}, p
	}
	c.consumed[offset] = r
	return r
}

// setISR changes the ISR of the controller and applies it on node 1.
func (c *cluster) setISR(isr ...int32) {
	c.reg.ISR = isr
	c.reg.PartitionEpoch++
	c.applyMetadataEverywhere()
	c.w.Run(clock.Millisecond)
}
