package simdisk

import (
	"bytes"
	"errors"
	"testing"

	"trial/engine"
)

// An append to one file overwrites the second sector of another one, without an error.
func TestMisdirectedWrite(t *testing.T) {
	b := newBench(1)
	f, g := b.create(t, "f"), b.create(t, "g")
	b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."})
	b.Do(appendOp(f, bytes.Repeat([]byte("f"), 700)), syncOp(f))
	b.Do(appendOp(g, bytes.Repeat([]byte("g"), 1500)), syncOp(g))
	asked := 0
	b.v.Misdirect(func(w Write) (Place, bool) {
		asked++
		if w.Path != "f" || w.Pos != 700 || string(w.Data) != "lost" {
			t.Errorf("asked about %+v", w)
		}
		return Place{"g", 512}, true
	})
	first, second := appendOp(f, []byte("lost")), appendOp(f, []byte("found"))
	b.Do(first, second)
	if first.Err != nil || first.N != 4 || second.Pos != 704 || asked != 1 {
		t.Errorf("the writes took %d bytes (%v) and went on at %d; asked %d times", first.N, first.Err, second.Pos, asked)
	}
	want := bytes.Repeat([]byte("f"), 700)
	want = append(append(want, 0, 0, 0, 0), "found"...)
	if got, _ := b.v.ReadFile("f"); !bytes.Equal(got, want) {
		t.Errorf("the right place has %q", got[690:])
	}
	b.Do(syncOp(f))
	b.v.PowerFail()
	want = bytes.Repeat([]byte("g"), 1500)
	copy(want[512:], bytes.Repeat([]byte("f"), 700-512))
	copy(want[700:], "lost")
	clear(want[704:1024])
	if got, _ := b.v.ReadFile("g"); !bytes.Equal(got, want) {
		t.Errorf("the wrong place has %q", got[500:1040])
	}
}

// The right place of a misdirected write has zeros. So has an unsynced range that a power failure has dropped.
func TestAPowerFailureReportsTheMisdirectedWriteThatItDrops(t *testing.T) {
	for seed := range uint64(50) {
		b := newBench(seed)
		f := b.create(t, "f")
		b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."})
		b.v.Misdirect(func(Write) (Place, bool) { return Place{"g", 0}, true })
		b.Do(appendOp(f, []byte("lost")))
		losses := b.v.PowerFail()
		if stillDamaged := b.v.ReadIntact("f") != nil; !stillDamaged && len(losses) == 0 {
			t.Errorf("seed %d: the write is neither damaged nor lost", seed)
		}
	}
}

func TestFullDisk(t *testing.T) {
	b := newBench(1)
	f := b.create(t, "f")
	b.Do(appendOp(f, []byte("0123456789")))
	try := func(op *engine.DiskOp) error { b.Do(op); return op.Err }
	b.v.Fill(4)
	op := appendOp(f, []byte("abcdef"))
	if err := try(op); err != nil || op.N != 4 {
		t.Errorf("with 4 bytes left an append took %d, %v", op.N, err)
	}
	for name, op := range map[string]*engine.DiskOp{
		"append": appendOp(f, []byte("x")), "create": {Kind: engine.OpCreate, Path: "g"}, "mkdir": {Kind: engine.OpMkdir, Path: "d"},
	} {
		if err := try(op); !errors.Is(err, engine.ErrNoSpace) {
			t.Errorf("%s on a full disk: %v", name, err)
		}
	}
	free := &engine.DiskOp{Kind: engine.OpFree}
	if err := try(free); err != nil || free.Size != 0 {
		t.Errorf("a full disk has %d bytes free, %v", free.Size, err)
	}
	overwrite := &engine.DiskOp{Kind: engine.OpWriteAt, File: f, Data: []byte("xyz")}
	if err := errors.Join(try(overwrite), try(syncOp(f)), try(&engine.DiskOp{Kind: engine.OpRename, Path: "f", NewPath: "h"})); err != nil {
		t.Errorf("what needs no space fails: %v", err)
	}
	if err := errors.Join(try(truncateOp(f, 3)), try(appendOp(f, []byte("12345678901")))); err != nil {
		t.Errorf("after a truncation there is space again: %v", err)
	}
	b.v.Vacate()
	if err := errors.Join(try(appendOp(f, make([]byte, 1000))), try(&engine.DiskOp{Kind: engine.OpMkdir, Path: "d"})); err != nil {
		t.Errorf("the disk is not full any more: %v", err)
	}
}

// A read that returned no bytes would mean the end of the file.
func TestShortReadGetsSomething(t *testing.T) {
	b := newBench(1)
	f := b.create(t, "f")
	b.Do(appendOp(f, []byte("0123456789")))
	b.v.Fail(ShortRead, 0, -1)
	for range 50 {
		op := &engine.DiskOp{Kind: engine.OpReadAt, File: f, Pos: 2, Data: make([]byte, 5)}
		if b.Do(op); op.Err != nil || op.N < 1 || op.N > 4 || string(op.Data[:op.N]) != "23456"[:op.N] {
			t.Fatalf("a short read of 5 bytes got %d: %v", op.N, op.Err)
		}
	}
	if err := b.v.ReadRegion(f, 0, make([]byte, 10)); err != nil {
		t.Errorf("a region that is sent is read on after a short read: %v", err)
	}
}

func TestDamageFollowsItsFile(t *testing.T) {
	writeAt := func(f engine.FileID, pos int64, s string) *engine.DiskOp {
		return &engine.DiskOp{Kind: engine.OpWriteAt, File: f, Pos: pos, Data: []byte(s)}
	}
	for _, c := range []struct {
		name, path, want string // want is "" for a file without damage
		do               func(b *bench, f engine.FileID)
	}{
		{"an append", "f", "0123456789a", func(b *bench, f engine.FileID) { b.Do(appendOp(f, []byte("a"))) }},
		{"a rename", "g", "0123456789", func(b *bench, _ engine.FileID) {
			b.Do(&engine.DiskOp{Kind: engine.OpRename, Path: "f", NewPath: "g"})
		}},
		{"more damage to the same byte", "f", "0123456789", func(b *bench, _ engine.FileID) { b.v.Rot("f", 4, 2) }},
		{"a truncation after it", "f", "01234", func(b *bench, f engine.FileID) { b.Do(truncateOp(f, 5)) }},
		{"the same bytes after a truncation", "f", "", func(b *bench, f engine.FileID) {
			b.Do(truncateOp(f, 4), appendOp(f, []byte("556789")))
		}},
		{"other bytes are written", "f", "", func(b *bench, f engine.FileID) { b.Do(writeAt(f, 3, "abc")) }},
		{"the damaged bytes are written back", "f", "0123456789", func(b *bench, f engine.FileID) { b.Do(writeAt(f, 3, "355")) }},
		{"a misdirected write", "f", "0123456789lost", func(b *bench, f engine.FileID) {
			b.v.Misdirect(func(Write) (Place, bool) { return Place{"f", 0}, true })
			b.Do(appendOp(f, []byte("lost")))
		}},
	} {
		b := newBench(1)
		f := b.create(t, "f")
		b.Do(appendOp(f, []byte("0123456789")))
		b.v.Rot("f", 4, 1)
		c.do(b, f)
		if got := b.v.ReadIntact(c.path); string(got) != c.want {
			t.Errorf("%s: the intact content is %q, want %q", c.name, got, c.want)
		}
	}
}

// Whatever a power failure keeps of a truncation and of later writes, a file has damage exactly if it has the wrong byte.
func TestDamageFollowsAPowerFailure(t *testing.T) {
	outcomes := map[bool]int{}
	for seed := range uint64(200) {
		b := newBench(seed)
		f := b.create(t, "f")
		b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."})
		b.Do(appendOp(f, bytes.Repeat([]byte("b"), 1500)), syncOp(f))
		b.v.Rot("f", 700, 'b'^'!')
		b.Do(truncateOp(f, 100), appendOp(f, bytes.Repeat([]byte("b"), 1400)))
		b.v.Rot("f", 1200, 'b'^'!')
		if seed%2 == 0 {
			b.v.Fail(FailSync, 0, 1)
			b.Do(syncOp(f), syncOp(f))
		}
		b.v.PowerFail()
		got, _ := b.v.ReadFile("f")
		var want []byte
		if bytes.Contains(got, []byte("!")) {
			want = bytes.ReplaceAll(got, []byte("!"), []byte("b"))
		}
		if intact := b.v.ReadIntact("f"); !bytes.Equal(intact, want) {
			t.Fatalf("seed %d: the file has %q, but its intact content is %q", seed, got, intact)
		}
		outcomes[len(got) > 700 && got[700] == '!']++
	}
	if len(outcomes) != 2 {
		t.Errorf("the first damage is back in %d runs, and gone in %d", outcomes[true], outcomes[false])
	}
}
