//go:build linux && (amd64 || arm64)

package supervisor

import (
	"golang.org/x/sys/unix"

	"trial/engine"
)

// largestFile is the limit of a file's size on a disk.
const largestFile = 1 << 40

// onNames is operate for an operation on paths, which must keep their meaning until it completes.
func (t *thread) onNames(dir *inode, op *engine.DiskOp, effect func(), next func() int64) int64 {
	if dir.links == 0 {
		return fail(unix.ENOENT)
	} else if !t.enter(&dir.disk.names) {
		return blocked
	}
	return t.operate(dir.disk, op, effect, next)
}

func (t *thread) createOnDisk(f found, mode uint32, next func(*inode) int64) int64 {
	d, op := f.dir.disk, &engine.DiskOp{Kind: engine.OpCreate, Path: f.onDisk()}
	if mode&unix.S_IFMT == unix.S_IFDIR {
		op.Kind = engine.OpMkdir
	}
	var in *inode
	return t.onNames(f.dir, op, func() {
		in = d.newInode(mode&^t.p.umask, op.File)
		d.Volume.SetCache(op.Path, pageCache{in})
		d.m.addEntry(f, in)
	}, func() int64 { return next(in) })
}

func (t *thread) removeOnDisk(f found) int64 {
	return t.onNames(f.dir, &engine.DiskOp{Kind: engine.OpRemove, Path: f.onDisk()}, func() { t.p.m.removeEntry(f) }, succeed)
}

func (t *thread) renameOnDisk(from, to found) int64 {
	op := &engine.DiskOp{Kind: engine.OpRename, Path: from.onDisk(), NewPath: to.onDisk()}
	return t.onNames(to.dir, op, func() { t.p.m.moveEntry(from, to, false) }, succeed)
}

// changeFile is operate for an operation that changes the content of a file.
func (t *thread) changeFile(in *inode, op *engine.DiskOp, next func() int64) int64 {
	if op.Size > largestFile || op.Pos > largestFile {
		return fail(unix.EFBIG)
	} else if !t.enterFile(in) {
		return blocked
	}
	op.File = in.handle
	in.modified(t.p.m.wall()) // as on Linux, a write that fails sets the time, too
	return t.operate(in.disk, op, nil, next)
}

// writeOnDisk is writeBytes for a file on a disk. moves says that the position of the file follows.
func (t *thread) writeOnDisk(arg int, at int64, moves bool, b []byte, flags uint64, wrote func(n int)) int64 {
	d, _ := objectOf[*diskFile](t.file(arg))
	op := &engine.DiskOp{Kind: engine.OpWriteAt, Pos: at, Data: b}
	if at == d.inode.size() {
		op.Kind = engine.OpAppend
	}
	finish := func() int64 {
		if moves && t.file(arg) == d.f { // another thread may have closed it
			t.syscall(unix.SYS_LSEEK, t.arg[arg], uint64(op.Pos)+uint64(op.N), unix.SEEK_SET)
		}
		wrote(op.N)
		d.notify(unix.IN_MODIFY)
		return int64(op.N)
	}
	if flags&unix.O_DSYNC != 0 {
		return t.changeFile(d.inode, op, func() int64 { return t.syncOnDisk(d.inode, finish) })
	}
	return t.changeFile(d.inode, op, finish)
}

func (t *thread) resizeOnDisk(in *inode, size int64, next func() int64) int64 {
	in.flush()
	return t.changeFile(in, &engine.DiskOp{Kind: engine.OpTruncate, Size: size}, next)
}

func (t *thread) allocateOnDisk(in *inode, end uint64, extends bool) int64 {
	size := int64(min(end, largestFile+1))
	return t.changeFile(in, &engine.DiskOp{Kind: engine.OpPreallocate, Size: size}, func() int64 {
		if extends && size > in.size() {
			return t.resizeOnDisk(in, size, succeed)
		}
		return 0
	})
}

func (t *thread) syncOnDisk(in *inode, next func() int64) int64 {
	switch {
	case in.isDir() && in.links > 0:
		return t.onNames(in, &engine.DiskOp{Kind: engine.OpSyncDir, Path: in.onDisk()}, nil, next)
	case in.handle == 0: // it is deleted
		return next()
	case !t.enterFile(in):
		return blocked
	}
	in.flush()
	return t.operate(in.disk, &engine.DiskOp{Kind: engine.OpSyncFile, File: in.handle}, nil, next)
}
