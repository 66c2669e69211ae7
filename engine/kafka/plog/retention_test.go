package plog

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// expire runs retention with the high watermark at the log end, and waits for the disk.
func (b *bench) expire() {
	b.l.Expire(b.l.End)
	b.h.settle()
}

// age sets the clock to ms after the timestamps of batch and idempotent.
func (b *bench) age(ms int64) { b.h.wallMs = 1_700_000_000_000 + ms }

func TestRetentionByTimeGoesByTheLargestTimestampOfASegment(t *testing.T) {
	b := start(t, Config{SegmentBytes: 300, Delete: true, RetentionMs: 1000, RetentionBytes: -1})
	for range 3 {
		b.put(batch(1, 200), 0)
	}
	var late record.Builder
	late.Reset(nil)
	late.Add(1_700_000_000_500, nil, make([]byte, 200))
	b.put(late.Batch(), 0)
	b.put(batch(1, 200), 0)
	b.h.settle()
	b.age(1000)
	b.expire()
	b.offsets(0, 5, 5)
	b.age(1001)
	b.expire()
	b.offsets(3, 5, 5) // the segments after the newer one wait for it
	b.age(1501)
	b.expire()
	b.offsets(5, 5, 5) // the active segment is removed, too
	b.put(batch(1, 200), 0)
	b.h.settle()
	b.offsets(5, 6, 6)
}

func TestRetentionBySizeLeavesAsMuch(t *testing.T) {
	size := int64(len(batch(1, 200)))
	b := start(t, Config{SegmentBytes: int32(2 * size), Delete: true, RetentionMs: -1, RetentionBytes: 3 * size})
	for range 8 {
		b.put(batch(1, 200), 0)
	}
	b.h.settle()
	b.expire()
	b.offsets(4, 8, 8) // 4 of 8 records remain: removing the next segment would leave only 2
	b.l.SetConfig(Config{SegmentBytes: int32(2 * size), RetentionMs: -1, RetentionBytes: 0})
	b.expire()
	b.offsets(4, 8, 8) // cleanup.policy does not contain delete
}

func TestRetentionStopsAtTheHighWatermark(t *testing.T) {
	b := start(t, Config{SegmentBytes: 300, Delete: true, RetentionMs: 0, RetentionBytes: -1})
	for range 4 {
		b.put(batch(1, 200), 0)
	}
	b.h.settle()
	b.age(5000)
	b.l.Expire(func() int64 { return 2 })
	b.h.settle()
	b.offsets(2, 4, 4)
}

// Records below a raised log start offset are not served, and their segments are removed with
// any cleanup.policy. After a crash the offset is lost unless it was stored, but the segments
// stay removed.
func TestRaisedStart(t *testing.T) {
	b := start(t, Config{SegmentBytes: 600})
	told := 0
	b.l.OnStart(func() { told++ })
	for i := range 5 {
		b.put(batch(2, 200), int32(i))
	}
	b.h.settle()
	if b.l.RaiseStart(11) || b.l.RaiseStart(0) || !b.l.RaiseStart(5) {
		t.Fatal("the start moves up, within the log")
	}
	if _, err := b.l.Locate(4, 1000, 10, true); err != errOutOfRange {
		t.Errorf("what was deleted is served: %v", err)
	}
	if s, err := b.l.Locate(5, 1, 10, true); err != nil || s.Base != 4 {
		t.Errorf("the batch that holds the start: %+v, %v", s, err)
	}
	if e := b.l.Epochs(); len(e) != 3 || e[0].Epoch != 2 || e[0].Start != 5 {
		t.Errorf("leader epochs %v", e)
	}
	if e, end := b.l.EndOffsetFor(0); e != 0 || end != 5 {
		t.Errorf("a leader epoch that is gone ends at %d (%d)", end, e)
	}
	if b.l.StartOnDisk() != 0 {
		t.Errorf("%d is on the disk before a segment has gone", b.l.StartOnDisk())
	}
	b.expire()
	b.offsets(5, 10, 10)
	if b.l.FirstSegment() != 4 || b.l.StartOnDisk() != 4 || told != 0 {
		t.Errorf("first segment %d, on the disk %d; told %d times", b.l.FirstSegment(), b.l.StartOnDisk(), told)
	}
	reopen(t, b.h.crash(false), Config{}).offsets(4, 10, 10)
}

// The file names determine where the log begins after a restart, both while a segment is being
// removed and if the log is closed before that.
func TestStartOnDiskFollowsTheFiles(t *testing.T) {
	for name, wait := range map[string]bool{"renamed": true, "closed at once": false} {
		b := start(t, Config{SegmentBytes: 300, FileDeleteDelay: 1000})
		for range 4 {
			b.put(batch(1, 200), 0)
		}
		b.h.settle()
		b.l.RaiseStart(2)
		b.l.Expire(b.l.End)
		if b.l.FirstSegment() != 2 || b.l.StartOnDisk() != 0 {
			t.Fatalf("%s: first segment %d, on the disk %d", name, b.l.FirstSegment(), b.l.StartOnDisk())
		}
		if wait {
			b.h.settle()
			if b.l.StartOnDisk() != 2 {
				t.Fatalf("%s: on the disk %d", name, b.l.StartOnDisk())
			}
		}
		b.l.Close(b.must)
		b.h.settle()
		reopen(t, b.h.crash(true), Config{}).offsets(2, 4, 4)
	}
}

// Deleted files exist until file.delete.delay.ms has passed.
func TestDeletedFilesStayForAWhile(t *testing.T) {
	b := start(t, Config{SegmentBytes: 300, FileDeleteDelay: 1000})
	for range 4 {
		b.put(batch(1, 200), 0)
	}
	b.h.settle()
	b.l.RaiseStart(2)
	b.expire()
	name := "t-0/" + format.SegmentName(0, format.Log) + format.Deleted
	b.h.now = b.h.now.Add(999 * clock.Millisecond)
	b.h.settle()
	if _, there := b.h.disk.names[name]; !there {
		t.Error("the deleted file went at once")
	}
	b.h.now = b.h.now.Add(clock.Millisecond)
	b.h.settle()
	if _, there := b.h.disk.names[name]; there {
		t.Error("the deleted file stays")
	}
}

// The state of a producer remains when its records are removed, even after a crash: its retry
// is a duplicate (KIP-360).
func TestProducersOutliveTheirRecords(t *testing.T) {
	for _, power := range []bool{false, true} {
		b := start(t, Config{Delete: true, RetentionMs: 1000, RetentionBytes: -1})
		b.put(idempotent(9, 0, 0, 3), 0)
		b.h.settle()
		b.age(5000)
		b.expire()
		b.offsets(3, 3, 3)
		retry := func(b *bench) {
			t.Helper()
			if r, code := b.l.AppendLeader(&Append{Data: idempotent(9, 0, 0, 3)}, 0); code != 0 || !r.Duplicate || r.Base != 0 {
				t.Errorf("power %v: the retry is answered with %+v, code %d", power, r, code)
			}
		}
		retry(b)
		c := reopen(t, b.h.crash(power), Config{})
		c.offsets(3, 3, 3)
		retry(c)
	}
}

// When a log starts again, no file of the old log remains, not even of segments that were
// already being removed.
func TestFullTruncationDeletesRemovedSegments(t *testing.T) {
	b := start(t, Config{SegmentBytes: 300})
	for range 4 {
		b.put(batch(1, 200), 0)
	}
	b.h.settle()
	b.put(batch(1, 200), 0)
	b.put(batch(1, 200), 0)
	for b.l.End() < 6 {
		b.h.step()
	}
	b.l.RaiseStart(6)
	b.l.Expire(b.l.End) // the last segments are not synced yet, so they are renamed later
	b.l.TruncateFully(2, b.must)
	b.h.settle()
	x := batch(1, 100)
	x.SetBaseOffset(2)
	x.SetLeaderEpoch(1)
	b.must(b.l.AppendFollower(&Append{Data: x}))
	b.h.settle()
	b.l.Sync(b.must)
	b.h.settle()
	reopen(t, b.h.crash(true), Config{}).offsets(2, 3, 3)
}

// A segment that ends at the recovery point was the active one when this was stored. It may
// have no index files and no snapshot yet, but its producer state must survive its removal.
func TestSegmentThatEndsAtTheRecoveryPointIsRead(t *testing.T) {
	b := start(t, Config{SegmentBytes: 300})
	for i := range int32(2) {
		b.put(idempotent(9, 0, i, 1), 0)
	}
	b.h.settle()
	b.l.Sync(b.must)
	b.h.settle()
	point := b.l.RecoveryPoint()
	b.put(batch(1, 200), 0)
	for b.l.End() < 3 {
		b.h.step()
	}
	if point != 2 || b.l.active().base != 2 {
		t.Fatalf("recovery point %d, the last segment begins at %d, want 2", point, b.l.active().base)
	}
	c := reopenKnowing(t, b.h.crash(false), Known{Recovery: point}, Config{SegmentBytes: 300})
	want := c.l.Producers()
	c.l.RaiseStart(2)
	c.expire()
	d := reopen(t, c.h.crash(false), Config{})
	d.offsets(2, 3, 3)
	if diff := cmp.Diff(want, d.l.Producers()); diff != "" || len(want) != 1 {
		t.Errorf("producers after their segment has gone: %s", diff)
	}
}

// A truncation rebuilds the producer state from a snapshot. It needs the one at the end of the removed segments,
// also if they were removed before they were finalized, and if the log is closed before the truncation has ended.
func TestATruncationRightAfterRetentionKeepsTheProducers(t *testing.T) {
	const batches = 8
	size := len(idempotent(1, 0, 0, 1))
	for seed := range uint64(200) {
		b := start(t, Config{SegmentBytes: int32(size) * int32(1+seed%2), Delete: true, RetentionMs: -1})
		b.h.rand = engine.NewStream(seed, "steps")
		steps := func() {
			for range b.h.rand.Pick(1 + int(seed%30)) {
				b.h.step()
			}
		}
		for id := range int64(batches) {
			b.put(idempotent(id, 0, 0, 1), 0)
			if steps(); b.h.rand.Chance(1, 3) {
				b.l.Expire(func() int64 { return min(b.l.End(), batches-3) })
			}
			steps()
		}
		b.l.TruncateTo(batches-2, func(error) {
			if n := len(b.l.producers.byID); n != batches-2 {
				t.Fatalf("seed %d: the log knows %d producers", seed, n)
			}
		})
		if seed%4 < 2 {
			b.l.Close(b.must)
			b.h.settle()
			b = reopen(t, b.h.crash(false), Config{})
		}
		b.h.settle()
		for id := range int64(batches - 2) {
			if r, code := b.l.AppendLeader(&Append{Data: idempotent(id, 0, 0, 1)}, 0); code != 0 || !r.Duplicate {
				t.Fatalf("seed %d: the retry of producer %d is answered with %+v, code %d", seed, id, r, code)
			}
		}
	}
}

// After a restart, retention verifies the largest timestamp of a segment. That ends at once if its batches are in memory.
func TestRetentionAfterARestartRemovesSegmentsOnce(t *testing.T) {
	cfg := Config{SegmentBytes: 300, Delete: true, RetentionMs: 1000, RetentionBytes: -1}
	b := start(t, cfg)
	for range 8 {
		b.put(batch(1, 200), 0)
	}
	b = b.stopped(Known{Clean: true}, cfg)
	b.everything(0)
	b.age(5000)
	b.l.RaiseStart(2)
	b.l.Expire(func() int64 { return 3 })
	b.h.settle()
	b.offsets(3, 8, 8)
}

// A restart trusts the segments below the recovery point or a snapshot. A removed segment belongs to the log again if
// it still has its name, so it needs its own snapshot first.
func TestARemovedSegmentIsNotTrustedWithoutItsSnapshot(t *testing.T) {
	const segments, removed = 8, 6
	for seed := range uint64(20) {
		b := start(t, Config{SegmentBytes: 100})
		b.h.rand = engine.NewStream(seed, "order")
		for id := range int64(segments) {
			b.put(idempotent(id, 0, 0, 1), 0)
		}
		b.stepUntil("all batches are written", func() bool { return b.l.End() == segments })
		b.l.RaiseStart(removed)
		b.l.Expire(b.l.End)
		for b.h.step() {
			laterSnapshot := b.segmentFile(removed+1, format.Snapshot) != nil
			for base := range int64(removed) {
				incomplete := b.segmentFile(base, format.Log) != nil && b.segmentFile(base+1, format.Snapshot) == nil
				if point := b.l.RecoveryPoint(); incomplete && (laterSnapshot || point > base) {
					t.Fatalf("seed %d: segment %d has no snapshot; recovery point %d, later snapshot: %v", seed, base, point, laterSnapshot)
				}
			}
		}
	}
}

// Recovery neither reads nor syncs a segment that ends at a snapshot.
func TestARemovedSegmentGetsItsSnapshotAfterItsSync(t *testing.T) {
	b := start(t, Config{SegmentBytes: 1000, Delete: true, RetentionMs: 10, RetentionBytes: -1})
	b.put(idempotent(1, 0, 0, 1), 0)
	b.h.settle()
	b.age(100)
	b.l.Expire(b.l.End)
	sync := &b.l.pendingDeletion.firstUnfinalized().syncOp
	b.stepUntil("it syncs the segment", func() bool { return slices.Contains(b.h.pending, sync) })
	b.h.pending = slices.DeleteFunc(b.h.pending, func(op *engine.DiskOp) bool { return op == sync })
	b.h.settle()
	if b.segmentFile(1, format.Snapshot) != nil {
		t.Fatal("the snapshot is written during the sync")
	}
	b.h.pending = append(b.h.pending, sync)
	b.h.settle()
	if b.segmentFile(1, format.Snapshot) == nil || b.segmentFile(0, format.Log) != nil {
		t.Error("the removal does not go on after the sync")
	}
}

func TestTheLastSegmentStaysIfItsSuccessorCannotBeCreated(t *testing.T) {
	b := start(t, Config{SegmentBytes: 1000, Delete: true, RetentionMs: 10, RetentionBytes: -1})
	b.put(batch(1, 10), 0)
	b.h.settle()
	b.l.Sync(nil) // otherwise the removal waits for a sync, which fails
	b.h.settle()
	b.h.fault = func(op *engine.DiskOp) bool {
		if op.Kind == engine.OpCreate && strings.HasSuffix(op.Path, format.Log) {
			op.Err = engine.ErrIO
		}
		return op.Err != nil
	}
	b.age(100)
	b.expire()
	if !b.l.Offline() || b.segmentFile(0, format.Log) == nil {
		t.Errorf("offline: %v; the old segment has its name: %v", b.l.Offline(), b.segmentFile(0, format.Log) != nil)
	}
}
