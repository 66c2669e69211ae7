//go:build detruntime

package process

import (
	"os"
	"strconv"
	"sync"
	_ "unsafe" // for go:linkname

	"golang.org/x/sys/unix"
)

// Disk is described in disk_other.go.
type Disk struct {
	unsynced sync.Map // from fileID to a descriptor of the file
}

// disks maps the id of a process to its *Disk.
var disks sync.Map

// Attach makes d track the calling process.
func (d *Disk) Attach() { disks.Store(Current(), d) }

type fileID struct{ device, inode uint64 }

func init() { detOnCall(afterCall) }

func afterCall(trap, a1, a3 uintptr) {
	d, ok := disks.Load(Current())
	if !ok {
		return
	}
	switch trap {
	case unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_WRITEV, unix.SYS_PWRITEV, unix.SYS_PWRITEV2, unix.SYS_SENDFILE:
		d.(*Disk).wrote(int(a1))
	case unix.SYS_COPY_FILE_RANGE, unix.SYS_SPLICE: // io.Copy uses them
		d.(*Disk).wrote(int(a3))
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC:
		id, _ := regularFile(int(a1))
		d.(*Disk).forget(id)
	case unix.SYS_SYNC, unix.SYS_SYNCFS:
		d.(*Disk).TakeUnsynced()
	}
}

// regularFile identifies the file behind a descriptor. ok is false for a deleted file, a pipe, a socket or a terminal.
func regularFile(fd int) (id fileID, ok bool) {
	var info unix.Stat_t
	err := unix.Fstat(fd, &info)
	return fileID{uint64(info.Dev), info.Ino}, err == nil && info.Mode&unix.S_IFMT == unix.S_IFREG && info.Nlink > 0
}

func (d *Disk) wrote(fd int) {
	id, isFile := regularFile(fd)
	flags, _ := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
	if _, known := d.unsynced.Load(id); isFile && !known && flags&unix.O_DSYNC == 0 { // O_SYNC includes O_DSYNC
		// This descriptor follows the file through a rename or deletion. With O_PATH, it doesn't affect the file's locks.
		own, _ := unix.Open(linkTo(fd), unix.O_PATH|unix.O_CLOEXEC, 0)
		d.unsynced.Store(id, own)
	}
}

func linkTo(fd int) string { return "/proc/self/fd/" + strconv.Itoa(fd) }

func (d *Disk) forget(id any) {
	if fd, ok := d.unsynced.LoadAndDelete(id); ok {
		_ = unix.Close(fd.(int))
	}
}

// TakeUnsynced is described in disk_other.go.
func (d *Disk) TakeUnsynced() (paths []string) {
	for id, fd := range d.unsynced.Range {
		if _, exists := regularFile(fd.(int)); exists || fd == -1 { // a file that couldn't be followed still counts
			path, _ := os.Readlink(linkTo(fd.(int)))
			paths = append(paths, path)
		}
		d.forget(id)
	}
	return paths
}

//go:linkname detOnCall syscall.detOnCall
func detOnCall(f func(trap, a1, a3 uintptr))
