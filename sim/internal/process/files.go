//go:build detruntime

package process

import (
	"sync/atomic"
	_ "unsafe" // for go:linkname
)

// owned is a resource of the operating system that ends with a process.
type owned struct {
	process uint32
	release func()
}

// byDescriptor has one resource for each file descriptor. It has no mutex, because goroutines outside the bubble
// use it, too, and must not change the order of those inside.
type byDescriptor struct {
	of  [1 << 16]atomic.Pointer[owned]
	end atomic.Int32 // above the highest descriptor that was used
}

// The open files, pipes and sockets of processes, and their file locks. Closing is not enough for a lock: a memory
// mapping keeps it, as that of bbolt does, and a descriptor of syscall.Open is not among the files.
var files, fileLocks byDescriptor

func init() {
	detOnFile(func(fd int, close func()) {
		files.set(fd, close)
		if close == nil {
			fileLocks.set(fd, nil)
		}
	})
}

// set gives a descriptor to the process of the caller. If release is nil, the descriptor has no owner any more.
func (b *byDescriptor) set(fd int, release func()) {
	const stderr = 2
	if fd <= stderr || fd >= len(b.of) {
		return
	}
	id := Current()
	if id == 0 || release == nil {
		b.of[fd].Store(nil)
		return
	}
	b.of[fd].Store(&owned{id, release})
	for end := b.end.Load(); int(end) <= fd; end = b.end.Load() {
		b.end.CompareAndSwap(end, int32(fd+1))
	}
}

// release releases the resources of a process.
func (b *byDescriptor) release(id uint32) {
	for fd := range b.end.Load() {
		if o := b.of[fd].Load(); o != nil && o.process == id && b.of[fd].CompareAndSwap(o, nil) {
			o.release()
		}
	}
}

//go:linkname detOnFile internal/poll.detOnFile
func detOnFile(f func(fd int, close func()))
