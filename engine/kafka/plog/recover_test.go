package plog

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// image returns a disk with these segment files, all durable.
func image(files map[string][]byte) *fakeDisk {
	d := newDisk()
	for _, m := range []map[string]*inode{d.names, d.durable} {
		m["t-0"] = nil
	}
	for name, data := range files {
		i := &inode{data: data, durable: bytes.Clone(data)}
		d.names["t-0/"+name], d.durable["t-0/"+name] = i, i
	}
	return d
}

// logBytes returns n batches of two records, from offset base on, in one leader epoch.
func logBytes(base int64, n int, epoch int32) []byte {
	var data []byte
	for i := range n {
		b := batch(2, 20)
		b.SetBaseOffset(base + int64(2*i))
		b.SetLeaderEpoch(epoch)
		data = append(data, b...)
	}
	return data
}

func seg(base int64) string { return fmt.Sprintf("%020d.log", base) }

func TestRecoveryKeepsTheLongestValidPrefix(t *testing.T) {
	size := len(logBytes(0, 1, 0))
	flipped := logBytes(0, 5, 0)
	flipped[2*size+70] ^= 4
	gap := append(logBytes(0, 2, 0), logBytes(6, 2, 0)...)
	fall := append(logBytes(0, 2, 3), logBytes(4, 2, 2)...)
	for name, c := range map[string]struct {
		files      map[string][]byte
		start, end int64
		left       int // number of files
	}{
		"nothing":              {nil, 0, 0, 1},
		"empty file":           {map[string][]byte{seg(0): nil}, 0, 0, 1},
		"empty at 70":          {map[string][]byte{seg(70): nil}, 70, 70, 1},
		"whole":                {map[string][]byte{seg(0): logBytes(0, 5, 0), seg(10): logBytes(10, 2, 0)}, 0, 14, 2},
		"start above zero":     {map[string][]byte{seg(40): logBytes(40, 5, 0)}, 40, 50, 1},
		"torn tail":            {map[string][]byte{seg(0): logBytes(0, 5, 0)[:4*size+7]}, 0, 8, 1},
		"less than a header":   {map[string][]byte{seg(0): logBytes(0, 5, 0)[:30]}, 0, 0, 1},
		"zeros behind":         {map[string][]byte{seg(0): append(logBytes(0, 5, 0), make([]byte, 5000)...)}, 0, 10, 1},
		"flipped bit":          {map[string][]byte{seg(0): flipped, seg(10): logBytes(10, 2, 0)}, 0, 4, 1},
		"gap in a segment":     {map[string][]byte{seg(0): gap, seg(10): logBytes(10, 2, 0)}, 0, 4, 1},
		"gap between segments": {map[string][]byte{seg(0): logBytes(0, 3, 0), seg(8): logBytes(8, 3, 0), seg(14): nil}, 0, 6, 1},
		"overlap":              {map[string][]byte{seg(0): logBytes(0, 3, 0), seg(4): logBytes(4, 3, 0)}, 0, 6, 1},
		"falling leader epoch": {map[string][]byte{seg(0): fall}, 0, 4, 1},
		"garbage behind a whole segment": {map[string][]byte{
			seg(0): append(logBytes(0, 3, 0), 1, 2, 3), seg(6): logBytes(6, 3, 0)}, 0, 6, 1},
		"wrong base in the file": {map[string][]byte{seg(10): logBytes(0, 3, 0)}, 10, 10, 1},
		"other names": {map[string][]byte{seg(0): logBytes(0, 1, 0), "1.log": nil, "00000000000000000000.index": nil,
			"-0000000000000000005.log": nil, "99999999999999999999.log": nil}, 0, 2, 4},
		"length beyond the file": {map[string][]byte{seg(0): append(logBytes(0, 1, 0),
			append([]byte{0, 0, 0, 0, 0, 0, 0, 2, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0, 2}, make([]byte, 100)...)...)}, 0, 2, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := reopen(t, image(c.files), Config{})
			b.offsets(c.start, c.end, c.end)
			if b.l.Synced() != c.end {
				t.Errorf("synced %d", b.l.Synced())
			}
			files := 0
			for name, i := range b.h.disk.names {
				if i != nil && strings.HasSuffix(name, ".log") {
					files++
					if !bytes.Equal(i.data, i.durable) || b.h.disk.durable[name] != i {
						t.Errorf("%s is not durable", name)
					}
				}
			}
			if files != c.left {
				t.Errorf("%d files left, want %d", files, c.left)
			}
			b.put(batch(1, 1), 9)
			b.h.settle()
			again := reopen(t, b.h.crash(false), Config{})
			again.offsets(c.start, c.end+1, c.end+1)
		})
	}
}

func TestRecoveryChecksBatchesLargerThanItsChunk(t *testing.T) {
	large := batch(1, 3*recoverChunk)
	large.SetBaseOffset(2)
	large.SetLeaderEpoch(0)
	data := append(logBytes(0, 1, 0), large...)
	data = append(data, logBytes(3, 1, 0)...)
	b := reopen(t, image(map[string][]byte{seg(0): data}), Config{})
	b.offsets(0, 5, 5)
	for _, at := range []int{recoverChunk, len(data) - 300} {
		damaged := bytes.Clone(data)
		damaged[at] ^= 1
		b = reopen(t, image(map[string][]byte{seg(0): damaged}), Config{})
		b.offsets(0, 2, 2)
	}
}

func TestRecoveryReadsABoundedPieceAnEvent(t *testing.T) {
	h := newHost(image(map[string][]byte{seg(0): logBytes(0, 20000, 0)}), 3)
	h.fault = func(op *engine.DiskOp) bool {
		if len(op.Data) > 1<<20 {
			t.Errorf("reads %d bytes at once", len(op.Data))
		}
		if op.Kind == engine.OpReadAt && len(op.Data) > 1000 && h.rand.Chance(1, 2) { // a short read
			op.Data = op.Data[:1000+h.rand.N(100000)%int64(len(op.Data)-999)]
		}
		return false
	}
	l := New(h, 0, "t-0", Config{})
	l.Open(Known{}, func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	})
	h.settle()
	if l.End() != 40000 {
		t.Fatalf("end %d", l.End())
	}
}

func TestRecoveryGoesOfflineWhenTheDiskFails(t *testing.T) {
	for kind := engine.OpOpen; kind <= engine.OpFree; kind++ {
		d := image(map[string][]byte{seg(0): logBytes(0, 3, 0)[:200], seg(6): logBytes(6, 3, 0)})
		h := newHost(d, 3)
		hit := false
		h.fault = func(op *engine.DiskOp) bool {
			if op.Kind == kind {
				op.Err = engine.ErrIO
				hit = true
			}
			return op.Kind == kind
		}
		l := New(h, 0, "t-0", Config{})
		told := 0
		l.OnOffline(func(error) { told++ })
		var result error
		l.Open(Known{}, func(err error) { result = err })
		h.settle()
		// After the log is open, index files and snapshots are written. An error there takes
		// the log offline later.
		late := result == nil && l.state == open
		if hit != errors.Is(result, engine.ErrIO) && !late || hit != (told == 1) || hit != l.Offline() {
			t.Errorf("kind %d: hit %v, told %d, result %v", kind, hit, told, result)
		}
	}
}

// After retention a snapshot can be the only file with the state of a producer. If it cannot be read, the
// log must not open without this state.
func TestRecoveryNeedsAReadableSnapshot(t *testing.T) {
	files := map[string][]byte{seg(6): nil, format.SegmentName(6, format.Snapshot): format.AppendProducers(nil, []format.Producer{
		{ID: 7, Epoch: 1, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: 5, Batches: []format.Batch{{Base: 5, Last: 5, Timestamp: 5}}},
	})}
	for _, failing := range []bool{false, true} {
		h := newHost(image(files), 3)
		opened := false
		h.fault = func(op *engine.DiskOp) bool {
			switch {
			case op.Kind == engine.OpOpen:
				opened = strings.HasSuffix(op.Path, format.Snapshot)
			case op.Kind == engine.OpReadAt && opened && failing:
				op.Err = engine.ErrIO
				return true
			}
			return false
		}
		l := New(h, 0, "t-0", Config{})
		var result error
		l.Open(Known{Start: 6, Recovery: 6}, func(err error) { result = err })
		h.settle()
		if errors.Is(result, engine.ErrIO) != failing || !failing && len(l.Producers()) != 1 {
			t.Errorf("read fails: %v: %v", failing, result)
		}
	}
}

// For any bytes on the disk, recovery ends and keeps only valid batches.
func FuzzRecovery(f *testing.F) {
	f.Add(logBytes(0, 3, 0), logBytes(6, 2, 1))
	f.Add(append(logBytes(0, 3, 0), 0, 0, 0), []byte{})
	f.Fuzz(func(t *testing.T, first, second []byte) {
		b := reopen(t, image(map[string][]byte{seg(0): first, seg(6): second}), Config{})
		checkFold(t, b.l)
	})
}

// checkFold compares the state that a log has derived with the state computed from its batches.
func checkFold(t testing.TB, l *Log) {
	next, epoch := l.Start(), int32(-1)
	batches := l.Batches()
	for _, b := range batches {
		if b.Base != next || b.LeaderEpoch < epoch {
			t.Fatalf("batch %+v after offset %d, epoch %d", b, next, epoch)
		}
		next, epoch = b.Last+1, b.LeaderEpoch
	}
	if next != l.End() {
		t.Fatalf("batches end at %d, log at %d", next, l.End())
	}
}

// One disk operation fails or is short. After a kill all visible records still exist. After a
// power failure the log is a valid prefix.
func TestNothingVisibleIsLostByAFailingDisk(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newHost(newDisk(), rapid.Uint64().Draw(t, "seed"))
		l := New(h, 0, "t-0", Config{SegmentBytes: 1200, FlushMessages: rapid.SampledFrom([]int64{0, 3}).Draw(t, "flush")})
		told, unanswered := 0, 0
		l.OnOffline(func(error) { told++ })
		l.Open(Known{}, func(error) {})
		h.settle()
		at := h.ops + rapid.IntRange(1, 40).Draw(t, "fails at")
		short := rapid.Bool().Draw(t, "short")
		var failed bool
		h.fault = func(op *engine.DiskOp) bool {
			if h.ops != at || op.Kind == engine.OpRemove || op.Kind == engine.OpClose {
				return false
			}
			failed = true
			op.Err = engine.ErrIO
			if op.Kind == engine.OpAppend && len(op.Data) > 0 {
				part := *op
				part.Data = op.Data[:h.rand.N(int64(len(op.Data)))]
				h.take(&part)
				op.N, op.Pos = part.N, part.Pos
				if short {
					op.Err = nil
				}
			}
			return true
		}
		var wrote []record.Batch
		for range 30 {
			data := batch(1, 150)
			a := &Append{Data: data, Done: func(a *Append) {
				unanswered--
				if (a.Err == nil) != (l.End() >= a.Next) {
					t.Fatalf("append to %d ends with %v, end %d", a.Next, a.Err, l.End())
				}
			}}
			if _, code := l.AppendLeader(a, 1); code == 0 {
				wrote, unanswered = append(wrote, data), unanswered+1
			}
			for range rapid.IntRange(0, 4).Draw(t, "events") {
				h.step()
			}
			if rapid.IntRange(0, 5).Draw(t, "sync") == 0 {
				l.Sync(nil)
			}
		}
		h.settle()
		if failed != (told == 1) || unanswered != 0 || failed != l.Offline() {
			t.Fatalf("failed %v, told %d times, offline %v, %d unanswered", failed, told, l.Offline(), unanswered)
		}
		keep, power := l.End(), rapid.Bool().Draw(t, "power")
		if power {
			keep = l.Synced()
		}
		h = newHost(h.crash(power), 1)
		l = New(h, 0, "t-0", Config{})
		l.Open(Known{}, func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		})
		h.settle()
		if l.End() < keep {
			t.Fatalf("recovered %d, kept %d", l.End(), keep)
		}
		batches := l.Batches()
		for i, b := range batches {
			if b.CRC != wrote[i].CRC() {
				t.Fatalf("batch %d is another one", i)
			}
		}
	})
}

// Invalid bytes after a complete segment end the log there, even if the next segment would
// continue it. A crash during recovery must not bring that segment back.
func TestInterruptedRecoveryKeepsTheSamePrefix(t *testing.T) {
	for steps := range 24 {
		for seed := range uint64(4) {
			for _, power := range []bool{false, true} {
				h := newHost(image(map[string][]byte{
					seg(0): append(logBytes(0, 3, 0), 1, 2, 3), seg(6): logBytes(6, 3, 0), seg(12): logBytes(12, 1, 0)}), seed)
				New(h, 0, "t-0", Config{}).Open(Known{}, func(error) {})
				for range steps {
					h.step()
				}
				b := reopen(t, h.crash(power), Config{})
				b.offsets(0, 6, 6)
			}
		}
	}
}

// A segment that a truncation has removed must not reappear after newer records, even if its
// offsets would continue the log.
func TestTruncatedSegmentsDoNotReappear(t *testing.T) {
	for seed := range uint64(40) {
		b := start(t, Config{SegmentBytes: 300})
		b.h.rand = engine.NewStream(seed, "crash")
		for range 3 {
			b.put(batch(2, 70), 0)
		}
		b.h.settle()
		b.l.TruncateTo(1, nil)
		b.put(batch(2, 60), 0)
		b.h.settle()
		b.l.Sync(nil)
		b.h.settle()
		reopen(t, b.h.crash(true), Config{}).offsets(0, 2, 2)
	}
}

// A crash may leave an incomplete snapshot. Trial can rebuild its content, but Kafka would log
// an error.
func TestRecoveryRemovesTornSnapshots(t *testing.T) {
	files := map[string][]byte{seg(0): logBytes(0, 2, 0), seg(4): logBytes(4, 3, 0), seg(10): logBytes(10, 2, 0),
		"00000000000000000004.snapshot": format.AppendProducers(nil, nil), "00000000000000000010.snapshot": {0, 1}, "00000000000000000014.snapshot": nil}
	for _, k := range []Known{{}, {Recovery: 4}} {
		b := reopenKnowing(t, image(files), k, Config{})
		b.offsets(0, 14, 14)
		for name, i := range b.h.disk.names {
			if strings.HasSuffix(name, format.Snapshot) {
				if _, err := format.ParseProducers(i.data); err != nil {
					t.Errorf("recovery point %d: %s: %v", k.Recovery, name, err)
				}
			}
		}
	}
}

// No checksum covers the base offset of a batch. With Gaps, recovery could accept a corrupted
// one, and the log end offset would be too high. So it rejects offsets that are too large for
// the segment.
func TestRecoveryRejectsABaseOffsetBeyondItsSegment(t *testing.T) {
	data := logBytes(0, 3, 0)
	size := len(data) / 3
	record.Batch(data[2*size:]).SetBaseOffset(4 | 0x52<<56)
	b := reopen(t, image(map[string][]byte{seg(0): data}), Config{Gaps: true})
	b.offsets(0, 4, 4)
}

// A crash may come after a compaction and before its checkpoint is written. If the log is
// truncated below the compacted offset, the last values of keys are lost, and the log must be
// able to detect that.
func TestCleanedOffsetSurvivesACrash(t *testing.T) {
	for clean, want := range map[bool]int64{true: 2, false: 6} {
		d := image(map[string][]byte{seg(0): logBytes(0, 5, 0)})
		b := reopenKnowing(t, d, Known{Clean: clean, Cleaned: 2, Recovery: 6}, Config{Keyed: true, Gaps: true})
		if got := b.l.Cleaned(); got != want {
			t.Errorf("clean end %v: compacted up to %d, want %d", clean, got, want)
		}
	}
}

// The checkpoint files may be from before a full truncation. The records that the log gets next are not compacted.
func TestCleanedOffsetIsNotAboveTheLog(t *testing.T) {
	b := reopenKnowing(t, image(map[string][]byte{seg(0): nil}), Known{Cleaned: 2, Recovery: 6}, Config{Keyed: true, Gaps: true})
	if got := b.l.Cleaned(); got != 0 {
		t.Errorf("an empty log is compacted up to %d", got)
	}
}

// A power failure during a truncation leaves no gap between the segments.
func TestPowerFailureDuringATruncationLeavesAPrefix(t *testing.T) {
	cfg := Config{SegmentBytes: 300}
	b := start(t, cfg)
	for range 5 {
		b.put(batch(1, 200), 0) // each batch has its own segment
		b.h.settle()
	}
	b.l.Close(b.must)
	b.h.settle()
	closed := b.h.crash(false)
	for seed := range uint64(200) {
		b := reopenKnowing(t, closed.clone(), Known{Clean: true, Recovery: 5}, cfg)
		b.h.rand = engine.NewStream(seed, "fake")
		for !b.l.Warm(1, func(error) {}) {
			b.h.settle()
		}
		b.l.TruncateTo(1, nil)
		for range seed % 25 {
			b.h.step()
		}
		c := reopenKnowing(t, b.h.crash(true), Known{Recovery: 5}, cfg)
		for i, s := range c.l.segs {
			if s.base != int64(i) {
				t.Fatalf("seed %d: segment %d begins at offset %d", seed, i, s.base)
			}
		}
	}
}

// Recovery removes a log that ends below its start offset. If it is interrupted, no snapshot may outlive the segments.
func TestAnEmptiedLogGetsNoOldProducerSnapshot(t *testing.T) {
	b := start(t, Config{SegmentBytes: 100}).filled(3)
	known := Known{Start: 100, Recovery: 12}
	d := b.h.crash(false)
	d.names["t-0/"+format.LeaderEpochs].data = []byte("0\n1\n0 100\n") // confirms the start offset
	h := newHost(d, 1)
	h.failRemovals(format.Snapshot)
	var result error
	New(h, 0, "t-0", Config{}).Open(known, func(err error) { result = err })
	h.settle()
	if !errors.Is(result, engine.ErrIO) {
		t.Fatalf("the first start ended with %v", result)
	}
	b = reopenKnowing(t, h.crash(false), known, Config{})
	b.offsets(100, 100, 100)
	if got := b.l.Producers(); len(got) > 0 {
		t.Errorf("the empty log has the producers %+v", got)
	}
}

// Appends that are in flight after a failed one must not take its place in the file. Recovery would find only valid batches.
func TestAFailedAppendLeavesNoHole(t *testing.T) {
	cfg := Config{Gaps: true}
	b := start(t, cfg).filled(1)
	lost := b.l.Size()
	b.h.fault = func(op *engine.DiskOp) bool {
		if op.Kind != engine.OpAppend {
			return false
		}
		misplaced := op.AtPos && op.Pos != int64(len(b.h.handles[op.File].data))
		if op.Pos == lost || misplaced {
			op.Err = engine.ErrIO
		}
		return op.Err != nil
	}
	b.put(batch(1, 10), 0)
	b.put(batch(1, 10), 0)
	b.h.settle()
	reopen(t, b.h.crash(false), cfg).offsets(0, 4, 4)
}
