package simdisk

import (
	"bytes"
	"runtime"
	"slices"
	"testing"

	"trial/engine"
)

func TestHolesNeedNoMemory(t *testing.T) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for seed := range uint64(10) {
		b := newBench(seed)
		f := b.create(t, "log")
		b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."}, appendOp(f, []byte("head")),
			&engine.DiskOp{Kind: engine.OpWriteAt, File: f, Pos: 64 << 20, Data: []byte{0}},
			&engine.DiskOp{Kind: engine.OpWriteAt, File: f, Pos: 4, Data: []byte("more")},
			&engine.DiskOp{Kind: engine.OpTruncate, File: f, Size: 10 << 20})
		b.v.PowerFail()
	}
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 4<<20 {
		t.Errorf("%d bytes were allocated", after.TotalAlloc-before.TotalAlloc)
	}
}

func TestLossesInFilesWithHolesAreExact(t *testing.T) {
	for seed := range uint64(40) {
		b, draw := newBench(seed), engine.NewStream(seed, "test")
		f, want := b.create(t, "f"), []byte(nil)
		b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."})
		for range 5 {
			pos, data := int(draw.N(3)*chunkBytes+draw.N(2000)), bytes.Repeat([]byte{byte(draw.N(3))}, 700)
			if want = append(want, make([]byte, max(0, pos+len(data)-len(want)))...); draw.Chance(1, 3) {
				want = want[:pos]
				b.Do(&engine.DiskOp{Kind: engine.OpTruncate, File: f, Size: int64(pos)})
			} else {
				copy(want[pos:], data)
				b.Do(&engine.DiskOp{Kind: engine.OpWriteAt, File: f, Pos: int64(pos), Data: data})
			}
		}
		var got []Range
		for _, l := range b.v.PowerFail() {
			got = l.Ranges
		}
		if left, _ := b.v.ReadFile("f"); !slices.Equal(got, differing(0, want, left)) {
			t.Errorf("seed %d: lost %v, want %v", seed, got, differing(0, want, left))
		}
	}
}
