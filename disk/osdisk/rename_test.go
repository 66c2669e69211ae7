package osdisk

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"trial/engine"
)

// A log moves, and a topic is deleted, while responses to consumers hold its files and read them. With the tag portable
// these renames are denied until the descriptors are closed.
func TestADirectoryIsRenamedWhileItsFilesAreRead(t *testing.T) {
	x := newDriver(t, t.TempDir())
	x.ok(&engine.DiskOp{Kind: engine.OpMkdir, Path: "t-0.future"})
	f := x.create("t-0.future/log")
	x.ok(&engine.DiskOp{Kind: engine.OpAppend, File: f, Data: []byte("abc")})
	pin := x.d.Pin(f)
	defer pin.Unpin()
	read := func() {
		b := make([]byte, 3)
		if _, err := pin.ReadAt(b, 0); err != nil || string(b) != "abc" {
			t.Errorf("the pinned file reads %q, %v", b, err)
		}
	}
	var reading sync.WaitGroup
	defer reading.Wait()
	reading.Go(func() {
		for range 5000 {
			read()
		}
	})
	x.ok(&engine.DiskOp{Kind: engine.OpRename, Path: "t-0.future", NewPath: "t-0"})
	x.mustDo(&engine.DiskOp{Kind: engine.OpAppend, File: f, Data: []byte("d")}, &engine.DiskOp{Kind: engine.OpSyncFile, File: f})
	if got := x.content(f); got != "abcd" {
		t.Errorf("the moved file has %q", got)
	}
	x.ok(&engine.DiskOp{Kind: engine.OpClose, File: f})
	x.mustDo(&engine.DiskOp{Kind: engine.OpRename, Path: "t-0", NewPath: "t-0.delete"},
		&engine.DiskOp{Kind: engine.OpRemove, Path: "t-0.delete/log"}, &engine.DiskOp{Kind: engine.OpRemove, Path: "t-0.delete"})
	read()
}

func TestMkdirRefusesAnotherNameOfADirectory(t *testing.T) {
	x := newDriver(t, t.TempDir())
	x.ok(&engine.DiskOp{Kind: engine.OpMkdir, Path: "orders-0"})
	// The link does what a file system that ignores case does by itself.
	if err := os.Symlink("orders-0", filepath.Join(x.dirs[0], "Orders-0")); err != nil && !errors.Is(err, os.ErrExist) {
		t.Fatal(err)
	}
	if op := x.one(&engine.DiskOp{Kind: engine.OpMkdir, Path: "Orders-0"}); !errors.Is(op.Err, engine.ErrExist) {
		t.Errorf("error %v", op.Err)
	}
	x.ok(&engine.DiskOp{Kind: engine.OpMkdir, Path: "orders-0"})
}
