//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){"wake-ups": wakeUpsGuest, "empty epoll": emptyEpollGuest})

// These do not move, as variables on a stack may.
var (
	futexWords [4]uint32
	oneEvent   [1]unix.EpollEvent
)

const repeats = 200

func wakeUpsGuest() {
	futex := likeLibc(unix.SYS_FUTEX, "")
	word := func(i int) uintptr { return uintptr(unsafe.Pointer(&futexWords[i])) }
	wake := func(at uintptr) int { return futex(at, futexOpWake|futexPrivate, 1, 0, 0) }
	for i := 1; i < len(futexWords); i++ {
		go func() { _, _, _ = unix.Syscall6(unix.SYS_FUTEX, word(i), futexOpWait|futexPrivate, 0, 0, 0, 0) }()
	}
	time.Sleep(time.Second)
	for begin := time.Now(); time.Since(begin) < 5*time.Millisecond; { // until Go's monitor thread wakes rarely
	}
	woken := 0
	for range repeats {
		woken += wake(word(0))
	}
	fmt.Println(woken, wake(word(0)+1), futex(word(0), futexOpWait|futexPrivate, 1, 0, 0))
	for i := 1; i < len(futexWords); i++ {
		for range 20 {
			wake(word(0))
		}
		fmt.Println(wake(word(i)), wake(word(i)))
	}
}

// watchCounter returns an epoll instance that watches an eventfd.
func watchCounter(value uint) (instance, counter int) {
	instance, counter = ok(unix.EpollCreate1(0)), ok(unix.Eventfd(value, 0))
	ok(0, unix.EpollCtl(instance, unix.EPOLL_CTL_ADD, counter, &unix.EpollEvent{Events: unix.EPOLLIN}))
	return instance, counter
}

func emptyEpollGuest() {
	for _, call := range epollsLikeLibc() {
		empty, counter := watchCounter(0)
		full, _ := watchCounter(1)
		wait := func(fd, room, ms int) int {
			return call(uintptr(fd), uintptr(unsafe.Pointer(&oneEvent)), uintptr(room), uintptr(ms), 0)
		}
		timeOut := func() {
			for wait(empty, 1, 1) != 0 { // Go's signals interrupt it
			}
		}
		look := func(fd, room int) int {
			timeOut()
			return wait(fd, room, 0)
		}
		found := 0
		for range repeats {
			found += look(empty, 1)
			ok(unix.Write(counter, words(0))) // it keeps the waits short
		}
		fmt.Print(found, look(full, 1), look(-1, 1), look(empty, 0), look(empty, 1<<30), " ")
		timeOut()
		ok(unix.Write(counter, words(1)))
		fmt.Println(wait(empty, 1, 0))
	}
}

func TestShortcutsSaveStopsAndKeepResults(t *testing.T) {
	for _, x := range []struct {
		guest, want string
		calls       []string
	}{
		{"wake-ups", "0 -22 -11\n1 0\n1 0\n1 0\n", []string{"futex"}},
		{"empty epoll", "0 1 -9 -22 -22 1\n0 1 -9 -22 -22 1\n", []string{"epoll_wait", "epoll_pwait"}},
	} {
		dir := newDir(t)
		run := func(shortcuts bool) (stops int, hash uint64) {
			count := func(e Event) { stops += when(slices.Contains(x.calls, e.Call), 1) }
			l := newLab(t, Config{Seed: 1, Shortcuts: shortcuts, Trace: count}, dir)
			defer l.Close()
			if got := l.run(x.guest); got != x.want {
				t.Errorf("%s, shortcuts %v: %q, want %q", x.guest, shortcuts, got, x.want)
			}
			return stops, l.Hash()
		}
		all, _ := run(false)
		fewer, hash := run(true)
		if all-fewer < len(x.calls)*repeats*2/3 {
			t.Errorf("%s: %d stops without shortcuts, and %d with them", x.guest, all, fewer)
		}
		if _, again := run(true); again != hash {
			t.Errorf("%s: hash %x, and then %x", x.guest, hash, again)
		}
	}
}

func TestShortcutsAreClosedWhereAnotherThreadCouldRun(t *testing.T) {
	l := newLab(t, Config{Shortcuts: true}, newDir(t))
	defer l.Close()
	p := &Process{m: l.m}
	first, other := p.newThread(0), p.newThread(0)
	l.shared.clock.limit = uptime + slice
	open := func() bool {
		first.setHints()
		return l.shared.hints().until > uptime
	}
	if open() {
		t.Error("open beside a ready thread")
	}
	other.park(callTakes)
	if open() {
		t.Error("open, although a thread wakes during the call")
	}
	other.park(second)
	if !open() {
		t.Error("closed beside a thread that sleeps")
	}
	l.m.Stall(1, time.Second, nil)
	if open() {
		t.Error("open before a stall")
	}
}
