package supervisor

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor/internal/rdtsc"
)

// loaderDir has the loader of programs, and ownLoaderDir is another name of the same length.
const loaderDir, ownLoaderDir = "/lib64/", "/own64/"

// likeLibc returns a function that makes a system call with the instructions of a C library.
func likeLibc(nr uint32, load string) func(a, b, c, d, e uintptr) int {
	const fromGo = "\x49\x89\xf0\x49\x89\xfa\x48\x89\xc7\x48\x89\xde\x48\x89\xca" // r8, r10, rdi, rsi, rdx = rsi, rdi, rax, rbx, rcx
	const spill = "\x89\x7c\x24\x08\x31\xff"                                      // [rsp+8], edi = edi, 0
	page := ok(unix.Mmap(-1, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_PRIVATE|unix.MAP_ANON))
	copy(page, fromGo+when(load != "", spill)+string(le.AppendUint32([]byte{0xb8}, nr))+load+syscallCode+"\xc3")
	closure := new(&page[0])
	return *(*func(a, b, c, d, e uintptr) int)(unsafe.Pointer(&closure))
}

func epollsLikeLibc() []func(a, b, c, d, e uintptr) int {
	return []func(a, b, c, d, e uintptr) int{likeLibc(unix.SYS_EPOLL_WAIT, ""), likeLibc(unix.SYS_EPOLL_PWAIT, "\x8b\x7c\x24\x08")}
}

var _ = addGuests(map[string]func(){"pid": pidGuest})

func pidGuest() {
	getpid, wrong := likeLibc(unix.SYS_GETPID, ""), 0
	for range 100 * mostFree { // as stops they would take ten virtual minutes
		wrong += when(getpid(0, 0, 0, 0, 0) != firstAfterInit, 1)
	}
	fmt.Println(wrong)
}

func TestGetpidNeedsNoStop(t *testing.T) {
	l := newLab(t, Config{Shortcuts: true, Patience: time.Second}, newDir(t))
	defer l.Close()
	if got := l.run("pid"); got != "0\n" || l.Now() > time.Second {
		t.Errorf("%q after %v", got, l.Now())
	}
}

func TestOnlyKnownCodeGetsAShortcut(t *testing.T) {
	for code, want := range map[string]bool{
		"\xb8\xca\x00\x00\x00":                 true,
		"\xb8\xca\x00\x00\x00\x8b\x7c\x24\x04": true,
		"\x41\xb8\xca\x00\x00\x00":             false, // mov r8d
		"\xb8\xcb\x00\x00\x00":                 false,
		"\xb8\xca\x00\x00\x00\x31\xff":         false,
	} {
		if _, got := parseSite(strings.Repeat("\x90", 10-len(code))+code, unix.SYS_FUTEX, 0); got != want {
			t.Errorf("% x: %v", code, got)
		}
	}
}

// counterGuest reads the time stamp counter by a function that the supervisor shortens, and by one that it must trap each time.
func counterGuest() {
	for _, after := range []string{paddings[0], "\x31\xc0"} {
		code := ok(unix.Mmap(-1, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_PRIVATE|unix.MAP_ANON))
		copy(code, rdtsc.Function+after)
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
