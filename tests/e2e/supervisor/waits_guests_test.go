//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// These guests use the files for which programs wait: pipes, locks and inotify.
var _ = addGuests(map[string]func(){
	"pipes": asUser(pipesGuest), "named pipes": asUser(namedPipesGuest), "sigio": sigioGuest, "locks": locksGuest, "locker": lockerGuest, "inotify": inotifyGuest,
})

func newPipeEnds(flags int) (ends [2]int) {
	must(unix.Pipe2(ends[:], flags|unix.O_CLOEXEC))
	return ends
}

func readiness(fd int) string {
	list := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN | unix.POLLOUT}}
	ok(unix.Poll(list, 0))
	return fmt.Sprintf("%#x", list[0].Revents)
}

func pipesGuest() {
	p, b := newPipeEnds(unix.O_NONBLOCK), make([]byte, 1<<17)
	size := func(command, n int) string { return fmt.Sprint(unix.FcntlInt(uintptr(p[1]), command, n)) }
	fmt.Println(readiness(p[0]), readiness(p[1]), errorOf(unix.Write(p[0], b)), errorOf(unix.Read(p[1], b)), unix.Fsync(p[0]), errorOf(unix.Seek(p[0], 0, 0)))
	fmt.Println(ok(unix.Write(p[1], b[:100])), ok(unix.Write(p[1], b)), ok(unix.IoctlGetInt(p[0], fionread)), readiness(p[0]), readiness(p[1]))
	fmt.Println(size(unix.F_GETPIPE_SZ, 0), size(unix.F_SETPIPE_SZ, 1), ok(unix.Read(p[0], b)), size(unix.F_SETPIPE_SZ, 5000), size(unix.F_SETPIPE_SZ, 1<<30))
	fmt.Println("a small write is not split:", ok(unix.Write(p[1], b[:3000])), ok(unix.Write(p[1], b[:3000])), errorOf(unix.Write(p[1], b[:3000])),
		ok(unix.Write(p[1], b[:1000])))
	again := openFile(fmt.Sprint("/dev/fd/", p[0]), unix.O_WRONLY)
	fmt.Println(fstatOf(again).Ino == fstatOf(p[0]).Ino, fstatOf(p[0]).Mode == unix.S_IFIFO|0o600, unix.Close(p[1]), readiness(p[0]))
	fmt.Println(unix.Close(again), readiness(p[0]), ok(unix.Read(p[0], b)), readiness(p[0]), ok(unix.Read(p[0], b)))

	p = newPipeEnds(unix.O_DIRECT)
	fmt.Println("packets:", ok(unix.Write(p[1], b[:5])), ok(unix.Write(p[1], b[:7])), ok(unix.Read(p[0], b[:2])), ok(unix.Read(p[0], b)))
	fmt.Println(unix.Close(p[0]), readiness(p[1]), errorOf(unix.Write(p[1], b)))
}

// interrupted returns the error of a call that waits until a signal arrives whose handler does not restart calls.
func interrupted(call func() error) error {
	runtime.LockOSThread()
	var action [4]uint64
	at := addressOf(&action)
	must(rawCall(unix.SYS_RT_SIGACTION, uintptr(unix.SIGUSR2), 0, at, 8))
	action[1] &^= saRestart
	must(rawCall(unix.SYS_RT_SIGACTION, uintptr(unix.SIGUSR2), at, 0, 8))
	thread := unix.Gettid()
	time.AfterFunc(100*time.Millisecond, func() { _ = unix.Tgkill(os.Getpid(), thread, unix.SIGUSR2) })
	return call()
}

func namedPipesGuest() {
	must(unix.Mkfifo("fifo", 0o600))
	say("no reader", tryOpen("fifo", unix.O_WRONLY|unix.O_NONBLOCK))
	say("a signal ends the wait", interrupted(func() error { return tryOpen("fifo", unix.O_RDONLY) }))
	say("no reader", tryOpen("fifo", unix.O_WRONLY|unix.O_NONBLOCK))
	reader := openFile("fifo", unix.O_NONBLOCK)
	fmt.Println(readiness(reader), ok(unix.Read(reader, make([]byte, 1))), os.WriteFile("fifo", []byte("dropped"), 0), readiness(reader), unix.Close(reader))
	for _, delays := range [][2]time.Duration{{0, 20}, {20, 0}} {
		time.AfterFunc(delays[0]*time.Millisecond, func() { must(os.WriteFile("fifo", []byte("through"), 0)) })
		time.Sleep(delays[1] * time.Millisecond)
		fmt.Println(string(ok(os.ReadFile("fifo"))))
	}
	both := openFile("fifo", unix.O_RDWR)
	fmt.Println(os.Remove("fifo"), ok(unix.Write(both, []byte("x"))), readiness(both), fstatOf(both).Mode == unix.S_IFIFO|0o600)
}

func sigioGuest() {
	got := make(chan os.Signal, 1)
	signal.Notify(got, unix.SIGIO)
	pair, p := ok(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)), newPipeEnds(0)
	say("FIOASYNC", unix.IoctlSetPointerInt(pair[0], fioasync, 1))
	ok(unix.FcntlInt(uintptr(p[0]), unix.F_SETFL, unix.O_ASYNC))
	for _, ends := range [][2]int{pair, p} {
		ok(unix.FcntlInt(uintptr(ends[0]), unix.F_SETOWN, os.Getpid()))
		ok(unix.Write(ends[1], []byte("x")))
		fmt.Println(<-got, ok(unix.FcntlInt(uintptr(ends[0]), unix.F_GETOWN, 0)) == os.Getpid(), ok(unix.FcntlInt(uintptr(ends[0]), unix.F_GETFL, 0))&unix.O_ASYNC != 0)
	}
}

func setRange(fd, command int, kind int16, start, n int64) error {
	return unix.FcntlFlock(uintptr(fd), command, &unix.Flock_t{Type: kind, Start: start, Len: n})
}

// lockerGuest holds some locks, and waits for one of its parent.
func lockerGuest() {
	fd := openFile("old/b", unix.O_RDWR)
	must(setRange(fd, unix.F_SETLK, unix.F_WRLCK, 10, 20), setRange(fd, unix.F_SETLK, unix.F_UNLCK, 15, 5), unix.Flock(openFile("old", 0), unix.LOCK_EX))
	fmt.Println("locked")
	must(setRange(fd, unix.F_SETLKW, unix.F_WRLCK, 0, 1))
}

func locksGuest() {
	whole := ok(os.Getwd()) + "/old/a"
	a, b := openFile(whole, 0), openFile(whole, 0)
	fmt.Println(unix.Flock(a, unix.LOCK_SH), unix.Flock(b, unix.LOCK_SH), unix.Flock(a, unix.LOCK_EX|unix.LOCK_NB), unix.Flock(b, unix.LOCK_EX|unix.LOCK_NB))
	say("a signal ends the wait", interrupted(func() error { return unix.Flock(a, unix.LOCK_SH) }))
	copied := ok(unix.Dup(b))
	fmt.Println(unix.Close(b), unix.Flock(a, unix.LOCK_EX|unix.LOCK_NB), unix.Close(copied), unix.Flock(a, unix.LOCK_EX|unix.LOCK_NB))
	fmt.Println(setRange(a, unix.F_SETLK, unix.F_WRLCK, 0, 0), setRange(a, unix.F_SETLK, unix.F_RDLCK, -1, 0), setRange(a, unix.F_SETLK, unix.F_RDLCK, 2, math.MaxInt64))

	fd, other := openFile("old/b", unix.O_RDWR), openFile("old/b", unix.O_RDWR)
	must(setRange(fd, unix.F_SETLK, unix.F_WRLCK, 0, 1), setRange(fd, unix.F_OFD_SETLK, unix.F_RDLCK, 100, 0))
	child := exec.Command("/proc/self/exe", guestFlag, "locker")
	lines := bufio.NewReader(ok(child.StdoutPipe()))
	must(child.Start())
	ok(lines.ReadString('\n'))
	for _, start := range []int64{0, 15, 40} {
		l := unix.Flock_t{Type: unix.F_WRLCK, Start: start, Len: 70}
		must(unix.FcntlFlock(uintptr(other), unix.F_OFD_GETLK, &l))
		fmt.Println(l.Type, l.Start, l.Len, map[int]string{os.Getpid(): "self", child.Process.Pid: "child", -1: "file"}[int(l.Pid)])
	}
	time.Sleep(200 * time.Millisecond)
	dir := openFile("old", 0)
	fmt.Println(setRange(fd, unix.F_SETLK, unix.F_RDLCK, 12, 1), setRange(fd, unix.F_SETLKW, unix.F_RDLCK, 12, 1), unix.Flock(dir, unix.LOCK_SH|unix.LOCK_NB))
	say("any close releases the locks of the process", unix.Close(other))
	fmt.Println(unix.Flock(dir, unix.LOCK_SH), child.Wait(), setRange(fd, unix.F_SETLK, unix.F_WRLCK, 0, 50))
}

func inotifyGuest() {
	fd := ok(unix.InotifyInit1(unix.IN_NONBLOCK))
	watch := func(name string, mask uint32) int { return ok(unix.InotifyAddWatch(fd, name, mask)) }
	show := func(what string, err error) {
		must(err)
		size, b := ok(unix.IoctlGetInt(fd, fionread)), make([]byte, 4096)
		n, _ := unix.Read(fd, b)
		fmt.Print(what, " ", size)
		for b = b[:max(n, 0)]; len(b) > 0; b = b[16+le.Uint32(b[12:]):] {
			fmt.Printf(", %d %#x %v %s", le.Uint32(b), le.Uint32(b[4:]), le.Uint32(b[8:]) != 0, strings.Trim(string(b[16:16+le.Uint32(b[12:])]), "\x00"))
		}
		fmt.Println()
	}
	watch("old", unix.IN_ALL_EVENTS)
	show("create", os.WriteFile("old/new", []byte("x"), 0o666))
	fmt.Println(watch("old/new", unix.IN_ALL_EVENTS), watch("old/a", unix.IN_OPEN|unix.IN_ONESHOT), errorOf(unix.InotifyAddWatch(fd, "old/a", unix.IN_OPEN|unix.IN_ONLYDIR)))
	show("read", errorOf(os.ReadFile(ok(os.Getwd())+"/old/a")))
	show("write", os.WriteFile("old/new", []byte("y"), 0o666))
	show("chmod", os.Chmod("old/new", 0o600))
	show("truncate", os.Truncate("old/new", 0))
	show("link", os.Link("old/new", "second"))
	show("unlink", os.Remove("second"))
	show("rename", os.Rename("old/new", "old/b"))
	show("replace", os.Rename("old/a", "old/b"))
	show("mkdir", os.Mkdir("old/sub", 0o777))
	watch("old/sub", unix.IN_ALL_EVENTS)
	watch("old/b", unix.IN_ALL_EVENTS)
	show("rmdir", unix.Rmdir("old/sub"))
	show("delete", os.Remove("old/b"))
	time.AfterFunc(10*time.Millisecond, func() { must(errorOf(unix.InotifyRmWatch(fd, 1))) })
	for readiness(fd) == "0x0" {
		_, _ = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, -1)
	}
	say("a small buffer", errorOf(unix.Read(fd, make([]byte, 8))))
	show("remove the watch", nil)
}
