package simdisk

import (
	"slices"
	"strconv"
	"testing"

	"trial/engine"
)

func TestWriteBackMakesDataAndNamesDurable(t *testing.T) {
	for seed := range uint64(30) {
		b := newBench(seed)
		kept, dropped := b.create(t, "kept"), b.create(t, "dropped")
		b.v.Fail(FailSync, 0, 1)
		b.Do(appendOp(dropped, []byte("lost")), syncOp(dropped))
		b.Do(appendOp(kept, []byte("durable")))
		WriteBack(b.v)
		if ino := b.v.lookup("dropped"); ino.firstUnsynced() != 0 {
			t.Fatalf("seed %d: a write that a failed sync has dropped became durable", seed)
		}
		b.v.PowerFail()
		if got, err := b.v.ReadFile("kept"); err != nil || string(got) != "durable" {
			t.Fatalf("seed %d: the file has %q after the power failure, %v", seed, got, err)
		}
	}
}

func TestWriteBackFreesDeletedFiles(t *testing.T) {
	b := newBench(1)
	for i := range 200 {
		name := strconv.Itoa(i)
		b.Do(&engine.DiskOp{Kind: engine.OpClose, File: b.create(t, name)})
		b.Do(&engine.DiskOp{Kind: engine.OpRemove, Path: name})
	}
	before := len(b.v.inodes)
	if WriteBack(b.v); before != 200 || len(b.v.inodes) != 0 {
		t.Errorf("the volume keeps %d files before and %d after, want 200 and 0", before, len(b.v.inodes))
	}
}

func TestAnUnsyncedDirectoryKeepsOnlyItsOwnDeletedFiles(t *testing.T) {
	b := newBench(1)
	createAndRemove := func(name string) *inode {
		b.Do(&engine.DiskOp{Kind: engine.OpClose, File: b.create(t, name)})
		f := b.v.lookup(name)
		b.Do(&engine.DiskOp{Kind: engine.OpRemove, Path: name})
		return f
	}
	b.Do(&engine.DiskOp{Kind: engine.OpMkdir, Path: "unsynced"})
	var restorable []*inode
	for i := range 1000 {
		if i%100 == 0 {
			restorable = append(restorable, createAndRemove("unsynced/file"))
		}
		createAndRemove("file")
		b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."})
	}
	lost := slices.ContainsFunc(restorable, func(f *inode) bool { return !slices.Contains(b.v.inodes, f) })
	if lost || len(b.v.inodes) > 3*fewInodes {
		t.Errorf("the volume keeps %d files; it lacks one that a power failure can restore: %v", len(b.v.inodes), lost)
	}
}

func TestAPowerFailureLeavesNoPointerToDeletedFiles(t *testing.T) {
	b := newBench(1)
	for range 10 {
		b.create(t, "file")
		b.Do(&engine.DiskOp{Kind: engine.OpRemove, Path: "file"})
	}
	b.Do(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."})
	b.v.PowerFail()
	for _, list := range [][]*inode{b.v.inodes, b.v.handles} {
		if slices.ContainsFunc(list[:cap(list)], func(f *inode) bool { return f != nil }) {
			t.Error("a deleted file stays in memory")
		}
	}
}
