package record

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// The remaining records of a cleaned batch do not change, nor do its offsets, leader epoch,
// producer and codec.
func TestRewrittenBatchKeepsTheRest(t *testing.T) {
	var w Builder
	var re Rewriter
	rapid.Check(t, func(t *rapid.T) {
		ins := rapid.SliceOfN(inputs, 2, 20).Draw(t, "records")
		w.Reset(w.Bytes()[:0])
		w.SetProducer(7, 3, 41)
		w.SetTransactional()
		build(&w, ins)
		w.Compress(rapid.SampledFrom(codecs).Draw(t, "codec"), 0)
		b := w.Batch()
		b.SetBaseOffset(1 << 40)
		b.SetLeaderEpoch(9)
		if rapid.Bool().Draw(t, "log append time") {
			b.SetMaxTimestamp(77, true)
		}
		records, err := b.Records(nil)
		if err != nil {
			t.Fatal(err)
		}
		all := collect(t, b)
		horizon := rapid.SampledFrom([]int64{NoTimestamp, 0, 1 << 41}).Draw(t, "horizon")
		var want []Record
		re.Reset([]byte("front"), b, horizon)
		it := b.Walk(records)
		last := rapid.IntRange(0, len(all)-1).Draw(t, "surely kept")
		maxTime := int64(NoTimestamp)
		for i := range all {
			var r Record
			if ok, err := it.Next(&r); !ok || err != nil {
				t.Fatal(ok, err)
			}
			if i == last || rapid.Bool().Draw(t, "keep") {
				re.Add(&r)
				want = append(want, all[i])
				maxTime = max(maxTime, r.Timestamp)
			}
		}
		front := re.Batch()
		if !bytes.HasPrefix(front, []byte("front")) {
			t.Fatal("what was in front is gone")
		}
		out := Batch(front[len("front"):])
		if d := cmp.Diff(want, collect(t, out), cmp.AllowUnexported(Record{})); d != "" {
			t.Fatal(d)
		}
		if ms, set := out.DeleteHorizon(); set != (horizon >= 0) || ms != horizon {
			t.Fatalf("delete horizon %d, %v", ms, set)
		}
		if out.MaxTimestamp() != maxTime || out.NumRecords() != int32(len(want)) {
			t.Fatalf("max timestamp %d, want %d; %d records", out.MaxTimestamp(), maxTime, out.NumRecords())
		}
		sameFrame(t, b, out)
		if out.Codec() != b.Codec() {
			t.Fatalf("codec %s, was %s", out.Codec(), b.Codec())
		}
	})
}

func TestEmptiedBatchKeepsOffsetsAndSequence(t *testing.T) {
	var w Builder
	w.Reset(nil)
	w.SetProducer(7, 3, 41)
	w.Add(5, []byte("a"), []byte("b"))
	w.Add(9, []byte("a"), nil)
	w.Compress(LZ4, 0)
	b := w.Batch()
	b.SetBaseOffset(100)
	empty := Batch(b.AppendEmpty([]byte{1})[1:])
	sameFrame(t, b, empty)
	if len(empty) != HeaderBytes || empty.NumRecords() != 0 || empty.Codec() != None || empty.MaxTimestamp() != 9 || empty.BaseTimestamp() != NoTimestamp {
		t.Fatalf("% x", []byte(empty))
	}
	if rs := collect(t, empty); len(rs) != 0 {
		t.Fatal(rs)
	}
	if again := empty.AppendEmpty(nil); !bytes.Equal(again, empty) {
		t.Fatal("emptying twice changes something")
	}
}

// sameFrame compares the fields that cleaning never changes.
func sameFrame(t interface{ Fatalf(string, ...any) }, was, is Batch) {
	type frame struct {
		Base, Last, Producer int64
		Epoch                int32
		ProducerEpoch        int16
		First, LastSeq       int32
		Txn, Control, Append bool
	}
	of := func(b Batch) frame {
		if err := b.Check(); err != nil {
			t.Fatalf("%v", err)
		}
		return frame{b.BaseOffset(), b.LastOffset(), b.ProducerID(), b.LeaderEpoch(), b.ProducerEpoch(), b.BaseSequence(), b.LastSequence(),
			b.Transactional(), b.Control(), b.LogAppendTime()}
	}
	if d := cmp.Diff(of(was), of(is)); d != "" {
		t.Fatalf("%s", d)
	}
}

func collect(t interface{ Fatalf(string, ...any) }, b Batch) (rs []Record) {
	if err := b.Each(func(r Record) error { rs = append(rs, r); return nil }); err != nil {
		t.Fatalf("%v", err)
	}
	return rs
}

func TestRewriterDoesNotAllocate(t *testing.T) {
	var w Builder
	var re Rewriter
	w.Reset(nil)
	for i := range 50 {
		w.Add(int64(i), []byte("key"), make([]byte, 100))
	}
	b := w.Batch()
	dst := make([]byte, 0, 2*len(b))
	if n := testing.AllocsPerRun(100, func() {
		re.Reset(dst, b, 5)
		it := b.Walk(b[HeaderBytes:])
		var r Record
		for i := 0; ; i++ {
			if ok, _ := it.Next(&r); !ok {
				break
			}
			if i%2 == 0 {
				re.Add(&r)
			}
		}
		re.Batch()
	}); n != 0 {
		t.Errorf("%v allocations per batch", n)
	}
}
