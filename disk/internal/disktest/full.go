package disktest

import (
	"errors"
	"strings"
	"testing"

	"trial/engine"
)

// limiter returns the disk as a Limiter, or skips the test.
func (d *disk) limiter() Limiter {
	d.t.Helper()
	l, ok := d.Disk.(Limiter)
	if !ok {
		d.t.Skip("this disk cannot be made full")
	}
	return l
}

// fill appends to a file until the volume is full, and returns the expected content. Before the
// error some writes may be short.
func (d *disk) fill(f engine.FileID, had string, piece int) string {
	d.t.Helper()
	for i := range 20 {
		op := d.one(&engine.DiskOp{Kind: engine.OpAppend, File: f, Data: pattern(piece, byte(i))})
		if op.Pos != int64(len(had)) && (op.Err == nil || op.N > 0) {
			d.t.Errorf("append %d to a volume that fills up went to %d, want %d", i, op.Pos, len(had))
		}
		had += string(op.Data[:op.N])
		if op.Err != nil {
			if !errors.Is(op.Err, engine.ErrNoSpace) {
				d.t.Errorf("append %d to a full volume: error %v, want %v", i, op.Err, engine.ErrNoSpace)
			}
			return had
		}
	}
	d.t.Errorf("a full volume takes %d bytes", len(had))
	return had
}

func testFull(t *testing.T, d *disk) {
	limiter := d.limiter()
	f := d.create("a")
	d.append(f, "before")
	most := limiter.Limit(5000)
	has := d.fill(f, "before", 50_000)
	if took := int64(len(has) - len("before")); took > most {
		t.Errorf("a volume with room for %d bytes took %d", most, took)
	}
	// The file has its old content and the accepted part of every append, and nothing else.
	d.wantContent("a", has)
	d.sync(f)
	d.wantRead(f, int64(len(has)), 10, "")
	// Overwriting and truncating need no space.
	d.ok(&engine.DiskOp{Kind: engine.OpWriteAt, File: f, Pos: 0, Data: []byte("BEFORE")})
	d.truncate(f, 6)
	d.append(f, " and after")
	d.wantContent("a", "BEFORE and after")
	limiter.Limit(-1)
	d.append(f, strings.Repeat("x", 100_000))
	if _, size := d.open("a"); size != 100_016 {
		t.Errorf("with room again the file has %d bytes, want 100016", size)
	}
}

// Appends that run while the volume becomes full complete in order, and each reports how many of
// its bytes are in the file.
func testFullQueue(t *testing.T, d *disk) {
	limiter := d.limiter()
	f := d.create("a")
	limiter.Limit(50_000)
	var ops []*engine.DiskOp
	for i := range 20 {
		ops = append(ops, &engine.DiskOp{Kind: engine.OpAppend, File: f, Data: pattern(10_000, byte(i))})
	}
	done, failed := d.Do(ops...), 0
	var want strings.Builder
	for i, op := range done {
		if op != ops[i] {
			t.Fatalf("completion %d is not of append %d", i, i)
		}
		if op.N > 0 && op.Pos != int64(want.Len()) {
			t.Errorf("append %d went to %d, want %d", i, op.Pos, want.Len())
		}
		want.Write(op.Data[:op.N])
		if op.Err != nil {
			failed++
			if !errors.Is(op.Err, engine.ErrNoSpace) {
				t.Errorf("append %d: %v", i, op.Err)
			}
		}
	}
	if failed == 0 {
		t.Errorf("20 appends of 10,000 bytes to a volume with room for 50,000, and none failed")
	}
	d.wantContent("a", want.String())
}

// Appends with an explicit position leave no gap when one of them fails.
func testFullQueueAtPos(t *testing.T, d *disk) {
	limiter := d.limiter()
	f := d.create("a")
	limiter.Limit(50_000)
	var ops []*engine.DiskOp
	var all []byte
	for i, size := range []int{30_000, 30_000, 10, 10, 10} {
		data := pattern(size, byte(i))
		ops = append(ops, &engine.DiskOp{Kind: engine.OpAppend, File: f, Pos: int64(len(all)), AtPos: true, Data: data})
		all = append(all, data...)
	}
	took := 0
	for _, op := range d.Do(ops...) {
		took += op.N
	}
	if took >= 60_000 || took < 30_000 {
		t.Errorf("a volume with room for 50,000 bytes took %d", took)
	}
	d.wantContent("a", string(all[:took]))
}

// The space of a file is free when it is removed and no handle is open.
func testFullRemove(_ *testing.T, d *disk) {
	limiter := d.limiter()
	old := d.create("old")
	d.append(old, strings.Repeat("o", 100_000))
	f := d.create("new")
	limiter.Limit(5000)
	has := d.fill(f, "", 50_000)
	d.ok(remove("old"))
	d.wantRead(old, 99_990, 100, "oooooooooo")
	has = d.fill(f, has, 50_000) // still full: the file uses its space while it is open
	d.ok(&engine.DiskOp{Kind: engine.OpClose, File: old})
	d.append(f, strings.Repeat("n", 50_000))
	d.wantContent("new", has+strings.Repeat("n", 50_000))
	d.fails(&engine.DiskOp{Kind: engine.OpReadAt, File: old, Data: make([]byte, 10)}, engine.ErrBadFile)
}

// A failed read returns no data, changes nothing, and may succeed the next time.
func testBadReads(t *testing.T, d *disk) {
	breaker, ok := d.Disk.(Breaker)
	if !ok {
		t.Skip("reads of this disk cannot be made to fail")
	}
	f := d.create("a")
	d.append(f, "content")
	breaker.BreakReads(true)
	op := &engine.DiskOp{Kind: engine.OpReadAt, File: f, Data: make([]byte, 7)}
	d.fails(op, engine.ErrIO)
	if op.N != 0 {
		t.Errorf("a read that failed got %d bytes", op.N)
	}
	breaker.BreakReads(false)
	d.wantRead(f, 0, 10, "content")
	d.append(f, "!")
	d.wantContent("a", "content!")
}
