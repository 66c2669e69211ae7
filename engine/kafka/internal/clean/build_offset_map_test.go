package clean

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"

	"trial/internal/kafka/record"
)

// fill builds the offset map of a log and returns the offsets of some keys in it.
func fill(t *testing.T, p *partition, keys *OffsetMap, start int64, names ...string) []int64 {
	t.Helper()
	p.Checkpoint = start
	if err := p.fill(new(Fill), keys, p.judged().Dirty(0)); err != nil {
		t.Fatal(err)
	}
	var at []int64
	for _, name := range names {
		at = append(at, keys.get([]byte(name)))
	}
	return at
}

func TestFill(t *testing.T) {
	for _, c := range []struct {
		name, log string
		start     int64
		slots     int64
		at        [3]int64 // of the keys a, b and c
		end       int64
	}{
		{name: "the last offset counts", log: `
			0 a=1 b=1 a=2
			3 a= c=1`, at: [3]int64{3, 1, 4}, end: 5},
		{name: "aborted data does not, committed data does", log: `
			0 a=1 b=1
			2 p7 txn a=2
			3 p8 txn b=2
			4 p7 abort
			5 p8 commit
			6 p7 txn c=1
			7 p7 commit`, at: [3]int64{0, 3, 6}, end: 8},
		{name: "nothing in front of the dirty range counts", log: `
			0 a=1 b=1 c=1
			3 a=2`, start: 2, at: [3]int64{3, -1, 2}, end: 4},
		{name: "a full map ends the range in front of the next key", log: `
			0 a=1 b=1 =x
			3 =x
			4 c=1 z=1`, slots: 2, at: [3]int64{0, 1, -1}, end: 4},
		{name: "a full map takes no new offset of a key that it has", log: `
			0 a=1 b=1 a=2 c=1`, slots: 2, at: [3]int64{0, 1, -1}, end: 2},
		{name: "offsets missing at the end of a segment are covered", log: `
			0 a=1
			--
			9 a=2`, at: [3]int64{9, -1, -1}, end: 10},
		{name: "an aborted transaction that ended in front of what is read is over", log: `
			0 p7 txn a=1
			1 p7 abort
			2 p7 txn a=2 b=2
			4 p7 commit`, start: 2, at: [3]int64{2, 3, -1}, end: 5},
		{name: "an aborted transaction that is begun in front of what is read is not", log: `
			0 p7 txn a=1
			1 p7 txn a=2 b=2
			3 p7 abort
			4 p7 txn c=2
			5 p7 commit`, start: 1, at: [3]int64{-1, -1, 4}, end: 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.slots == 0 {
				c.slots = 1000
			}
			for _, piece := range []int{1, 100, 1 << 20} {
				p, keys := parseLog(c.log), NewOffsetMap(c.slots*slotBytes, One)
				p.piece = piece
				at := fill(t, p, keys, c.start, "a", "b", "c")
				if [3]int64(at) != c.at || keys.End() != c.end {
					t.Errorf("in pieces of %d: a, b, c at %d, end %d; want %d, %d", piece, at, keys.End(), c.at, c.end)
				}
			}
		})
	}
}

// Offsets may be missing at the end of the last closed segment. The map must cover them.
// Otherwise the next round would begin below them again and again.
func TestFillCoversMissingOffsets(t *testing.T) {
	p, keys := parseLog("0 a=1"), NewOffsetMap(1000, One)
	p.files[1].Base, p.End, p.Stable = 20, 20, 20
	if at := fill(t, p, keys, 0, "a"); at[0] != 0 || keys.End() != 20 {
		t.Errorf("a at %d, end %d", at[0], keys.End())
	}
}

func TestDamageEndsTheRound(t *testing.T) {
	log := []byte(parseBatch("0 a=1 b=1"))
	bad := append(append([]byte{}, log...), parseBatch("2 a=2")...)
	bad[len(bad)-3] ^= 1
	var f Fill
	keys := NewOffsetMap(1000, One)
	f.Start(keys, 0, 10)
	s, err := f.Feed(bad)
	if !errors.Is(err, record.ErrCRC) || s.Read != len(log) {
		t.Errorf("%+v, %v", s, err)
	}
	var g Filter
	g.Start(Round{Keys: keys, End: 10})
	g.Group(nil, -1)
	out, s, err := g.Feed(nil, bad)
	if !errors.Is(err, record.ErrCRC) || s.Read != len(log) || len(out) != len(log) {
		t.Errorf("%+v, %v, %d bytes", s, err, len(out))
	}
}

// A call returns after about stepBytes, however long its input is.
func TestStepsAreBounded(t *testing.T) {
	var log []byte
	var w record.Builder
	for len(log) < 5*stepBytes {
		w.Reset(nil)
		w.SetBase(int64(len(log)), 0)
		w.Add(0, []byte("k"), make([]byte, 30_000))
		log = append(log, w.Batch()...)
	}
	keys := NewOffsetMap(1<<20, One)
	var f Fill
	f.Start(keys, 0, int64(len(log)))
	var g Filter
	g.Start(Round{Keys: keys, End: int64(len(log))})
	g.Group(nil, -1)
	for name, feed := range map[string]func([]byte) (Step, error){
		"fill":   f.Feed,
		"filter": func(b []byte) (Step, error) { _, s, err := g.Feed(nil, b); return s, err },
	} {
		if s, err := feed(log); err != nil || s.Read < stepBytes || s.Read > stepBytes+40_000 {
			t.Errorf("%s: %+v, %v", name, s, err)
		}
		if s, err := feed(log[:100]); err != nil || s != (Step{Want: record.Batch(log).Size()}) {
			t.Errorf("%s of a part: %+v, %v", name, s, err)
		}
		if s, err := feed(log[:7]); err != nil || s != (Step{Want: record.HeaderBytes}) {
			t.Errorf("%s of seven bytes: %+v, %v", name, s, err)
		}
	}
}

// FuzzClean puts arbitrary records after a valid header. The result must be an error or
// complete batches.
func FuzzClean(f *testing.F) {
	for _, line := range []string{"0 a=1 b= =x", "5 p7 txn a=1 _ b=2", "5 p7 commit", "5 p7 until=3 abort", "5 p7 marker _"} {
		b := parseBatch(line)
		f.Add([]byte(b[record.HeaderBytes:]), b.NumRecords(), uint8(b.Attributes()))
	}
	f.Fuzz(func(t *testing.T, records []byte, n int32, attributes uint8) {
		b := append(bytes.Clone(parseBatch("5 p7 a=1")[:record.HeaderBytes]), records...)
		binary.BigEndian.PutUint32(b[8:], uint32(len(b)-12))
		b[22] = attributes
		binary.BigEndian.PutUint32(b[23:], uint32(max(n-1, 0)))
		binary.BigEndian.PutUint32(b[57:], uint32(n))
		record.Batch(b).SetCRC()
		var fill Fill
		keys := NewOffsetMap(1000, One)
		fill.Start(keys, 0, 100)
		if s, err := fill.Feed(b); err == nil && !s.Full && s.Read != len(b) {
			t.Fatalf("%+v", s)
		}
		var g Filter
		g.Start(Round{Keys: keys, NowMs: 10, End: 100})
		g.Group(map[int64]LastRecord{7: {Offset: int64(n) + 4}}, -1)
		out, s, err := g.Feed(nil, b)
		if err == nil && s.Read != len(b) || err != nil && len(out) > 0 {
			t.Fatalf("%+v, %v, %d bytes", s, err, len(out))
		}
		for _, b := range batches(out) {
			if err := b.Check(); err != nil {
				t.Fatal(err)
			}
		}
	})
}
