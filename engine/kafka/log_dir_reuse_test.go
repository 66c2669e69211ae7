package kafka

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/view"
)

// withUnopenedCopy returns a cluster whose broker 1 has crashed, and has not opened a log on volume 0, because volume 1 is offline.
func withUnopenedCopy(t *testing.T) *cluster {
	c, id := jbod(t)
	c.fill(id, "old")
	b := c.broker(1)
	var there *hosted
	for _, p := range b.parts.list {
		if p.vol == 1 {
			there = p
		}
	}
	c.Kill(1)
	// A crash between the two renames of a move leaves both directories. Then the disk
	// with the original fails.
	for _, name := range c.files(1, 1) {
		if strings.HasPrefix(name, there.dir+"/") {
			c.Volume(1, 0).WriteFile(name, c.file(1, 1, name))
		}
	}
	c.failVolume(1, 1)
	c.Start(1)
	c.up()
	if p := c.broker(1).parts.get(id, there.tp.Partition); p.vol != nowhere || len(c.dirsOf(1, there.dir)) == 0 {
		t.Fatalf("%s is on volume %d; its directories are %v", p.dir, p.vol, c.dirsOf(1, p.dir))
	}
	return c
}

// With a marker, the next start would trust a log that the crash may have torn.
func TestAVolumeWithAnUnrecoveredLogGetsNoCleanShutdownMarker(t *testing.T) {
	c := withUnopenedCopy(t)
	c.Stop(1)
	if err := c.AwaitExit(1, 30*clock.Second); err != nil || c.file(1, 0, cleanShutdownFile) != nil {
		t.Errorf("exit %v, marker %q", err, c.file(1, 0, cleanShutdownFile))
	}
}

// A directory that was kept because the disk with the current one is offline belongs
// only to its topic. When that topic is deleted and another one gets its name, the
// directory is removed.
func TestAnOldDirectoryIsNotUsedForANewTopic(t *testing.T) {
	c := withUnopenedCopy(t)
	deleteTopic(c, "t")
	id := c.createTopic("t", 6, 3)
	c.fill(id, "new")
	c.awaitInSync("all is in sync")
	c.Run(clock.Second)
	for _, p := range c.broker(1).parts.list {
		if p.vol != 0 || p.phase != online || p.log.End() != 1 {
			t.Errorf("%s on volume %d is %v and ends at %d", p.dir, p.vol, p.phase, p.log.End())
		}
	}
}

func TestALogThatWaitsToBeOpenedIsDeletedWithItsTopic(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	c.produceAll(c.createTopic("t", 1, 3), "old")
	c.Kill(3)
	c.Start(3)
	b := c.broker(3)
	b.openingNow += maxOpening
	c.Until("it has registered", 30*clock.Second, func() bool { return b.caughtUp })
	deleteTopic(c, "t")
	c.Until("it knows of the deletion", clock.Second, func() bool { return b.image.Topic("t") == nil })
	b.openingNow -= maxOpening
	b.openNext()
	c.Run(clock.Second)
	if dirs := c.dirsOf(3, "t-0"); len(dirs) > 0 {
		t.Errorf("the directories %v remain", dirs)
	}
}

// A corrupt log cannot be copied. The move continues after the log was repaired from
// another replica.
func TestACorruptReplicaMovesAfterItsRepair(t *testing.T) {
	c, id, old, _ := corruptLeader(t, 3, 2)
	b := c.broker(old)
	p := b.parts.get(id, 0)
	b.moveReplica(p, 1)
	c.Until("moved", 60*clock.Second, func() bool { return p.vol == 1 && p.future == nil })
	c.Until("all are in sync", 60*clock.Second, func() bool { return len(p.reg.ISR) == 3 })
	if got, want := c.bytes(old), c.bytes(old%3+1); string(got) != string(want) {
		t.Errorf("%d bytes, another replica has %d", len(got), len(want))
	}
}

func TestALeaderReportsItsLogStartBeforeItResponds(t *testing.T) {
	c, p := oneRecord(t)
	reported := int64(0)
	c.OnFact = func(_ engine.NodeID, f engine.Fact) {
		if moved, ok := f.(view.LogStartMoved); ok {
			reported = moved.To
		}
	}
	p.log.RaiseStart(1) // as retention does, without a call of the partition
	p.part.ListOffsets(replica.QueryEarliest, -1, false, false, func(_ int16, offset, _ int64, _ int32) {
		if offset != 1 || reported != 1 {
			t.Errorf("it returns the offset %d, and has reported %d", offset, reported)
		}
	})
}

// Checkers would take these facts for those of a new replica on another volume.
func TestARemovedReplicaReportsNoAppendsAndSyncs(t *testing.T) {
	c, p := oneRecord(t)
	p.part.Produce(&replica.ProduceWaiter{Done: func(*replica.ProduceWaiter) {}}, batch("late"), 1)
	p.log.Sync(nil)
	c.broker(1).unhost(p)
	c.OnFact = func(_ engine.NodeID, f engine.Fact) {
		switch f.(type) {
		case view.Appended, view.LogSynced:
			t.Errorf("the removed replica reports %s %+v", f.FactName(), f)
		}
	}
	c.Until("the log is deleted", clock.Second, func() bool { return len(c.dirsOf(1, "t-0")) == 0 })
}
