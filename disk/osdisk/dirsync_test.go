package osdisk

import (
	"errors"
	"os"
	"testing"

	"trial/engine"
)

// batch executes operations on names as one batch, except for the syncs of directories, and returns
// the number of these syncs.
func (v *volume) batch(ops ...*engine.DiskOp) int {
	for _, op := range ops {
		if op.Kind == engine.OpSyncDir {
			op.Err = v.syncDir(op)
		} else {
			op.Err = v.name(op)
		}
	}
	return len(v.dirs.list)
}

func TestSyncsOfOneDirectoryShareOne(t *testing.T) {
	x := newDriver(t, t.TempDir())
	v := x.d.vols[0]
	mkdir := func(path string) *engine.DiskOp { return &engine.DiskOp{Kind: engine.OpMkdir, Path: path} }
	sync := func(path string) *engine.DiskOp { return &engine.DiskOp{Kind: engine.OpSyncDir, Path: path} }
	if windowsRules {
		if op := sync("."); v.batch(mkdir("a"), op) != 0 || op.Err != nil {
			t.Errorf("a directory is synced, which Windows denies; error %v", op.Err)
		}
		return
	}
	if n := v.batch(mkdir("a"), sync("."), mkdir("b"), sync("."), sync("a"), sync("b"), sync("a")); n != 3 {
		t.Errorf("%d syncs for three directories", n)
	}
	v.syncDirs()
	for _, dir := range []string{".", "a", "b"} {
		if !v.durable[dir] {
			t.Errorf("%s counts as not synced", dir)
		}
	}
	if n := v.batch(sync("."), sync("a")); n != 0 {
		t.Errorf("%d syncs of directories that have not changed", n)
	}
	// A new directory with the name of a removed one has its own sync.
	remove := &engine.DiskOp{Kind: engine.OpRemove, Path: "a"}
	v.changed("a/x")
	last := sync("a")
	if n := v.batch(sync("a"), remove, mkdir("a"), last); n != 2 || remove.Err != nil {
		t.Errorf("%d syncs of two directories with one name, remove: %v", n, remove.Err)
	}
	v.syncDirs()
	if last.Err != nil || v.durable["a"] {
		t.Errorf("sync: %v, counts as synced: %v", last.Err, v.durable["a"])
	}
}

func TestVolatileDirectoriesAreNotSynced(t *testing.T) {
	x := newDriver(t, t.TempDir())
	x.d.Close()
	d, err := Open(Config{Dirs: x.dirs, Volatile: true, Complete: x.complete})
	if err != nil {
		t.Fatal(err)
	}
	x.d = d
	file := x.create("f")
	for f := range d.open { // a closed file cannot be synced
		f.os.Close()
	}
	if op := x.one(&engine.DiskOp{Kind: engine.OpSyncFile, File: file}); op.Err != nil {
		t.Error(op.Err)
	}
	if n := d.vols[0].batch(&engine.DiskOp{Kind: engine.OpSyncDir, Path: "."}); n != 0 {
		t.Errorf("%d syncs of a directory", n)
	}
	if _, err := os.Stat(x.dirs[0] + "/" + engine.SyncFailed); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a sync was tried: %v", err)
	}
}
