package osdisk

import (
	lru "container/list"
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"

	"trial/engine"
)

// file is one open file, which may have several handles.
type file struct {
	vol   *volume
	key   fileKey
	keyed bool

	// os is nil while the file has no descriptor. It changes with Disk.mu held. A caller of use and
	// ready may read it without the lock.
	os      *os.File
	fd      uintptr
	opening sync.Mutex // held while the file is opened again
	path    string     // guarded by volume.moving and Disk.mu: either to read, both to change
	uses    int        // workers and pins that need the descriptor; guarded by Disk.mu
	idle    *lru.Element
	written atomic.Bool           // data was written since the last sync
	lost    atomic.Pointer[error] // error of a sync that no operation has requested

	queue queue // guarded by Disk.mu
	refs  int   // handles, running reads and pins; guarded by Disk.mu

	// size is the position of the next append. Only the worker that executes the queue changes it.
	size atomic.Int64
	// cut is true if the file was truncated since the last sync. The next sync must then include all
	// metadata. Only for the worker that executes the queue.
	cut bool
}

// handle is the state of a FileID.
type handle struct {
	id      engine.FileID
	file    *file
	closing bool // an OpClose was submitted
}

// register makes a handle for f. If the same file is open already, both handles share it.
func (d *Disk) register(v *volume, name string, f *os.File, fi os.FileInfo) (engine.FileID, int64) {
	key, keyed := keyOf(f, fi)
	d.mu.Lock()
	defer d.mu.Unlock()
	x := v.files[key]
	switch {
	case !keyed || x == nil || x.os == nil && x.path != name: // the last case: x was removed, and the system has reused its identity
		x = &file{vol: v, os: f, fd: f.Fd(), key: key, keyed: keyed}
		x.queue.vol, x.queue.file = v, x
		v.noteName(x, name)
		d.fds.n++
		d.open[x] = struct{}{}
		x.size.Store(fi.Size())
		if keyed {
			v.files[key] = x
		}
	case x.os == nil && x.uses == 0:
		x.os, x.fd = f, f.Fd()
		d.fds.n++
	default:
		f.Close()
	}
	d.use(x)
	x.refs++
	d.unuse(x)
	d.lastID++
	d.handles[d.lastID] = &handle{id: d.lastID, file: x}
	return d.lastID, x.size.Load()
}

// unref drops one reference, with mu held. For the last reference it returns the file, which the
// caller must close after it has released mu: closing a removed file frees its blocks, which takes
// time.
func (f *file) unref() *os.File {
	f.refs--
	if f.refs > 0 {
		return nil
	}
	d := f.vol.disk
	if f.keyed && f.vol.files[f.key] == f {
		delete(f.vol.files, f.key)
	}
	f.vol.dropName(f)
	if f.idle != nil {
		d.fds.idle.Remove(f.idle)
		f.idle = nil
	}
	if f.os != nil {
		d.fds.n--
	}
	delete(d.open, f)
	return f.os
}

// readAt executes an OpReadAt.
func (f *file) readAt(op *engine.DiskOp) {
	if op.Pos < 0 {
		op.Err = errInvalid
		return
	}
	if err := f.ready(); err != nil {
		op.Err = err
		return
	}
	n, err := f.os.ReadAt(op.Data, op.Pos)
	op.N = n
	if err != nil && !errors.Is(err, io.EOF) {
		op.Err = failure(err)
	}
}

// Pin keeps an open file readable until Unpin, even if its handle is closed or its name removed. It
// does not use a descriptor permanently, because many regions of many files may wait to be sent.
type Pin struct {
	disk *Disk
	file *file
}

// Pin pins the file of a handle. It returns nil if there is none.
func (d *Disk) Pin(id engine.FileID) *Pin {
	d.mu.Lock()
	defer d.mu.Unlock()
	h := d.handles[id]
	if h == nil || h.closing {
		return nil
	}
	h.file.refs++
	return &Pin{disk: d, file: h.file}
}

// FD returns the descriptor, which is open until Rest is called. Do not rely on the file position.
func (p *Pin) FD() (uintptr, error) {
	p.disk.mu.Lock()
	p.disk.use(p.file)
	open := p.file.os != nil
	p.disk.mu.Unlock()
	if !open {
		if err := p.file.ready(); err != nil {
			p.Rest()
			return 0, err
		}
	}
	return p.file.fd, nil
}

// Rest ends the use of the descriptor that FD has returned.
func (p *Pin) Rest() {
	p.disk.mu.Lock()
	p.disk.unuse(p.file)
	p.disk.mu.Unlock()
}

// ReadAt reads as os.File.ReadAt does.
func (p *Pin) ReadAt(b []byte, pos int64) (int, error) {
	if _, err := p.FD(); err != nil {
		return 0, err
	}
	defer p.Rest()
	return p.file.os.ReadAt(b, pos)
}

// Same reports whether the handle names the pinned file.
func (p *Pin) Same(id engine.FileID) bool {
	p.disk.mu.Lock()
	defer p.disk.mu.Unlock()
	h := p.disk.handles[id]
	return h != nil && h.file == p.file
}

// Unpin ends the pin.
func (p *Pin) Unpin() {
	p.disk.mu.Lock()
	last := p.file.unref()
	p.disk.mu.Unlock()
	p.disk.closeFile(last)
}
