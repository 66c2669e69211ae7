package plog

import (
	"errors"
	"testing"

	"trial/engine"
)

// A broker may have thousands of partitions and write to few of them between two clean
// shutdowns. A log that has not changed since the last one is closed without a write or a sync.
func TestAnUntouchedLogIsClosedWithoutAWrite(t *testing.T) {
	b := start(t, Config{})
	b.put(idempotent(7, 0, 0, 2), 0)
	stop := func(b *bench) (ops int) {
		b.h.fault = func(op *engine.DiskOp) bool {
			if op.Kind != engine.OpClose {
				ops++
			}
			return false
		}
		b.l.Close(b.must)
		b.h.settle()
		return ops
	}
	if stop(b) == 0 {
		t.Fatal("the first stop has written nothing")
	}
	b = reopenKnowing(t, b.h.crash(true), Known{Clean: true}, Config{})
	b.offsets(0, 2, 2)
	if n := stop(b); n != 0 {
		t.Errorf("%d operations to close an untouched log", n)
	}

	b = reopenKnowing(t, b.h.crash(true), Known{Clean: true}, Config{})
	b.put(idempotent(7, 0, 2, 2), 1)
	if stop(b) == 0 {
		t.Error("the new records have no files beside them")
	}
	disk := b.h.crash(true)
	b = reopenKnowing(t, disk, Known{Clean: true}, Config{})
	b.offsets(0, 4, 4)
	if p := b.l.producers.byID[7]; p == nil || p.batches[p.n-1].Last != 3 {
		t.Errorf("the state of the producer is %+v", p)
	}

	// A damaged file is written again, even if the log has not changed.
	name := "t-0/00000000000000000004.snapshot"
	disk = b.h.crash(true)
	disk.names[name].data = []byte("damaged")
	b = reopenKnowing(t, disk, Known{Clean: true}, Config{})
	if stop(b) == 0 || string(b.h.disk.names[name].data) == "damaged" {
		t.Error("the damaged snapshot stays")
	}
}

// A fetch or a coordinator may still load batches when the log is deleted. That must not take the volume
// offline. The test deletes the log after each step of the load.
func TestALoadEndsWhenItsLogIsDeleted(t *testing.T) {
	for steps := range 8 {
		for order := range uint64(10) { // the host completes operations in random order
			b := start(t, Config{SegmentBytes: 300})
			for range 3 {
				b.put(batch(1, 200), 0)
			}
			b.l.Close(b.must)
			b.h.settle()
			b = reopenKnowing(t, b.h.crash(false), Known{Clean: true, Recovery: 3}, Config{SegmentBytes: 300})
			b.h.rand = engine.NewStream(order, "order")
			ended := false
			b.l.Load(0, func(err error) {
				if ended = true; err != nil && err != ErrClosed {
					t.Errorf("after %d steps: %v", steps, err)
				}
			})
			for range steps {
				b.h.step()
			}
			b.l.Delete(b.must)
			if b.h.settle(); !ended || b.offline > 0 {
				t.Fatalf("after %d steps: the load has ended: %v, offline %d times", steps, ended, b.offline)
			}
		}
	}
}

// The deletion renames the directory, so the index files seem to be missing.
func TestADeletedLogReportsNoDamagedIndex(t *testing.T) {
	cfg := Config{SegmentBytes: 300}
	b := start(t, cfg)
	for range 3 {
		b.put(batch(1, 200), 0)
	}
	b = b.stopped(Known{Clean: true}, cfg)
	var result error
	b.l.loadIndex(b.l.segs[0], func(err error) { result = err })
	slow := b.h.pending
	b.h.pending = nil
	b.l.Delete(b.must)
	b.h.settle()
	b.h.pending = slow
	b.h.settle()
	if rebuilt := b.h.probes["plog.index.rebuilt"]; !errors.Is(result, ErrClosed) || rebuilt > 0 {
		t.Errorf("the load ended with %v, and rebuilt %d indexes", result, rebuilt)
	}
}

func TestAnExpiredSegmentReportsNoDamagedIndex(t *testing.T) {
	cfg := Config{SegmentBytes: 300}
	b := start(t, cfg)
	for range 3 {
		b.put(batch(1, 200), 0)
	}
	b = b.stopped(Known{Clean: true}, cfg)
	first := b.l.segs[0]
	b.l.loadIndex(first, b.must)
	slow := b.h.pending
	b.h.pending = nil
	b.l.RaiseStart(2)
	b.expire()
	b.h.pending = slow
	b.h.settle()
	if rebuilt := b.h.probes["plog.index.rebuilt"]; !first.removed || rebuilt > 0 {
		t.Errorf("the segment is removed: %v; the log rebuilt %d indexes", first.removed, rebuilt)
	}
}
