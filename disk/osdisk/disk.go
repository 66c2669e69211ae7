package osdisk

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"trial/engine"
)

// Config describes the volumes of one node.
type Config struct {
	// Dirs holds one existing directory per volume.
	Dirs []string
	// AllowBroken accepts a directory that cannot be used, as long as another one can. Its volume is
	// offline: operations fail with engine.ErrOffline.
	AllowBroken bool
	// Volatile is for directories that are removed at the end: syncs do nothing.
	Volatile bool
	// Workers limits the goroutines per volume; 32 if zero. They are started when there is work for
	// them, and end when the disk is closed. Most of them wait for syncs: a file system that gets
	// many syncs at once writes its journal once.
	Workers int
	// MaxOpen limits the files with a descriptor; 0: no limit. More handles than that can be open.
	MaxOpen int
	// Full is called once, when MaxOpen is reached.
	Full func(max int)
	// Complete is called with completed operations, in a list linked by Next. It is called from
	// workers and from Submit, never with a lock held, and must not call the disk.
	Complete func(first *engine.DiskOp)
}

const defaultWorkers = 32

// Disk is the set of volumes of a node. It is safe for concurrent use.
type Disk struct {
	complete func(first *engine.DiskOp)
	maxWork  int
	volatile bool

	mu       sync.Mutex
	vols     []*volume
	handles  map[engine.FileID]*handle
	open     map[*file]struct{}
	fds      descriptors
	lastID   engine.FileID
	draining bool // accept no operations; workers end when the queues are empty
	killed   bool // workers end after their current system call
	workers  sync.WaitGroup
	reaped   []*os.File // removed files whose blocks are being freed
}

// Open opens the directories as volumes. It fails if a directory does not exist or cannot be
// written, or if another process or another Disk uses it.
func Open(cfg Config) (*Disk, error) {
	d := &Disk{complete: cfg.Complete, maxWork: cfg.Workers, volatile: cfg.Volatile, handles: make(map[engine.FileID]*handle),
		open: make(map[*file]struct{}), fds: descriptors{max: cfg.MaxOpen, full: cfg.Full}}
	if d.maxWork <= 0 {
		d.maxWork = defaultWorkers
	}
	works := false
	for i, dir := range cfg.Dirs {
		v, err := openVolume(d, dir)
		if err != nil && (!cfg.AllowBroken || errors.Is(err, errInUse) || !works && i == len(cfg.Dirs)-1) {
			d.release()
			return nil, fmt.Errorf("volume %d: %w", i, err)
		}
		if err != nil {
			v = &volume{disk: d, dir: dir, broken: err, cond: sync.NewCond(&d.mu)}
		}
		works = works || err == nil
		d.vols = append(d.vols, v)
	}
	return d, nil
}

// Volumes returns the number of volumes.
func (d *Disk) Volumes() int { return len(d.vols) }

// Submit starts the operations of a list linked by Next, in its order.
func (d *Disk) Submit(first *engine.DiskOp) { d.submit(first, nil) }

// submit starts operations. If own is not nil, it gets the appends that need no worker.
func (d *Disk) submit(first *engine.DiskOp, own *Appends) {
	var bad list
	d.mu.Lock()
	if d.draining || d.killed {
		d.mu.Unlock()
		return
	}
	for op := first; op != nil; {
		next := op.Next
		op.Next = nil
		op.N, op.Entries, op.Err = 0, nil, nil
		if err := d.route(op, own); err != nil {
			op.Err = err
			bad.push(op)
		}
		op = next
	}
	if own != nil {
		own.choose()
	}
	for _, v := range d.vols {
		v.wake()
	}
	d.mu.Unlock()
	if bad.first != nil {
		d.complete(bad.first)
	}
}

// route puts op into its queue. Called with mu held.
func (d *Disk) route(op *engine.DiskOp, own *Appends) error {
	switch op.Kind {
	case engine.OpOpen, engine.OpCreate, engine.OpStat, engine.OpList, engine.OpRename,
		engine.OpRemove, engine.OpMkdir, engine.OpSyncDir, engine.OpFree:
		if op.Volume < 0 || int(op.Volume) >= len(d.vols) {
			return fmt.Errorf("%w (there is no volume %d)", engine.ErrOffline, op.Volume)
		}
		v := d.vols[op.Volume]
		if v.broken != nil {
			return fmt.Errorf("%w: %w", engine.ErrOffline, v.broken)
		}
		v.push(&v.names, task{op: op})
		return nil
	}
	h := d.handles[op.File]
	if h == nil {
		return engine.ErrBadFile
	}
	if op.Kind == engine.OpReadAt {
		if h.closing {
			return engine.ErrBadFile
		}
		h.file.refs++
		h.file.vol.ready(item{read: op, file: h.file})
		return nil
	}
	// An operation after a close still goes through the queue, so that it completes in order. It
	// fails there.
	t := task{op: op, handle: h, bad: h.closing}
	if op.Kind == engine.OpClose {
		h.closing = true
	}
	q := &h.file.queue
	if own != nil && op.Kind == engine.OpAppend && !q.busy {
		q.busy, own.offered = true, append(own.offered, q)
	}
	h.file.vol.push(q, t)
	return nil
}

// Close executes the submitted operations, ends the workers and closes the files without syncing
// them.
func (d *Disk) Close() { d.end(false) }

// Kill ends the workers after their current system calls and closes the files without syncing them.
// After Kill has returned, no completion is reported and nothing writes to the volumes.
func (d *Disk) Kill() { d.end(true) }

func (d *Disk) end(kill bool) {
	d.mu.Lock()
	d.draining = true
	d.killed = d.killed || kill
	for _, v := range d.vols {
		v.cond.Broadcast()
	}
	d.mu.Unlock()
	d.workers.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, h := range d.handles {
		delete(d.handles, id)
		if f := h.file.unref(); f != nil {
			f.Close()
		}
	}
	for f := range d.open { // a Pin without an Unpin
		if f.os != nil {
			f.os.Close()
		}
	}
	d.release()
}

// release closes the volumes, so that other processes can use their directories.
func (d *Disk) release() {
	for _, v := range d.vols {
		v.close()
	}
}

// list collects completed operations, linked by Next, in order.
type list struct{ first, last *engine.DiskOp }

func (l *list) push(op *engine.DiskOp) {
	op.Next = nil
	if l.last == nil {
		l.first = op
	} else {
		l.last.Next = op
	}
	l.last = op
}

var errInUse = errors.New("another process uses this directory")
