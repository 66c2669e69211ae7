package osdisk

import (
	lru "container/list"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"trial/engine"
)

// descriptors limits how many files of a disk have a descriptor. Handles of other files remain
// valid: the next operation opens the file again. Guarded by Disk.mu.
type descriptors struct {
	max  int // 0: no limit
	n    int
	idle lru.List // files with a descriptor and no user, the least recently used first
	full func(max int)
}

// use keeps the descriptor of a file open until unuse. Called with mu held.
func (d *Disk) use(f *file) {
	if f.idle != nil {
		d.fds.idle.Remove(f.idle)
		f.idle = nil
	}
	f.uses++
}

// unuse ends a use. Called with mu held.
func (d *Disk) unuse(f *file) {
	f.uses--
	if f.uses == 0 && f.refs > 0 && f.os != nil && f.keyed {
		f.idle = d.fds.idle.PushBack(f)
	}
}

// ready opens the file again if it has no descriptor. The caller must have called use.
func (f *file) ready() error {
	f.opening.Lock()
	if f.os != nil {
		f.opening.Unlock()
		return nil
	}
	err := f.reopen()
	f.opening.Unlock()
	f.vol.disk.shrink()
	if err != nil {
		return fmt.Errorf("%w (%v)", engine.ErrIO, err) // ErrIO for any reason, because the file existed
	}
	return nil
}

func (f *file) reopen() error {
	v := f.vol
	v.moving.RLock()
	defer v.moving.RUnlock()
	o, err := v.openFile(f.path, os.O_RDWR)
	if err != nil {
		return fmt.Errorf("cannot open %s again: %w", f.path, err)
	}
	fi, err := o.Stat()
	if err == nil {
		if key, _ := keyOf(o, fi); key != f.key {
			err = fmt.Errorf("%s was replaced by another file while the broker was running", f.path)
		}
	}
	if err != nil {
		o.Close()
		return err
	}
	v.disk.mu.Lock()
	f.os, f.fd = o, o.Fd()
	v.disk.fds.n++
	v.disk.mu.Unlock()
	return nil
}

// shrink closes the descriptors of unused files until their number is within the limit. It syncs
// written data before. The system reports an error of the device only to an open descriptor, and
// may lose it with the last one.
func (d *Disk) shrink() {
	d.mu.Lock()
	var full func(max int)
	if d.fds.max > 0 && d.fds.n > d.fds.max {
		full, d.fds.full = d.fds.full, nil
	}
	for d.fds.max > 0 && d.fds.n > d.fds.max && d.closeOldest() {
	}
	d.mu.Unlock()
	if full != nil {
		full(d.fds.max)
	}
}

// closeOldest closes the descriptor that was unused for the longest time. It returns false if all
// are in use. Called with mu held, which it releases temporarily.
func (d *Disk) closeOldest() bool {
	first := d.fds.idle.Front()
	if first == nil || d.killed {
		return false
	}
	d.closeIdle(first.Value.(*file))
	return true
}

// closeIdle closes the descriptor of an unused file, unless the file is used in the meantime. Called with mu held,
// which it releases temporarily.
func (d *Disk) closeIdle(f *file) {
	d.use(f)
	f.refs++
	d.mu.Unlock()
	f.syncBeforeClose()
	d.mu.Lock()
	f.uses--
	last := f.unref()
	switch {
	case f.refs == 0: // the last handle was closed in the meantime
	case f.uses > 0:
	case f.written.Load():
		f.idle = d.fds.idle.PushBack(f)
	default:
		last, f.os = f.os, nil
		d.fds.n--
	}
	d.mu.Unlock()
	d.closeFile(last)
	d.mu.Lock()
}

// syncBeforeClose syncs written data before a descriptor is closed. After an error every later sync of the
// file fails.
func (f *file) syncBeforeClose() {
	if !f.written.Swap(false) || f.vol.disk.volatile {
		return
	}
	if err := f.os.Sync(); err != nil {
		err = f.vol.failedSync(err)
		f.lost.CompareAndSwap(nil, &err)
	}
}

// noteName stores the path of a file that was opened or created.
func (v *volume) noteName(f *file, name string) {
	dir := path.Dir(name)
	if v.paths[dir] == nil {
		v.paths[dir] = make(map[*file]struct{})
		if strings.Contains(dir, "/") {
			v.nested++
		}
	}
	v.paths[dir][f] = struct{}{}
	f.path = name
}

func (v *volume) dropName(f *file) {
	dir := path.Dir(f.path)
	files := v.paths[dir]
	delete(files, f)
	if files != nil && len(files) == 0 {
		delete(v.paths, dir)
		if strings.Contains(dir, "/") {
			v.nested--
		}
	}
}

// keepUnlinked keeps the descriptor of an open file that is about to lose its name, because the
// file could not be opened again. Only the worker that executes operations on names calls it.
func (v *volume) keepUnlinked(name string) error {
	d := v.disk
	d.mu.Lock()
	var f *file
	for x := range v.paths[path.Dir(name)] {
		if x.path == name {
			f = x
		}
	}
	if f == nil {
		d.mu.Unlock()
		return nil
	}
	d.use(f) // permanently
	f.refs++
	d.mu.Unlock()
	err := f.ready()
	d.mu.Lock()
	last := f.unref()
	if err == nil {
		v.dropName(f)
	} else {
		d.unuse(f)
	}
	d.mu.Unlock()
	v.disk.closeFile(last)
	return err
}

// retryWithFreeDescriptors repeats an operation that failed because the process or the system has too many open
// descriptors. Unused files lose theirs, and connections end after some time. It retries for a
// while, because a log that cannot be opened would take the volume offline.
func (v *volume) retryWithFreeDescriptors(op func() error) error {
	const pause, most = 20 * time.Millisecond, 500
	for n := 0; ; n++ {
		err := op()
		if !errors.Is(err, syscall.EMFILE) && !errors.Is(err, syscall.ENFILE) {
			return err
		}
		d := v.disk
		d.mu.Lock()
		for range d.fds.n/16 + 1 {
			if !d.closeOldest() {
				break
			}
		}
		killed := d.killed
		d.mu.Unlock()
		if killed || n == most {
			return fmt.Errorf("%w: raise the limit with ulimit -n", err)
		}
		time.Sleep(pause)
	}
}

func (v *volume) openFile(name string, flag int) (f *os.File, err error) {
	err = v.retryWithFreeDescriptors(func() error {
		f, err = v.openPath(name, flag)
		return err
	})
	return f, err
}
