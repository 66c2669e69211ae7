package osdisk

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"trial/disk/internal/disktest"
	"trial/engine"
)

// bounded returns a driver with a limit for the descriptors of its disk.
func bounded(t testing.TB, most int) *driver {
	x := newDriver(t, t.TempDir())
	x.d.Close()
	x.max = most
	x.open()
	return x
}

func TestPassesTheSuiteWithOneDescriptor(t *testing.T) {
	disktest.Run(t, func(t *testing.T) disktest.Disk { return bounded(t, 1) })
}

func (x *driver) mustDo(ops ...*engine.DiskOp) *engine.DiskOp {
	x.t.Helper()
	for _, op := range x.Do(ops...) {
		if op.Err != nil {
			x.t.Fatalf("kind %d of %q: %v", op.Kind, op.Path, op.Err)
		}
	}
	return ops[len(ops)-1]
}

func (x *driver) content(id engine.FileID) string {
	x.t.Helper()
	op := x.mustDo(&engine.DiskOp{Kind: engine.OpReadAt, File: id, Data: make([]byte, 100)})
	return string(op.Data[:op.N])
}

// Handles remain valid without a descriptor, even after a rename.
func TestMoreFilesThanDescriptors(t *testing.T) {
	const files = 40
	x := bounded(t, 5)
	told := 0
	x.d.fds.full = func(most int) { told += most }
	x.mustDo(&engine.DiskOp{Kind: engine.OpMkdir, Path: "d"}, &engine.DiskOp{Kind: engine.OpMkdir, Path: "d/e"})
	ids := make([]engine.FileID, files)
	for i := range ids {
		ids[i] = x.mustDo(&engine.DiskOp{Kind: engine.OpCreate, Path: fmt.Sprintf("d/e/%d", i)}).File
		x.mustDo(&engine.DiskOp{Kind: engine.OpAppend, File: ids[i], Data: fmt.Appendf(nil, "%d,", i)})
	}
	if n, _ := os.ReadDir("/proc/self/fd"); len(n) > 0 {
		open := 0
		for _, e := range n {
			if to, _ := os.Readlink("/proc/self/fd/" + e.Name()); strings.HasPrefix(to, x.dirs[0]+"/d") {
				open++
			}
		}
		if open > 5 {
			t.Errorf("%d descriptors are open, want 5", open)
		}
	}
	if told != 5 {
		t.Errorf("told %d", told)
	}
	pin := x.d.Pin(ids[0])
	x.mustDo(&engine.DiskOp{Kind: engine.OpRename, Path: "d/e/1", NewPath: "d/e/one"})
	x.mustDo(&engine.DiskOp{Kind: engine.OpRename, Path: "d/e/3", NewPath: "d/e/2"}) // 2 has lost its name
	x.mustDo(&engine.DiskOp{Kind: engine.OpRemove, Path: "d/e/4"})
	x.mustDo(&engine.DiskOp{Kind: engine.OpRename, Path: "d", NewPath: "gone"})
	x.mustDo(&engine.DiskOp{Kind: engine.OpRename, Path: "gone/e", NewPath: "f"})
	for round := range 2 {
		for i, id := range ids {
			want := fmt.Sprintf("%d,", i) + strings.Repeat("+", round)
			if got := x.content(id); got != want {
				t.Fatalf("file %d has %q, want %q", i, got, want)
			}
			x.mustDo(&engine.DiskOp{Kind: engine.OpAppend, File: id, Data: []byte("+")}, &engine.DiskOp{Kind: engine.OpSyncFile, File: id})
		}
	}
	b := make([]byte, 2)
	if n, err := pin.ReadAt(b, 0); n != 2 || string(b) != "0," {
		t.Errorf("the pinned file has %q, %v", b, err)
	}
	pin.Unpin()
	for _, id := range ids {
		x.mustDo(&engine.DiskOp{Kind: engine.OpClose, File: id})
	}
	if x.d.fds.n != 0 || len(x.d.open) != 0 || x.d.fds.idle.Len() != 0 || len(x.d.vols[0].paths) != 0 || x.d.vols[0].nested != 0 {
		t.Errorf("%d descriptors, %d files, %d idle, paths %v are left", x.d.fds.n, len(x.d.open), x.d.fds.idle.Len(), x.d.vols[0].paths)
	}
}

// If another process has replaced the file, operations fail instead of using the wrong file.
func TestAReplacedFileIsNotRead(t *testing.T) {
	x := bounded(t, 1)
	a := x.mustDo(&engine.DiskOp{Kind: engine.OpCreate, Path: "a"}).File
	x.mustDo(&engine.DiskOp{Kind: engine.OpAppend, File: a, Data: []byte("ours")})
	x.mustDo(&engine.DiskOp{Kind: engine.OpCreate, Path: "b"})
	x.mustDo(&engine.DiskOp{Kind: engine.OpCreate, Path: "c"})
	if err := errors.Join(os.WriteFile(x.dirs[0]+"/new", []byte("other"), 0o644), os.Rename(x.dirs[0]+"/new", x.dirs[0]+"/a")); err != nil {
		t.Fatal(err)
	}
	op := x.Do(&engine.DiskOp{Kind: engine.OpReadAt, File: a, Data: make([]byte, 4)})[0]
	if !errors.Is(op.Err, engine.ErrIO) || !strings.Contains(op.Err.Error(), "replaced") {
		t.Errorf("%d bytes, %v", op.N, op.Err)
	}
}

// A file is synced before it loses its descriptor. If that fails, the next requested sync reports
// the error.
func TestAFailedSyncBeforeACloseIsReported(t *testing.T) {
	x := bounded(t, 1)
	a := x.mustDo(&engine.DiskOp{Kind: engine.OpCreate, Path: "a"}).File
	x.mustDo(&engine.DiskOp{Kind: engine.OpAppend, File: a, Data: []byte("a")})
	r, w, err := os.Pipe() // the system cannot sync a pipe
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	x.d.mu.Lock()
	f := x.d.handles[a].file
	f.os.Close()
	f.os = w
	x.d.mu.Unlock()
	x.mustDo(&engine.DiskOp{Kind: engine.OpCreate, Path: "b"}) // a loses its descriptor
	if op := x.Do(&engine.DiskOp{Kind: engine.OpSyncFile, File: a})[0]; !errors.Is(op.Err, engine.ErrIO) {
		t.Errorf("the sync ends with %v", op.Err)
	}
	if _, err := os.Stat(x.dirs[0] + "/" + engine.SyncFailed); err != nil {
		t.Error(err)
	}
}
