package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// interruptedMove starts a broker whose partition t-0 has so many records. An interrupted move has left an empty copy
// that begins at copyStart.
func interruptedMove(t *testing.T, records int, copyStart int64) (c *cluster, p *hosted, copyDir string) {
	c, id := moving(t)
	for range records {
		c.produceAll(id, "a")
	}
	p, copyDir = c.restartWithEmptyCopy(id, copyStart)
	return c, p, copyDir
}

func (c *cluster) restartWithEmptyCopy(id [16]byte, copyStart int64) (p *hosted, copyDir string) {
	copyDir = c.broker(1).uniqueDirName("t-0", format.FutureDir)
	c.restartAfter(func() {
		c.Volume(1, 1).WriteFile(copyDir+"/"+partitionMetaFile, encodePartitionMeta(id))
		c.Volume(1, 1).WriteFile(copyDir+"/"+format.SegmentName(copyStart, format.Log), nil)
	})
	c.Until("the broker finds the copy", 10*clock.Second, func() bool {
		p = c.broker(1).parts.get(id, 0)
		return p != nil && p.resume.foundDir != nil
	})
	return p, copyDir
}

func (c *cluster) awaitMove(p *hosted) {
	c.t.Helper()
	c.Until("the replica has moved", 10*clock.Second, func() bool { return p.vol == 1 && p.future == nil })
}

// A crash has restored deleted records in the original, but not in the copy.
func TestACopyGetsNoLeaderEpochBelowItsStart(t *testing.T) {
	c, p, _ := interruptedMove(t, 5, 5)
	c.awaitMove(p)
	if epochs := p.log.Epochs(); epochs[0].Start < p.log.Start() {
		t.Errorf("the log starts at %d, but has the leader epochs %v", p.log.Start(), epochs)
	}
}

// The original has started again at offset 0, and may have grown past the start of the copy since.
func TestAnEmptyCopyFollowsAnOriginalThatEndsBelowIt(t *testing.T) {
	for _, records := range []int{0, 5, 20, 25} {
		c, p, _ := interruptedMove(t, records, 20)
		c.awaitMove(p)
		if p.log.Start() != 0 || p.log.End() != int64(records) {
			t.Errorf("the moved log has the offsets [%d, %d), want [0, %d)", p.log.Start(), p.log.End(), records)
		}
	}
}

func TestAnEmptyCopyMayStartInsideTheFirstBatch(t *testing.T) {
	c, id := moving(t)
	c.conn(1).call(produceReq("t", id, 0, -1, batch("a", "b", "c")), 9)
	p, _ := c.restartWithEmptyCopy(id, 2)
	c.Until("the move continues", 10*clock.Second, func() bool { return p.future != nil })
	p.log.RaiseStart(2)
	c.awaitMove(p)
	if p.log.Start() != 2 || p.log.End() != 3 {
		t.Errorf("the moved log has the offsets [%d, %d), want [2, 3)", p.log.Start(), p.log.End())
	}
}

// The leader epoch of an empty copy is that of a lost record, and says nothing about the record before it.
func TestAnEmptyCopyReportsNoLastRecord(t *testing.T) {
	c, p, copyDir := interruptedMove(t, 5, 2)
	c.Volume(1, 1).WriteFile(copyDir+"/"+format.LeaderEpochs, []byte("0\n1\n0 2\n"))
	c.Until("the move continues", 10*clock.Second, func() bool { return p.future != nil })
	p.log.RaiseStart(2)
	c.OnFact = func(_ engine.NodeID, f engine.Fact) {
		if f, ok := f.(view.CopyContinues); ok && f.End == 2 {
			t.Errorf("the empty copy reports %+v", f)
		}
	}
	c.awaitMove(p)
}

func TestARemovedReplicaLosesTheCopyOfItsInterruptedMove(t *testing.T) {
	c, p, copyDir := interruptedMove(t, 5, 0)
	c.broker(1).unhost(p)
	c.Run(clock.Second)
	if left := c.dirsOf(1, "t-0"); slices.Contains(left, "1/"+copyDir) {
		t.Errorf("the directories %v are left", left)
	}
}

func TestTheCopyOfAnInterruptedMoveIsStillToBeRewritten(t *testing.T) {
	c, p, _ := interruptedMove(t, 5, 0)
	if !p.unopened(&c.broker(1).volumes[1]) {
		t.Error("the marker of a failed sync could be removed before the copy was opened")
	}
}

func TestARemovedReplicaLosesTheCopyThatItsFailedVolumeLeftBehind(t *testing.T) {
	c, id := moving(t)
	c.produceAll(id, "a")
	b := c.broker(1)
	p := b.parts.get(id, 0)
	b.alterLogDir(topicPartition{"t", 0}, "/volume-1", func(int16) {})
	c.Until("the copy is being renamed", 10*clock.Second, func() bool { return p.future != nil && p.future.stage == moveRenaming })
	b.partitionsOffline(0)
	c.Until("the move ends", 10*clock.Second, func() bool { return p.future == nil })
	b.unhost(p)
	c.Run(clock.Second)
	if left := c.dirsOf(1, "t-0"); slices.Contains(left, "1/t-0") {
		t.Errorf("a new topic with the same name would open one of %v", left)
	}
}

func TestNoMoveStartsDuringAShutdown(t *testing.T) {
	c, id := moving(t)
	b := c.broker(1)
	p, key := b.parts.get(id, 0), topicPartition{"t", 0}
	c.Stop(1)
	c.Until("the broker closes its logs", 10*clock.Second, func() bool { return b.closing })
	var code int16
	b.alterLogDir(key, "/volume-1", func(got int16) { code = got })
	if code != kerr.KafkaStorageError.Code || p.future != nil {
		t.Fatalf("a request gets code %d, and starts a move: %v", code, p.future != nil)
	}
	b.preferred.set(key, &b.volumes[1])
	b.resumeMove(p)
	if p.future != nil {
		t.Error("an earlier request starts a move")
	}
}
