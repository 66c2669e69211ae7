package plog

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// ten returns a log of ten segments, each with one batch of two records. The batches are one
// second apart.
func ten(t *testing.T, cfg Config) *bench {
	cfg.SegmentBytes = 300
	b := start(t, cfg)
	for i := range 10 {
		var w record.Builder
		w.Reset(nil)
		for range 2 {
			w.Add(b.h.wallMs+int64(i)*1000, nil, make([]byte, 100))
		}
		b.put(w.Batch(), 0)
	}
	b.h.settle()
	if b.l.Segments() != 10 {
		t.Fatalf("%d segments", b.l.Segments())
	}
	return b
}

func TestSegmentsExpire(t *testing.T) {
	one := ten(t, Config{}).l.Size() / 10
	for name, c := range map[string]struct {
		cfg      Config
		raise    int64
		wait     int64 // seconds
		hw       int64
		start    int64
		segments int
	}{
		"nothing is over":             {Config{Delete: true, RetentionMs: -1, RetentionBytes: -1}, 0, 999, 20, 0, 10},
		"size":                        {Config{Delete: true, RetentionMs: -1, RetentionBytes: 4 * one}, 0, 0, 20, 12, 4},
		"size, not one byte below":    {Config{Delete: true, RetentionMs: -1, RetentionBytes: 4*one + 1}, 0, 0, 20, 10, 5},
		"size, up to the high mark":   {Config{Delete: true, RetentionMs: -1, RetentionBytes: one}, 0, 0, 7, 6, 7},
		"time":                        {Config{Delete: true, RetentionMs: 5000, RetentionBytes: -1}, 0, 8, 20, 6, 7},
		"time, exactly":               {Config{Delete: true, RetentionMs: 5000, RetentionBytes: -1}, 0, 5, 20, 0, 10},
		"all of it":                   {Config{Delete: true, RetentionMs: 5000, RetentionBytes: -1}, 0, 99, 20, 20, 1},
		"compacted only":              {Config{RetentionMs: 5000, RetentionBytes: one}, 0, 99, 20, 0, 10},
		"compacted, below the start":  {Config{RetentionMs: 5000, RetentionBytes: one}, 7, 99, 20, 7, 7},
		"start within a segment":      {Config{Delete: true, RetentionMs: -1, RetentionBytes: -1}, 5, 0, 20, 5, 8},
		"start at the end of the log": {Config{Delete: true, RetentionMs: -1, RetentionBytes: -1}, 20, 0, 20, 20, 1},
		"start, up to the high mark":  {Config{Delete: true, RetentionMs: -1, RetentionBytes: -1}, 8, 0, 5, 8, 8},
	} {
		t.Run(name, func(t *testing.T) {
			b := ten(t, c.cfg)
			b.l.RaiseStart(c.raise)
			b.h.wallMs += c.wait * 1000
			b.l.Expire(func() int64 { return c.hw })
			b.h.settle()
			b.offsets(c.start, 20, 20)
			if b.l.Segments() != c.segments {
				t.Errorf("%d segments, want %d", b.l.Segments(), c.segments)
			}
			again := b.stopped(Known{Start: c.start}, c.cfg)
			again.offsets(c.start, 20, 20)
		})
	}
}

func TestExpiredFilesStayForAWhile(t *testing.T) {
	b := ten(t, Config{Delete: true, RetentionMs: -1, RetentionBytes: 0, FileDeleteDelay: 60_000})
	s, err := b.l.Locate(0, 1000, 20, true)
	b.must(err)
	b.l.Expire(b.l.End)
	b.h.settle()
	count := func(part string) (n int) {
		for name := range b.h.disk.names {
			if strings.Contains(name, part) {
				n++
			}
		}
		return n
	}
	if count(format.Log+format.Deleted) != 10 || count(format.Index+format.Deleted) < 9 || count(format.Snapshot+format.Deleted) < 8 {
		t.Fatalf("%v", b.h.disk.names)
	}
	buf := make([]byte, s.Len)
	b.l.Read(s, buf, func(_ int, err error) { b.must(err) }) // a fetch that began before
	b.h.settle()
	b.h.now = b.h.now.Add(60 * clock.Second)
	b.h.settle()
	if n := count(format.Deleted); n != 0 || len(b.h.handles) != 1 {
		t.Fatalf("%d files and %d handles left", n, len(b.h.handles))
	}
}

func TestALogThatEndsBelowItsStartBeginsThere(t *testing.T) {
	b := start(t, Config{})
	b.put(batch(5, 10), 3)
	b.h.settle()
	b.l.RaiseStart(5)
	epochs := format.AppendEpochs(nil, []format.Epoch{{Epoch: 3, Start: 5}})
	c := reopenKnowing(t, image(map[string][]byte{seg(0): logBytes(0, 2, 3), format.LeaderEpochs: epochs}), Known{Start: 5}, Config{})
	c.offsets(5, 5, 5)
	c.put(batch(1, 10), 4)
	c.h.settle()
	c.offsets(5, 6, 6)
	d := reopenKnowing(t, c.h.crash(true), Known{Start: 5}, Config{})
	d.offsets(5, d.l.End(), d.l.End())
}

func TestNothingBelowTheStartIsServed(t *testing.T) {
	b := ten(t, Config{})
	if !b.l.RaiseStart(7) || b.l.RaiseStart(7) || b.l.RaiseStart(3) || b.l.RaiseStart(21) {
		t.Error("the start moves up only, and not beyond the end")
	}
	if _, err := b.l.Locate(6, 1000, 20, true); err != errOutOfRange {
		t.Error(err)
	}
	s, err := b.l.Locate(7, 1000, 20, true) // batches are always served complete
	if b.must(err); s.Base != 6 {
		t.Errorf("%+v", s)
	}
	var at int64
	b.l.LookupTimestamp(0, 20, func(offset, _ int64, _ int32, err error) { b.must(err); at = offset })
	b.h.settle()
	if at != 7 {
		t.Errorf("the first record is at %d", at)
	}
	if e, end := b.l.EndOffsetFor(0); e != 0 || end != 20 || b.l.Epochs()[0].Start != 7 {
		t.Errorf("epoch %d ends at %d, %v", e, end, b.l.Epochs())
	}
}

func TestSegmentsRollWhenAnIndexIsFull(t *testing.T) {
	b := start(t, Config{IndexIntervalBytes: 1, IndexBytes: 48})
	for range 9 {
		b.put(batch(1, 10), 0)
	}
	b.h.settle()
	if b.l.Segments() != 2 || b.l.segs[1].base != 7 { // the first batch of a segment needs no entry
		t.Fatalf("%d segments, the second at %d", b.l.Segments(), b.l.segs[1].base)
	}
}

func TestPreallocationReservesTheSegment(t *testing.T) {
	b := start(t, Config{Preallocate: true, SegmentBytes: 300})
	sizes := 0
	b.h.fault = func(op *engine.DiskOp) bool {
		if op.Kind == engine.OpPreallocate && op.Size == 300 {
			sizes++
		}
		return false
	}
	b.put(batch(1, 200), 0)
	b.put(batch(1, 200), 0)
	b.h.settle()
	if sizes != 1 {
		t.Fatalf("%d segments were preallocated", sizes)
	}
}

func TestProducersExpire(t *testing.T) {
	b := start(t, Config{})
	b.put(idempotent(1, 0, 0, 1), 0)
	b.h.settle()
	b.h.wallMs = 1_700_000_000_000 + 999
	b.l.ExpireProducers(1000)
	if len(b.l.Producers()) != 1 {
		t.Fatal("forgotten too early")
	}
	b.h.wallMs++
	b.l.ExpireProducers(1000)
	if len(b.l.Producers()) != 0 {
		t.Fatal("still known")
	}
}
