package osdisk

import (
	"os"
	"slices"
	"time"
)

// The file system frees the blocks of a removed file when its last name or descriptor disappears.
// For a segment of 1 GiB this takes hundreds of milliseconds, in which no other operation on names
// is executed, so logs cannot create a segment. Therefore a large file loses its name at once, and
// a separate goroutine frees its blocks in steps.

const (
	largeFile = 64 << 20 // from this size on blocks are freed in steps
	reapStep  = 32 << 20
	reapPause = 2 * time.Millisecond // leaves the device to other operations
)

// remove removes a name.
func (v *volume) remove(path string) error {
	fi, err := v.root.Lstat(path)
	if err != nil || !fi.Mode().IsRegular() || fi.Size() < largeFile {
		return v.root.Remove(path)
	}
	f, err := v.openFile(path, os.O_RDWR)
	if err != nil {
		return v.root.Remove(path)
	}
	err = v.root.Remove(path)
	v.disk.closeFile(f)
	return err
}

// closeFile closes a file without users; nil does nothing.
func (d *Disk) closeFile(f *os.File) {
	if f == nil {
		return
	}
	if fi, err := f.Stat(); err != nil || fi.Size() < largeFile || links(fi) != 0 {
		f.Close()
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.draining {
		f.Close()
		return
	}
	d.reaped = append(d.reaped, f)
	if len(d.reaped) == 1 {
		d.workers.Add(1)
		go d.reap()
	}
}

// reap frees the blocks of removed files, until there are none or the disk is closed. If a handle
// still has the file open, the blocks are freed when that handle is closed.
func (d *Disk) reap() {
	defer d.workers.Done()
	for {
		d.mu.Lock()
		if len(d.reaped) == 0 {
			d.mu.Unlock()
			return
		}
		f, shared := d.reaped[0], false
		if fi, err := f.Stat(); err == nil {
			shared = d.isOpen(f, fi)
		}
		d.mu.Unlock()
		if !shared {
			d.truncate(f)
		}
		f.Close()
		d.mu.Lock()
		d.reaped = d.reaped[1:]
		d.mu.Unlock()
	}
}

// truncate truncates a file to zero bytes in steps.
func (d *Disk) truncate(f *os.File) {
	fi, err := f.Stat()
	if err != nil {
		return
	}
	for size := fi.Size() - reapStep; size > 0; size -= reapStep {
		d.mu.Lock()
		ends := d.draining
		d.mu.Unlock()
		if ends || f.Truncate(size) != nil {
			return
		}
		time.Sleep(reapPause)
	}
}

// isOpen reports whether a handle or a pin uses a file. Called with mu held.
func (d *Disk) isOpen(f *os.File, fi os.FileInfo) bool {
	key, keyed := keyOf(f, fi)
	if !keyed {
		return true
	}
	return slices.ContainsFunc(d.vols, func(v *volume) bool { return v.files[key] != nil })
}
