//go:build linux && amd64

package supervisor

import (
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pinned has the processors of the supervisors in this process.
var pinned struct {
	sync.Mutex
	unix.CPUSet
}

// pin keeps this thread, and so the programs, on one processor. They never run at the same time, and a switch between two
// processors takes several times as long.
func pin() (unpin func()) {
	var allowed, one unix.CPUSet
	var here uint32
	_, _, _ = unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&here)), 0, 0)
	if unix.SchedGetaffinity(0, &allowed) != nil {
		return func() {}
	}
	pinned.Lock()
	defer pinned.Unlock()
	const most = 1024
	for i := range most {
		if cpu := (int(here) + i) % most; allowed.IsSet(cpu) && !pinned.IsSet(cpu) {
			one.Set(cpu)
			pinned.Set(cpu)
			_ = unix.SchedSetaffinity(0, &one) // only speed depends on it
			return func() {
				pinned.Lock()
				defer pinned.Unlock()
				pinned.Clear(cpu)
			}
		}
	}
	return func() {}
}

// limitStack lowers a very large limit of the stack, which programs inherit. With it the kernel would choose addresses
// in another region.
func limitStack() error {
	var l unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_STACK, &l); err != nil || l.Cur <= 1<<30 {
		return err
	}
	l.Cur = stackSize
	return unix.Setrlimit(unix.RLIMIT_STACK, &l)
}
