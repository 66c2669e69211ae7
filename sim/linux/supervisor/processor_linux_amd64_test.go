package supervisor

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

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
