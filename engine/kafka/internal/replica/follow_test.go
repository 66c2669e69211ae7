package replica

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// soloFollower returns a follower in epoch 2, after a crash. Its log has records of epoch 1, all below its recovery
// point, and its high watermark is 0. The test plays the leader.
func soloFollower(t *testing.T, records int) (*cluster, *node) {
	c := soloLeader(t)
	n := c.node(1)
	for range records {
		n.produce(c.batch("a", 1), 1)
	}
	c.w.Run(clock.Second)
	n.kill()
	n.recovery = int64(records)
	c.cut[[2]int32{1, 2}] = true
	c.elect(2)
	n.start()
	c.w.Until("node 1 follows", clock.Second, func() bool { return n.f != nil })
	c.w.Run(diskTime)
	return c, n
}

// diskTime is enough for the operations of a log. No fetch times out within it.
const diskTime = 100 * clock.Millisecond

// receive gives a follower the response to a fetch at its log end.
func (n *node) receive(rp kmsg.FetchResponseTopicPartition) {
	it := n.f.partitions[0]
	n.f.onPartition(&roundItem{it: it, gen: it.gen, offset: n.log.End(), epoch: n.p.LeaderEpoch()}, &rp)
}

// responseWith returns a fetch response with one committed batch of the current leader.
func (c *cluster) responseWith(base int64, records int) kmsg.FetchResponseTopicPartition {
	b := record.Batch(c.batch("b", records))
	b.SetBaseOffset(base)
	b.SetLeaderEpoch(c.reg.LeaderEpoch)
	rp := kmsg.NewFetchResponseTopicPartition()
	rp.RecordBatches, rp.HighWatermark, rp.LogStartOffset = b, b.NextOffset(), 0
	return rp
}

func (n *node) wantLog(start, end int64) {
	n.c.t.Helper()
	n.c.w.Run(diskTime)
	if n.log.Start() != start || n.log.End() != end {
		n.c.t.Errorf("the log has the offsets [%d, %d), want [%d, %d)", n.log.Start(), n.log.End(), start, end)
	}
}

// The high watermark of the new leader may be lower.
func TestAFollowerIgnoresTheHighWatermarkOfAnEndedEpoch(t *testing.T) {
	c, n := soloFollower(t, 3)
	n.receive(c.responseWith(3, 1))
	c.elect(2)
	c.applyMetadata(n) // before the append has ended
	n.wantLog(0, 4)
	if hw := n.p.HW(); hw != 0 {
		t.Errorf("the high watermark has moved to %d", hw)
	}
}

// The logs have diverged below the leader's log start offset, which lies within a batch.
func TestAFollowerThatEndsWithinTheLeadersFirstBatchRestartsItsLog(t *testing.T) {
	c, n := soloFollower(t, 3)
	rp := c.responseWith(2, 4)
	rp.LogStartOffset = 3
	n.receive(rp)
	n.wantLog(3, 6)
}

// A crash during a full truncation would leave this in-sync replica with an empty log at offset 0.
func TestAFollowerThatDivergesAtItsHighWatermarkKeepsItsLog(t *testing.T) {
	_, n := soloFollower(t, 3)
	n.p.applyLeaderHW(2)
	rp := kmsg.NewFetchResponseTopicPartition()
	rp.LogStartOffset, rp.DivergingEpoch.Epoch, rp.DivergingEpoch.EndOffset = 2, 1, 2
	n.receive(rp)
	n.wantLog(0, 2)
}

func TestAnInSyncFollowerKeepsItsLogAtTheLeadersStart(t *testing.T) {
	for name, x := range map[string]struct {
		isr       []int32
		hw, start int64
		full      bool
	}{
		"it has the leader's start": {isr: []int32{1, 2}, hw: 2, start: 2},
		"its high watermark lags":   {isr: []int32{1, 2}, hw: 1},
		"its metadata may lag":      {isr: []int32{2}, hw: 2, start: 2},
		"it is not in sync":         {isr: []int32{2}, hw: 1, full: true},
	} {
		t.Run(name, func(t *testing.T) {
			c, n := soloFollower(t, 3)
			c.setISR(x.isr...)
			n.p.applyLeaderHW(x.hw)
			n.p.applyLeaderStart(x.start)
			rp := kmsg.NewFetchResponseTopicPartition()
			rp.LogStartOffset, rp.DivergingEpoch.Epoch, rp.DivergingEpoch.EndOffset = 2, 1, 2
			n.receive(rp)
			if got := facts[view.Truncated](n); len(got) != 1 || got[0].To != 2 || got[0].Full != x.full {
				t.Errorf("truncations %+v; want one to offset 2, full: %t", got, x.full)
			}
		})
	}
}

// After a crash a log counts as compacted up to its recovery point, which may cover uncommitted records.
func TestOnlyAReplicaThatCannotBeElectedDropsItsCompactedLog(t *testing.T) {
	for name, x := range map[string]struct {
		isr, elr []int32
		end      int64
	}{
		"in sync":  {isr: []int32{1, 2}, end: 2},
		"eligible": {isr: []int32{2}, elr: []int32{1}, end: 2},
		"neither":  {isr: []int32{2}, end: 0},
	} {
		t.Run(name, func(t *testing.T) {
			c, n := soloFollower(t, 3)
			n.log.SetConfig(plog.Config{Keyed: true, Warm: true})
			c.reg.ELR = x.elr
			c.setISR(x.isr...)
			rp := kmsg.NewFetchResponseTopicPartition()
			rp.DivergingEpoch.Epoch, rp.DivergingEpoch.EndOffset = 1, 2
			n.receive(rp)
			n.wantLog(0, x.end)
		})
	}
}

func TestTheRecordsOfANewLeaderDoNotCountAsCompacted(t *testing.T) {
	c, n := soloFollower(t, 3)
	n.p.truncate(1)
	c.elect(1)
	n.wantLog(0, 1)
	if got := n.log.Cleaned(); got != 1 {
		t.Errorf("the log ends at 1, but counts as compacted up to %d", got)
	}
}

func TestDamageThatATruncationFindsCostsNoEarlierSegment(t *testing.T) {
	_, n := soloFollower(t, 70)
	damaged := n.log.SegmentBase(40)
	if damaged == 0 {
		t.Fatal("the log has too few segments")
	}
	n.p.ops++ // the truncation
	n.p.onTruncated(errors.Join(plog.ErrDamaged, &plog.DamagedSegment{Base: damaged}))
	n.wantLog(0, damaged)
}
