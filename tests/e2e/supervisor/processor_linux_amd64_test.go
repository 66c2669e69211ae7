package supervisor_test

import (
	"fmt"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// loaderDir has the loader of programs, and ownLoaderDir is another name of the same length.
const loaderDir, ownLoaderDir = "/lib64/", "/own64/"

// counterGuest reads the time stamp counter by a function that the supervisor shortens, and by one that it must trap each time.
func counterGuest() {
	const function = "\x0f\x31\x48\xc1\xe2\x20\x48\x09\xd0\xc3" // rdtsc; shl rdx, 32; or rax, rdx; ret
	const padding, moreCode = "\x66\x0f", "\x31\xc0"
	for _, after := range []string{padding, moreCode} {
		code := ok(unix.Mmap(-1, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_PRIVATE|unix.MAP_ANON))
		copy(code, function+after)
		closure := new(&code[0])
		read := *(*func() uint64)(unsafe.Pointer(&closure))
		first := read()
		time.Sleep(time.Millisecond)
		fmt.Println("the counter runs:", first > 0 && read()-first > 100_000)
	}
}

var _ = addGuests(map[string]func(){"old calls": oldCallsGuest})

func TestTheCallsOfThisProcessorAreAsOnLinux(t *testing.T) { sameAsLinux(t, "old calls") }

func oldCallsGuest() {
	const bad = 8
	dot := addressOf(&[2]byte{'.'})
	fmt.Println(rawCall(unix.SYS_STAT, dot, 0), rawCall(unix.SYS_STAT, dot, bad), rawCall(unix.SYS_OPEN, bad), rawCall(unix.SYS_MKDIR, 0), rawCall(unix.SYS_PIPE, bad))
	sayRaw("a negative count", unix.SYS_SELECT, ^uintptr(0))
	sayRaw("a negative time", unix.SYS_SELECT, 0, 0, 0, 0, scratchMemory(words(1<<63, 0)))
	sayRaw("too many files", unix.SYS_POLL, scratchMemory(nil), 1<<31-1, 0)
	sayRaw("a bad list", unix.SYS_POLL, bad, 1, 0)
	sayRaw("no room", unix.SYS_EPOLL_WAIT, uintptr(ok(unix.EpollCreate1(0))), scratchMemory(nil), 0, 0)
	sayRaw("size 0", unix.SYS_EPOLL_CREATE, 0)
	id, _, _ := unix.RawSyscall(unix.SYS_FORK, 0, 0, 0)
	if id == 0 {
		_, _, _ = unix.RawSyscall(unix.SYS_EXIT_GROUP, 7, 0, 0)
	}
	fmt.Println("a fork ends with", waitStatus(int(id), 0).ExitStatus())
}
