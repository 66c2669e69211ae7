package simdisk

import (
	"cmp"

	"trial/engine"
)

// do executes an operation and sets its result.
func (v *Volume) do(op *engine.DiskOp) {
	if v.offline {
		op.Err = engine.ErrOffline
		return
	}
	if v.refuse != nil {
		if op.Err = v.refuse(op); op.Err != nil {
			return
		}
	}
	if v.striking == FailOp {
		op.Err = engine.ErrIO
		return
	}
	if onFile(op.Kind) {
		f := v.file(op.File)
		if f == nil {
			op.Err = engine.ErrBadFile
			return
		}
		v.doFile(op, f)
		return
	}
	v.doName(op)
}

func (v *Volume) doFile(op *engine.DiskOp, f *inode) {
	switch op.Kind {
	case engine.OpClose:
		if v.onWritten != nil && f.creator == op.File && f.links > 0 {
			v.onWritten(f.path())
		}
		v.Release(op.File)
	case engine.OpAppend:
		if !fits(op, f) {
			op.Err = engine.ErrIO
			return
		}
		op.Pos = f.data.size
		v.write(op, f)
	case engine.OpWriteAt:
		if op.Pos < 0 {
			op.Err = engine.ErrIO
			return
		}
		v.write(op, f)
	case engine.OpReadAt:
		op.N, op.Err = v.read(f, op.Pos, op.Data)
	case engine.OpTruncate:
		v.truncate(op, f)
	case engine.OpPreallocate:
		if op.Size < 0 {
			op.Err = engine.ErrIO
		} else if v.grow(f, op.Size) < op.Size {
			op.Err = engine.ErrNoSpace
		}
	case engine.OpSyncFile:
		if v.fails(FailSync) {
			op.Err = engine.ErrIO
			f.applyFailedSync()
			if !v.mounted && v.lookup(engine.SyncFailed) == nil {
				_ = v.makeNode(engine.SyncFailed, &inode{}) // fails only if the parent does not exist
			}
			return
		}
		f.applySync()
		if v.journal != nil {
			v.commit()
		} else if v.mounted {
			v.commitName(f)
		}
	}
}

// fits reports whether the position of an append is the end of the file.
func fits(op *engine.DiskOp, f *inode) bool { return !op.AtPos || op.Pos == f.data.size }

// write appends or overwrites op.Data at op.Pos.
func (v *Volume) write(op *engine.DiskOp, f *inode) {
	n, err := v.writable(len(op.Data))
	if err != nil {
		op.Err = err
		return
	}
	if !f.sparse() || !f.data.staysHole(op.Pos, op.Data[:n]) {
		if room := v.grow(f, op.Pos+int64(n)) - op.Pos; room < int64(n) {
			if room <= 0 {
				op.Err = engine.ErrNoSpace
				return
			}
			n = int(room) // a short write, as write(2) does before ENOSPC
		}
	}
	if !v.misdirected(f, op.Pos, op.Data[:n]) {
		v.put(f, op.Pos, op.Data[:n])
		v.cacheWrite(f, op.Pos, op.Data[:n])
	}
	op.N = n
}

func (v *Volume) put(f *inode, pos int64, b []byte) {
	if len(b) == 0 {
		return
	}
	f.wrote(pos, len(b))
	v.orderLast(f)
	f.data.overwrite(pos, b)
	if f.data.size >= chunkBytes {
		v.unshared += len(b)
	}
}

func (v *Volume) read(f *inode, pos int64, b []byte) (int, error) {
	if pos < 0 {
		return 0, engine.ErrIO
	}
	n, err := v.readable(len(b))
	if err != nil {
		return 0, err
	}
	return f.data.read(pos, b[:n]), nil
}

func (v *Volume) truncate(op *engine.DiskOp, f *inode) {
	switch {
	case op.Size < 0:
		op.Err = engine.ErrIO
		return
	case op.Size > f.data.size:
		if !f.sparse() && v.grow(f, op.Size) < op.Size {
			op.Err = engine.ErrNoSpace
			return
		}
	case op.Size < f.data.size:
		v.sink.BeforeTruncate(v, op.File, op.Size)
		v.beforeTruncate(f)
	}
	if op.Size != f.data.size {
		f.resized(op.Size)
		v.orderLast(f)
		f.data.resize(op.Size)
		v.cacheSize(f)
	}
	if f.alloc > op.Size {
		v.charge(op.Size - f.alloc)
		f.alloc = op.Size
	}
}

func (v *Volume) doName(op *engine.DiskOp) {
	switch op.Kind {
	case engine.OpOpen:
		switch ino := v.lookup(op.Path); {
		case ino == nil:
			op.Err = engine.ErrNotExist
		case ino.dir:
			op.Err = engine.ErrIO
		default:
			op.File, op.Size = v.addHandle(ino), ino.data.size
		}
	case engine.OpCreate:
		ino := &inode{}
		if v.full && v.free() == 0 {
			op.Err = engine.ErrNoSpace
		} else if op.Err = v.makeNode(op.Path, ino); op.Err == nil {
			op.File, op.Size = v.addHandle(ino), 0
			ino.creator = op.File
		}
	case engine.OpMkdir:
		switch ino := v.lookup(op.Path); {
		case ino != nil && ino.dir:
		case v.full && v.free() == 0:
			op.Err = engine.ErrNoSpace
		default:
			op.Err = v.makeNode(op.Path, newDir())
		}
	case engine.OpStat:
		if ino := v.lookup(op.Path); ino == nil {
			op.Err = engine.ErrNotExist
		} else {
			op.Size, op.Dir = ino.data.size, ino.dir
		}
	case engine.OpList:
		v.list(op)
	case engine.OpRename:
		if v.onRename != nil {
			v.onRename(op.Path, op.NewPath)
		}
		v.beforeRemove(op.Path)
		op.Err = v.rename(op.Path, op.NewPath)
	case engine.OpRemove:
		v.beforeRemove(op.Path)
		op.Err = v.remove(op.Path)
	case engine.OpSyncDir:
		if dir := v.lookup(op.Path); dir == nil || !dir.dir {
			op.Err = engine.ErrNotExist
		} else if v.fails(FailSync) {
			op.Err = engine.ErrIO
		} else if v.journal != nil {
			v.commit()
		} else if v.mounted {
			v.commitDir(dir)
		} else {
			v.syncDir(dir)
		}
	case engine.OpFree:
		op.Size, op.Total = v.Space()
	default:
		op.Err = engine.ErrIO
	}
}

// Space returns the free bytes and the capacity, as OpFree does.
func (v *Volume) Space() (free, total int64) {
	if free = v.free(); free < 0 {
		free = unlimited
	}
	return free, max(cmp.Or(v.cfg.Bytes, unlimited), free)
}

// Release closes a handle at once. It ignores an invalid one.
func (v *Volume) Release(file engine.FileID) {
	if f := v.file(file); f != nil {
		v.handles[int(file-v.firstFile)] = nil
		f.open--
		v.reclaim(f)
	}
}

func (v *Volume) list(op *engine.DiskOp) {
	op.Entries = op.Entries[:0]
	dir := v.lookup(op.Path)
	switch {
	case dir == nil:
		op.Err = engine.ErrNotExist
	case !dir.dir:
		op.Err = engine.ErrIO
	default:
		for _, name := range dir.names() {
			ino := dir.entries[name]
			op.Entries = append(op.Entries, engine.DirEntry{Name: name, Dir: ino.dir, Size: ino.data.size})
		}
	}
}

// ReadRegion fills b with the bytes of an open file at pos, for a frame that is being transmitted.
// If the file has fewer bytes there, it returns an error.
func (v *Volume) ReadRegion(file engine.FileID, pos int64, b []byte) error {
	f := v.file(file)
	switch {
	case v.offline:
		return engine.ErrOffline
	case f == nil:
		return engine.ErrBadFile
	case pos < 0 || pos+int64(len(b)) > f.data.size:
		return engine.ErrIO
	}
	if len(b) > 0 && v.plan.applies(BadRead) { // a short read is no fault here: the system continues to read
		return engine.ErrIO
	}
	f.data.read(pos, b)
	return nil
}
