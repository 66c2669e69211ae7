package replica

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/engine/kafka/view"
)

// removal is a deletion of the tests.
type removal struct {
	DeleteWaiter
	answered int
}

func (n *node) delete(offset int64) *removal {
	d := &removal{}
	d.Done = func(*DeleteWaiter) { d.answered++ }
	n.p.DeleteRecords(&d.DeleteWaiter, offset)
	return d
}

func (d *removal) want(t testing.TB, code int16, low int64) {
	t.Helper()
	if d.answered != 1 || d.Code != code || d.Low != low {
		t.Fatalf("answered %d times, code %d, low watermark %d; want code %d, low watermark %d", d.answered, d.Code, d.Low, code, low)
	}
}

// filled is a trio with some committed records. Deletions complete only when they are stored.
func filled(t testing.TB, records int) *cluster {
	c := trio(t)
	c.settings.StoresDeletions = true
	for range records {
		c.ack(t, c.leader(), "a")
	}
	c.w.Run(clock.Second)
	return c
}

func TestDeletionCompletesWhenAllLiveReplicasFollow(t *testing.T) {
	c := filled(t, 5)
	at := c.w.Now()
	d := c.leader().delete(3)
	if d.answered != 0 {
		t.Fatal("nobody can have followed yet")
	}
	if r := c.consume(2); r.Code != codeOutOfRange {
		t.Fatalf("deleted records are served: %+v", r)
	}
	if r := c.consume(3); r.Code != 0 || r.LogStart != 3 || r.Slice.Base != 3 {
		t.Fatalf("what is left: %+v", r)
	}
	c.w.Until("answered", clock.Minute, func() bool { return d.answered > 0 })
	d.want(t, 0, 3)
	if took := c.w.Now().Sub(at); took > 600*clock.Millisecond { // a fetch without new records waits for 500 ms
		t.Errorf("it took %v", took)
	}
	for _, n := range c.nodes {
		if n.log.Start() != 3 || n.stored != 3 {
			t.Errorf("node %d begins at %d, after a restart at %d", n.id, n.log.Start(), n.stored)
		}
	}
	if moved := facts[view.LogStartMoved](c.node(2)); len(moved) != 1 || moved[0].From != 0 || moved[0].To != 3 {
		t.Errorf("facts %+v", moved)
	}
	again := c.leader().delete(1) // nothing to do
	again.want(t, 0, 3)
}

func TestInvalidDeletionsAreRejected(t *testing.T) {
	c := filled(t, 2)
	c.leader().produce(c.batch("b", 1), 1)
	for offset, code := range map[int64]int16{3: codeOutOfRange, -2: codeOutOfRange} {
		c.leader().delete(offset).want(t, code, -1)
	}
	c.node(2).delete(1).want(t, codeNotLeader, -1)
	c.settings.Undeletable = true
	c.leader().delete(1).want(t, codePolicyViolation, -1)
	c.settings.Undeletable = false
	d := c.leader().delete(toHighWatermark)
	c.w.Until("answered", clock.Minute, func() bool { return d.answered > 0 })
	if d.Code != 0 || d.Low < 2 {
		t.Errorf("up to the high watermark: code %d, low watermark %d", d.Code, d.Low)
	}
	c.leader().p.MarkOffline()
	c.leader().delete(1).want(t, codeStorageError, -1)
}

// A deletion waits for a replica that does not respond while that counts as live, but no
// longer than its timeout.
func TestDeletionWaitsOnlyForLiveReplicas(t *testing.T) {
	c := filled(t, 3)
	c.node(3).kill()
	c.node(3).up = true // the controller has not noticed the crash
	d, late := c.leader().delete(1), c.leader().delete(2)
	c.w.Run(2 * clock.Second)
	if d.answered != 0 || late.answered != 0 {
		t.Fatal("answered without node 3")
	}
	c.leader().p.ExpireDelete(&late.DeleteWaiter)
	late.want(t, codeTimedOut, 0)
	c.node(3).fenced = true
	c.reg.ISR, c.reg.PartitionEpoch = []int32{1, 2}, c.reg.PartitionEpoch+1
	c.applyMetadataEverywhere()
	c.w.Run(clock.Second)
	d.want(t, 0, 2)
}

func TestDeletionFailsWhenLeadershipIsLost(t *testing.T) {
	c := filled(t, 3)
	c.cut[[2]int32{3, 1}] = true
	d := c.leader().delete(1)
	c.elect(2)
	c.w.Run(clock.Second)
	d.want(t, codeNotLeader, -1)
}

// By default a deletion completes when all live replicas have it in memory. The periodic
// checkpoint stores it later.
func TestDeletionIsNotStoredByDefault(t *testing.T) {
	c := filled(t, 5)
	c.settings.StoresDeletions = false
	d := c.leader().delete(3)
	c.w.Until("answered", clock.Minute, func() bool { return d.answered > 0 })
	d.want(t, 0, 3)
	for _, n := range c.nodes {
		if n.log.Start() != 3 || n.stored != 0 {
			t.Errorf("node %d begins at %d, after a restart at %d", n.id, n.log.Start(), n.stored)
		}
	}
}

// A completed deletion is still valid after all processes have crashed together, because
// every replica had stored the log start offset before.
func TestCompletedDeletionSurvivesACrashOfAllReplicas(t *testing.T) {
	c := filled(t, 5)
	c.leader().slow = true
	d := c.leader().delete(3)
	c.w.Run(2 * clock.Second)
	if d.answered != 0 {
		t.Fatal("answered before the leader has written its log start down")
	}
	c.leader().storing()
	c.w.Run(clock.Millisecond)
	d.want(t, 0, 3)
	for _, n := range c.nodes {
		n.kill()
	}
	for _, n := range c.nodes {
		n.start()
	}
	c.w.Until("all are back", clock.Minute, func() bool { return c.node(1).p != nil && c.node(2).p != nil && c.node(3).p != nil })
	for _, n := range c.nodes {
		if n.log.Start() != 3 {
			t.Errorf("node %d begins at %d", n.id, n.log.Start())
		}
	}
}

// fetchAfterMissedDeletion deletes records while node 3 is outside the ISR, and then lets it fetch at the log end. It returns
// the number of AlterPartition requests before that fetch.
func fetchAfterMissedDeletion(c *cluster) int {
	c.leader().produce(c.batch("a", 3), 1)
	c.setISR(1, 2)
	c.w.Run(clock.Millisecond)
	c.fetchAs(2, 3)
	c.leader().delete(2)
	n := len(c.alters)
	c.fetchAs(3, 3)
	return n
}

// With StoresDeletions, a replica that was offline when records were deleted may not join the
// ISR before it has the new log start.
func TestFollowerJoinsTheISRAfterItHasAppliedADeletion(t *testing.T) {
	c := soloLeader(t)
	c.settings.StoresDeletions = true
	n := fetchAfterMissedDeletion(c)
	if len(c.alters) != n {
		t.Fatal("node 3 is to join, although it would still serve what was deleted")
	}
	c.probed("replica.expand.log-start")
	c.leader().p.Fetch(FetchArgs{
		Offset: 3, MaxBytes: 1, CurrentEpoch: c.leader().p.LeaderEpoch(), LastFetchedEpoch: c.leader().p.LeaderEpoch(),
		Follower: 3, FollowerEpoch: c.node(3).epoch, FollowerLogStart: 2,
	})
	if len(c.alters) != n+1 {
		t.Fatal("node 3 does not join")
	}
}

// Without StoresDeletions, a replica that has missed a deletion joins the ISR with its first fetch, as in Kafka.
func TestFollowerJoinsTheISRWithoutADeletionByDefault(t *testing.T) {
	c := soloLeader(t)
	n := fetchAfterMissedDeletion(c)
	if len(c.alters) != n+1 {
		t.Fatal("node 3 does not join")
	}
}

// A deletion may end within a batch. A replica that begins there copies the complete batch
// and hides the records below the start.
func TestFollowerBeginsWithinABatch(t *testing.T) {
	c := newCluster(t, 1, 3)
	c.node(3).kill()
	c.reg.ISR = []int32{1, 2}
	c.elect(1)
	c.w.Run(10 * clock.Millisecond)
	for range 3 {
		s := c.leader().produce(c.batch("a", 10), -1)
		c.w.Until("answered", clock.Minute, func() bool { return s.answered > 0 })
	}
	c.elect(1)
	c.w.Run(clock.Second)
	d := c.leader().delete(14)
	c.w.Until("deleted", clock.Minute, func() bool { return d.answered > 0 })
	c.node(3).start()
	c.w.Until("node 3 has caught up", clock.Minute, func() bool { return c.node(3).log != nil && c.node(3).log.End() == 30 && c.node(3).log.Start() == 14 })
	c.probed("replica.begins-within-batch")
	c.ack(t, c.leader(), "b")
	c.w.Run(clock.Second)
	want := c.leader().log.Batches()[1:]
	if got := c.node(3).log.Batches(); !slices.Equal(got, want) {
		t.Errorf("node 3 holds %v, want %v", got, want)
	}
	if got, want := c.node(3).log.Epochs(), c.leader().log.Epochs(); !slices.Equal(got, want) {
		t.Errorf("leader epochs %v, the leader's are %v", got, want)
	}
	c.w.Until("node 3 is in sync", clock.Minute, func() bool { return slices.Contains(c.reg.ISR, 3) })
}

// After an unclean election the leader's log may end before the log of a follower begins.
func TestFollowerTruncatesBelowItsStart(t *testing.T) {
	c := filled(t, 5)
	d := c.leader().delete(5)
	c.w.Until("deleted", clock.Minute, func() bool { return d.answered > 0 })
	c.node(3).kill()
	old := c.node(3)
	old.stored = 0
	c.w.WipeDisk(3, 0)
	old.start()
	c.w.Until("node 3 is back with an empty log", clock.Minute, func() bool { return old.p != nil && old.log.End() == 0 })
	c.reg.ISR = []int32{3}
	c.settings.MinISR = 1
	c.elect(3)
	c.w.Run(3 * clock.Second)
	c.ack(t, c.leader(), "b")
	c.w.Run(3 * clock.Second)
	c.same(t)
	for _, n := range c.nodes {
		if n.log.Start() != 0 || n.log.End() != 1 {
			t.Errorf("node %d has the log %d..%d", n.id, n.log.Start(), n.log.End())
		}
	}
}

// If the leader has deleted records beyond the divergence point, it cannot find that point.
// The follower must keep none of its divergent records, not even below the log start.
func TestDivergentRecordsBelowTheLeadersStartAreRemoved(t *testing.T) {
	c := filled(t, 3)
	c.cut[[2]int32{2, 1}], c.cut[[2]int32{3, 1}] = true, true
	for range 4 {
		c.leader().produce(c.batch("lost", 1), 1) // offsets 3 to 6, in leader epoch 1
	}
	c.w.Run(clock.Second)
	c.node(1).noMetadata = true
	c.reg.ISR = []int32{2, 3}
	c.elect(2)
	c.w.Run(100 * clock.Millisecond)
	for range 3 {
		c.ack(t, c.leader(), "b") // offsets 3 to 5, in leader epoch 2
	}
	c.node(1).fenced = true
	d := c.leader().delete(5)
	c.w.Until("deleted", clock.Minute, func() bool { return d.answered > 0 })
	c.node(1).fenced, c.node(1).noMetadata = false, false
	c.applyMetadataEverywhere()
	c.w.Until("node 1 has followed", clock.Minute, func() bool { return c.node(1).log.End() == 6 && c.node(1).log.Start() == 5 })
	c.probed("replica.diverged.below-start")
	if got := c.node(1).log.Batches(); len(got) != 1 || got[0] != c.leader().log.Batches()[5] {
		t.Errorf("node 1 holds %v", got)
	}
}

// A crash may come after the leader epochs were written, from which a restart derives the log
// start, and before the log start offset was written. A replica that reports the lower offset
// is not added to the ISR.
func TestLogStartFromRecoveryIsStored(t *testing.T) {
	c := filled(t, 5)
	d := c.leader().delete(3)
	c.w.Until("answered", clock.Minute, func() bool { return d.answered > 0 })
	n := c.node(2)
	n.kill()
	n.start()
	n.stored = 0
	c.w.Until("written down", clock.Minute, func() bool { return n.stored == 3 })
}
