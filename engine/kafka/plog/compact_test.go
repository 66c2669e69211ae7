package plog

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/engine/kafka/internal/clean"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// table is a compacted log with the expected content.
type table struct {
	t     *rapid.T
	h     *fakeHost
	l     *Log
	cfg   Config
	keys  map[string]string // last value of each key; "" is a tombstone
	seqs  map[int64]int32
	point int64
	next  int64 // where the next round starts
	busy  bool
}

func (b *table) open(d *fakeDisk, k Known) {
	b.h = newHost(d, rapid.Uint64().Draw(b.t, "seed"))
	b.l = New(b.h, 0, "t-0", b.cfg)
	b.l.OnOffline(func(err error) { b.t.Fatalf("offline: %v", err) })
	b.l.Open(k, func(err error) {
		if err != nil {
			b.t.Fatal(err)
		}
	})
	b.h.settle()
	b.busy = false
}

func (b *table) put() {
	var w record.Builder
	w.Reset(nil)
	id := rapid.Int64Range(0, 2).Draw(b.t, "producer")
	w.SetProducer(id, 0, b.seqs[id])
	n := rapid.IntRange(1, 4).Draw(b.t, "records")
	for range n {
		key := fmt.Sprint("k", rapid.IntRange(0, 6).Draw(b.t, "key"))
		value := fmt.Sprint(b.l.Next(), "-", rapid.IntRange(0, 1<<20).Draw(b.t, "value"))
		if rapid.IntRange(0, 5).Draw(b.t, "delete") == 0 {
			value = ""
			w.Add(b.h.wallMs, []byte(key), nil)
		} else {
			w.Add(b.h.wallMs, []byte(key), []byte(value))
		}
		b.keys[key] = value
	}
	b.seqs[id] += int32(n)
	b.h.wallMs += 100
	if _, code := b.l.AppendLeader(&Append{Data: w.Batch()}, 0); code != 0 {
		b.t.Fatalf("code %d", code)
	}
	b.point = min(b.point, b.l.RecoveryPoint())
}

// compact begins a cleaning round after storing the recovery point, as the broker does.
func (b *table) compact() {
	if b.busy {
		return
	}
	b.busy = true
	l := b.l
	l.Measure(b.next, func(err error) {
		if err != nil {
			b.t.Fatal(err)
		}
		b.point = l.RecoveryPoint()
		dirt := l.Dirt(b.next, min(l.End(), b.point))
		dirt.MaxLagMs = 1 << 50
		d := dirt.Dirty(b.h.wallMs)
		if d.DirtyBytes == 0 {
			b.busy = false
			return
		}
		keys := clean.NewOffsetMap(int64(rapid.SampledFrom([]int{24 * 4, 1 << 20}).Draw(b.t, "map")), clean.One)
		l.Compact(&Compactor{Keys: keys}, d, func(next int64, err error) {
			b.busy = false
			if err != nil && !errors.Is(err, ErrTruncated) {
				b.t.Fatalf("compaction: %v", err)
			}
			if next > b.next {
				b.next = next
			}
		})
	})
}

// check reads the log and compares the last value of each key with the expected one.
func (b *table) check() {
	b.h.settle()
	w := &world{t: b.t}
	got, last := map[string]string{}, int64(-1)
	for _, batch := range w.readAll(b.l, b.h).batches {
		it := batch.Walk(batch[record.HeaderBytes:])
		var r record.Record
		for {
			ok, err := it.Next(&r)
			if err != nil {
				b.t.Fatal(err)
			}
			if !ok {
				break
			}
			if r.Offset <= last {
				b.t.Fatalf("offset %d after %d", r.Offset, last)
			}
			last = r.Offset
			got[string(r.Key)] = string(r.Value)
		}
	}
	want := maps.Clone(b.keys)
	for _, m := range []map[string]string{got, want} {
		maps.DeleteFunc(m, func(_, v string) bool { return v == "" })
	}
	if d := cmp.Diff(want, got); d != "" {
		b.t.Fatalf("the log says something else of its keys: %s", d)
	}
	for id, seq := range b.seqs {
		if p, ok := b.l.Producer(id); ok && p.Batches[len(p.Batches)-1].LastSeq != seq-1 {
			b.t.Fatalf("producer %d: %+v, next is %d", id, p, seq)
		}
	}
}

func TestCompactionKeepsTheLastOfEachKeyThroughCrashes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := &table{t: t, keys: map[string]string{}, seqs: map[int64]int32{}, cfg: Config{
			SegmentBytes: int32(rapid.SampledFrom([]int{400, 1500}).Draw(t, "segment.bytes")), Gaps: true, FlushMessages: 1,
			IndexIntervalBytes: 200, FileDeleteDelay: int64(rapid.SampledFrom([]int{0, 60_000}).Draw(t, "delay")),
			DeleteRetentionMs: rapid.SampledFrom([]int64{0, 1000, 1 << 40}).Draw(t, "delete.retention.ms"),
		}}
		b.open(newDisk(), Known{})
		t.Repeat(map[string]func(*rapid.T){
			"put":       func(*rapid.T) { b.put() },
			"put more":  func(*rapid.T) { b.put(); b.put(); b.put(); b.put() },
			"compact":   func(*rapid.T) { b.compact() },
			"compact 2": func(*rapid.T) { b.compact(); b.h.settle() },
			"events": func(t *rapid.T) {
				for range rapid.IntRange(1, 40).Draw(t, "events") {
					b.h.step()
				}
			},
			"check": func(*rapid.T) { b.check() },
			"crash": func(t *rapid.T) {
				for b.l.End() < b.l.Next() { // all records are acknowledged, and so durable
					b.h.step()
				}
				for range rapid.IntRange(0, 30).Draw(t, "events") {
					b.h.step()
				}
				b.open(b.h.crash(rapid.Bool().Draw(t, "power")), Known{Recovery: b.point})
				b.check()
			},
		})
		b.check()
	})
}

// After a truncation the producer state is rebuilt. Until then the last batches of the
// producers are unknown, and compaction must wait.
func TestCompactionWaitsForTheProducersOfATruncatedLog(t *testing.T) {
	b := start(t, Config{SegmentBytes: 600, Gaps: true, Keyed: true})
	for i := range 10 {
		var w record.Builder
		w.Reset(nil)
		if w.SetProducer(0, 0, int32(i-i/5)); i%5 == 4 {
			w.SetProducer(1, 0, int32(i/5))
		}
		w.Add(b.h.wallMs, []byte("k"), make([]byte, 100))
		b.put(w.Batch(), 0)
	}
	b.h.settle()
	l := b.l
	compact := func() (err error) {
		d := l.Dirt(-1, 6).Dirty(b.h.wallMs)
		l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, d, func(_ int64, e error) { err = e })
		b.h.settle()
		return err
	}
	l.TruncateTo(7, nil)
	if err := compact(); !errors.Is(err, ErrTruncated) {
		t.Errorf("compaction in the middle of a truncation: %v", err)
	}
	b.must(compact())
	for id, last := range []int64{6, 4} {
		if p := l.lastRecords()[int64(id)]; p.Offset != last {
			t.Errorf("producer %d: %+v, want offset %d", id, p, last)
		}
	}
	var left []int64
	l.forEachBatch(0, l.End(), func(e *entry) bool { left = append(left, e.last()); return true }, b.must)
	b.h.settle()
	if !slices.Equal(left, []int64{1, 2, 3, 4, 5, 6}) {
		t.Errorf("the batches that end at %v are left", left)
	}
}

// A replica that is truncated to the end of its leader's epoch ends at this offset, even if
// compaction has left a gap there.
func TestTruncationIntoAHoleEndsTheLogThere(t *testing.T) {
	b := start(t, Config{Gaps: true})
	for _, base := range []int64{0, 1, 9, 10} {
		var w record.Builder
		w.Reset(nil)
		w.Add(b.h.wallMs, []byte("k"), nil)
		w.SetBase(base, 0)
		b.must(b.l.AppendFollower(&Append{Data: slices.Clone(w.Batch()), Done: func(*Append) {}}))
	}
	b.h.settle()
	b.l.TruncateTo(5, b.must)
	if b.h.settle(); b.l.End() != 5 || b.l.Next() != 5 {
		t.Errorf("truncated to 5, the log ends at %d", b.l.End())
	}
}

// Retention may remove segments while a cleaner reads them.
func TestCompactionEndsWhenRetentionRemovesItsSegments(t *testing.T) {
	cfg := Config{SegmentBytes: 300, Gaps: true, Keyed: true, Delete: true, RetentionBytes: -1, RetentionMs: 1000}
	b := start(t, cfg)
	for range 10 {
		var w record.Builder
		w.Reset(nil)
		w.Add(b.h.wallMs, []byte("k"), make([]byte, 100))
		b.put(w.Batch(), 0)
	}
	b.h.settle()
	var got error
	b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, b.l.Dirt(-1, 10).Dirty(b.h.wallMs), func(_ int64, err error) { got = err })
	for range 5 {
		b.h.step()
	}
	b.h.wallMs += 2000
	b.l.Expire(b.l.End)
	b.h.settle()
	if !errors.Is(got, ErrTruncated) || b.l.Start() != 10 {
		t.Errorf("compaction ended with %v, the log starts at %d", got, b.l.Start())
	}
}

func TestCompactionEndsWithItsPolicy(t *testing.T) {
	cfg := Config{SegmentBytes: 300, Gaps: true, Keyed: true}
	b := start(t, cfg)
	for range 10 {
		var w record.Builder
		w.Reset(nil)
		w.Add(b.h.wallMs, []byte("k"), make([]byte, 100))
		b.put(w.Batch(), 0)
	}
	b.h.settle()
	size := b.l.Size()
	var got error
	b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, b.l.Dirt(-1, 10).Dirty(b.h.wallMs), func(_ int64, err error) { got = err })
	cfg.Keyed = false
	b.l.SetConfig(cfg)
	b.h.settle()
	if !errors.Is(got, errKept) || b.l.Size() != size {
		t.Errorf("compaction ended with %v, the log went from %d to %d bytes", got, size, b.l.Size())
	}
}

// A replica that copies the log derives the start of leader epochs from its batches. This
// includes the first remaining epoch, because followers may have an earlier one.
func TestCompactionLeavesWhereLeaderEpochsBegin(t *testing.T) {
	b := start(t, Config{SegmentBytes: 1000, Gaps: true, Keyed: true})
	for i := range 24 {
		var w record.Builder
		w.Reset(nil)
		w.Add(b.h.wallMs, []byte("k"), make([]byte, 100))
		b.put(w.Batch(), []int32{1, 2, 4}[i/8])
	}
	b.h.settle()
	b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, b.l.Dirt(-1, 24).Dirty(b.h.wallMs), func(_ int64, err error) { b.must(err) })
	b.h.settle()
	var left []int64
	b.l.forEachBatch(0, 20, func(e *entry) bool { left = append(left, e.base); return true }, b.must)
	b.h.settle()
	for _, begin := range []int64{0, 8, 16} {
		if !slices.Contains(left, begin) {
			t.Errorf("an epoch began at %d, batches at %v are left", begin, left)
		}
	}
	if len(left) > 8 {
		t.Errorf("batches at %v are left", left)
	}
}

func TestCompactionKeepsOnlyTheLastValue(t *testing.T) {
	b := start(t, Config{SegmentBytes: 2000, Gaps: true})
	for i := range 40 {
		var w record.Builder
		w.Reset(nil)
		w.Add(b.h.wallMs, []byte{byte('a' + i%2)}, make([]byte, 400))
		b.put(w.Batch(), 0)
	}
	b.h.settle()
	before, segments := b.l.Size(), b.l.Segments()
	d := b.l.Dirt(-1, b.l.End()).Dirty(b.h.wallMs)
	next := int64(-1)
	b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, d, func(n int64, err error) { b.must(err); next = n })
	b.h.settle()
	if next != d.End || b.l.Size()*4 > before || b.l.Segments() > segments {
		t.Fatalf("next %d of %d, %d of %d bytes, %d of %d segments", next, d.End, b.l.Size(), before, b.l.Segments(), segments)
	}
	b.offsets(0, 40, 40)
	b.l.Load(0, func(err error) {
		b.must(err)
		if s, err := b.l.Locate(0, 1000, 40, true); err != nil || s.Base != 3 { // earlier records of the segment were removed
			t.Errorf("%+v, %v", s, err)
		}
	})
	b.h.settle()
	for name := range b.h.disk.names {
		base, suffix, ok := format.ParseSegmentName(path.Base(name))
		stray := suffix == format.Snapshot && !slices.ContainsFunc(b.l.segs, func(s *segment) bool { return s.base == base })
		if ok && strings.Count(suffix, ".") > 1 || stray {
			t.Errorf("%s is left", name)
		}
	}
}

func TestMeasureEndsIfASegmentBeginsWithTimestampZero(t *testing.T) {
	b := start(t, Config{SegmentBytes: 2000})
	var w record.Builder
	w.Reset(nil)
	w.Add(0, []byte("k"), []byte("v"))
	b.put(w.Batch(), 0)
	b.filled(100)
	ended := false
	b.l.Measure(0, func(err error) { ended = err == nil })
	if b.h.settle(); !ended {
		t.Error("Measure has not ended without an error")
	}
}

// startCompaction begins to compact all segments but the active one.
func (b *bench) startCompaction(done func(error)) {
	dirty := b.l.Dirt(-1, b.l.End()).Dirty(b.h.wallMs)
	b.l.Compact(&Compactor{Keys: clean.NewOffsetMap(1<<20, clean.One)}, dirty, func(_ int64, err error) { done(err) })
}

// A replica that copies the compacted log must recognize a retry of each recent batch.
func TestCompactionKeepsTheBatchesThatAProducerMayRetry(t *testing.T) {
	b := start(t, Config{SegmentBytes: 1000, Gaps: true, Keyed: true})
	for sequence := range int32(8) {
		var w record.Builder
		w.Reset(nil)
		w.SetProducer(7, 0, sequence)
		w.Add(b.h.wallMs, []byte("k"), []byte("v"))
		b.put(w.Batch(), 0)
	}
	b.put(batch(1, 800), 0) // rolls the segment
	b.h.settle()
	b.startCompaction(b.must)
	b.h.settle()
	var left []int64
	b.l.forEachBatch(0, 8, func(e *entry) bool { left = append(left, e.base); return true }, b.must)
	b.h.settle()
	if !slices.Equal(left, []int64{3, 4, 5, 6, 7}) {
		t.Errorf("the batches at %v are left, want the last five", left)
	}
}

func TestACancelledCompactionReportsAFileThatItCannotDelete(t *testing.T) {
	cfg := Config{SegmentBytes: 300, Gaps: true, Keyed: true}
	b := start(t, cfg)
	for range 3 {
		b.put(batch(1, 200), 0)
	}
	b.h.settle()
	var result error
	b.startCompaction(func(err error) { result = err })
	b.stepUntil("the new segment exists", func() bool { return b.segmentFile(0, format.Log+format.Cleaned) != nil })
	b.h.failRemovals(format.Cleaned)
	cfg.Keyed = false
	b.l.SetConfig(cfg)
	b.h.settle()
	if !errors.Is(result, errKept) || b.offline != 1 {
		t.Errorf("compaction ended with %v, and the log went offline %d times", result, b.offline)
	}
}
