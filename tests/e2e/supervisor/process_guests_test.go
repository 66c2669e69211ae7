//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

var _ = addGuests(map[string]func(){
	"jobs": jobsGuest, "orphans": orphansGuest, "parent": parentGuest, "pidfd": pidfdGuest, "queued": queuedGuest, "robust": robustGuest,
	"semaphores": semaphoresGuest, "take": takeGuest, "limits": limitsGuest, "cpu": cpuGuest, "arguments": argumentsGuest,
	"counter": counterGuest, "programs": programsGuest, "flush": flushGuest,
})

func TestProcessesAreAsOnLinux(t *testing.T) {
	sameAsLinux(t, "jobs", "orphans", "pidfd", "queued", "robust", "semaphores", "limits", "cpu", "arguments", "counter", "programs")
}

// sleeper starts a child, and waits until it runs.
func sleeper(attr *syscall.SysProcAttr) *exec.Cmd {
	cmd := self("sleep")
	cmd.SysProcAttr = attr
	out := ok(cmd.StdoutPipe())
	ok(0, cmd.Start())
	ok(out.Read(make([]byte, 10)))
	return cmd
}

func waitStatus(id, options int) (status unix.WaitStatus) {
	for {
		_, err := unix.Wait4(id, &status, options, nil)
		if err != unix.EINTR {
			return ok(status, err)
		}
	}
}

func jobsGuest() {
	id := sleeper(&syscall.SysProcAttr{Setpgid: true}).Process.Pid
	for _, sig := range []unix.Signal{unix.SIGSTOP, unix.SIGTSTP} {
		say("stop", unix.Kill(id, sig))
		fmt.Println(waitStatus(id, unix.WUNTRACED).StopSignal())
		say("continue", unix.Kill(id, unix.SIGCONT))
		fmt.Println(waitStatus(id, unix.WCONTINUED).Continued())
	}
	say("stop", unix.Kill(id, unix.SIGSTOP))
	waitStatus(id, unix.WUNTRACED)
	say("terminate", unix.Kill(id, unix.SIGTERM))
	time.Sleep(50 * time.Millisecond)
	fmt.Println("a stopped process gets no signal:", ok(unix.Wait4(id, nil, unix.WNOHANG, nil)) == 0)
	say("another group after exec", unix.Setpgid(id, id))
	say("continue", unix.Kill(id, unix.SIGCONT))
	fmt.Println(waitStatus(id, 0).Signal())
}

func parentGuest() {
	runtime.LockOSThread()
	fmt.Println(sleeper(&syscall.SysProcAttr{Pdeathsig: unix.SIGTERM}).Process.Pid)
}

func orphansGuest() {
	say("subreaper", unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0))
	var id int
	ok(fmt.Sscan(string(ok(self("parent").Output())), &id))
	fmt.Println("the orphan has died of", waitStatus(id, 0).Signal())
}

func pidfdGuest() {
	id := sleeper(nil).Process.Pid
	fd := ok(unix.PidfdOpen(id, 0))
	events := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
	fmt.Println("ready:", ok(unix.Poll(events, 0)))
	say("signal", unix.PidfdSendSignal(fd, unix.SIGKILL, nil, 0))
	for events[0].Revents == 0 {
		_, _ = unix.Poll(events, -1)
	}
	var info unix.Siginfo
	say("wait", unix.Waitid(unix.P_PIDFD, fd, &info, unix.WEXITED, nil))
	fmt.Println("code:", info.Code)
	say("signal after the end", unix.PidfdSendSignal(fd, unix.SIGKILL, nil, 0))
}

// raw makes a system call whose last argument is a pointer.
func raw[T any](nr uintptr, last *T, args ...uintptr) (int, error) {
	var a [6]uintptr
	var pin runtime.Pinner
	pin.Pin(last)
	defer pin.Unpin()
	a[copy(a[:], args)] = uintptr(unsafe.Pointer(last))
	n, _, no := unix.Syscall6(nr, a[0], a[1], a[2], a[3], a[4], a[5])
	return int(n), when[error](no != 0, no)
}

func queuedGuest() {
	runtime.LockOSThread()
	const realTime, byQueue = 40, -1
	set := unix.Sigset_t{Val: [16]uint64{1<<(realTime-1) | 1<<(unix.SIGUSR1-1)}}
	say("block", unix.PthreadSigmask(unix.SIG_BLOCK, &set, nil))
	for value := range uint64(3) {
		for _, sig := range []uintptr{realTime, uintptr(unix.SIGUSR1)} {
			ok(raw(unix.SYS_RT_TGSIGQUEUEINFO, &siginfo{code: byQueue, value: value}, uintptr(os.Getpid()), uintptr(unix.Gettid()), sig))
		}
	}
	var got [8]unix.SignalfdSiginfo
	n := ok(unix.Read(ok(unix.Signalfd(-1, &set, 0)), bytesOf(&got)))
	for _, info := range got[:n/128] {
		fmt.Println(info.Signo, info.Int)
	}
}

// The kernel keeps the addresses of these.
var robust struct {
	head, entry [3]uintptr
	word        uint32
}

func robustGuest() {
	held := make(chan bool)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		robust.head = [3]uintptr{uintptr(unsafe.Pointer(&robust.entry)), unsafe.Sizeof(robust.entry)}
		robust.entry[0] = uintptr(unsafe.Pointer(&robust.head))
		_, _, _ = unix.Syscall(unix.SYS_SET_ROBUST_LIST, robust.entry[0], robustHeadSize, 0)
		atomic.StoreUint32(&robust.word, uint32(unix.Gettid())|futexWaiters)
		held <- true
		time.Sleep(20 * time.Millisecond)
	}()
	<-held
	futex := func(op, value uintptr) error {
		_, _, no := unix.Syscall6(unix.SYS_FUTEX, uintptr(unsafe.Pointer(&robust.word)), op, value, 0, 0, 0)
		return when[error](no != 0, no)
	}
	for word := atomic.LoadUint32(&robust.word); word&futexOwnerDied == 0; word = atomic.LoadUint32(&robust.word) {
		_ = futex(futexOpWait, uintptr(word))
	}
	fmt.Printf("%#x\n", robust.word)

	robust.word = 0
	say("lock", futex(futexOpLock, 0))
	say("lock again", futex(futexOpLock, 0))
	go func() {
		runtime.LockOSThread()
		say("unlock by another thread", futex(futexOpUnlock, 0))
		held <- true
		ok(0, futex(futexOpLock, 0))
		held <- int(atomic.LoadUint32(&robust.word)&futexOwner) == unix.Gettid()
	}()
	<-held
	time.Sleep(20 * time.Millisecond)
	say("unlock", futex(futexOpUnlock, 0))
	fmt.Println("the waiter has the lock:", <-held)
}

func changeSemaphore(id uintptr, change, flags int16) error {
	op := [3]int16{0, change, flags}
	for {
		_, _, no := unix.Syscall(unix.SYS_SEMOP, id, uintptr(unsafe.Pointer(&op)), 1)
		if no != unix.EINTR {
			return when[error](no != 0, no)
		}
	}
}

func takeGuest() {
	var id uintptr
	ok(fmt.Sscan(os.Args[3], &id))
	say("take", changeSemaphore(id, -1, semaphoreUndo))
	_, _ = io.Copy(io.Discard, os.Stdin)
	time.Sleep(20 * time.Millisecond)
}

func semaphoresGuest() {
	id, _, _ := unix.Syscall(unix.SYS_SEMGET, unix.IPC_PRIVATE, 1, 0o600)
	say("give", changeSemaphore(id, 1, 0))
	child := self("take", fmt.Sprint(id))
	in, out := ok(child.StdinPipe()), ok(child.StdoutPipe())
	say("start", child.Start())
	fmt.Print(ok(bufio.NewReader(out).ReadString('\n')))
	say("while the child has it", changeSemaphore(id, -1, unix.IPC_NOWAIT))
	_ = in.Close()
	say("after its end", changeSemaphore(id, -1, 0))
	var status [16]uint64
	ok(raw(unix.SYS_SEMCTL, &status, id, 0, unix.IPC_STAT))
	fmt.Println("the number of semaphores is word", slices.Index(status[6:], 1), "after the permissions")
	_, _, _ = unix.Syscall(unix.SYS_SEMCTL, id, 0, unix.IPC_RMID)
	say("after the removal", changeSemaphore(id, 1, 0))
}

func limitsGuest() {
	say("lower", unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 40, Max: 50}))
	say("soft above hard", unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 60, Max: 50}))
	fmt.Print(string(ok(exec.Command("sh", "-c", "ulimit -n").Output())))
	last := 0
	for {
		fd, err := unix.Dup(1)
		if err != nil {
			say(fmt.Sprint("after descriptor ", last), err)
			return
		}
		last = fd
	}
}

func cpuGuest() {
	used := func() time.Duration {
		var now unix.Timespec
		ok(0, unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &now))
		return time.Duration(now.Nano())
	}
	before := used()
	time.Sleep(200 * time.Millisecond)
	fmt.Println("a sleep uses no processor:", used()-before < 100*time.Millisecond)
	for used()-before < 30*time.Millisecond {
		continue
	}
	var usage unix.Rusage
	say("usage", unix.Getrusage(unix.RUSAGE_SELF, &usage))
	fmt.Println("a loop does:", time.Duration(usage.Utime.Nano()+usage.Stime.Nano()) >= 20*time.Millisecond)
}

func argumentsGuest() {
	const badAddress = 8
	for _, c := range []struct {
		what string
		call [4]uintptr
	}{
		{"uname without a buffer", [4]uintptr{unix.SYS_UNAME}},
		{"sleep with a bad address", [4]uintptr{unix.SYS_NANOSLEEP, badAddress}},
		{"random bytes to a bad address", [4]uintptr{unix.SYS_GETRANDOM, badAddress, 4}},
		{"an unknown clock", [4]uintptr{unix.SYS_CLOCK_GETRES, 99}},
		{"an unknown limit", [4]uintptr{unix.SYS_PRLIMIT64, 0, 99}},
		{"an unknown signal", [4]uintptr{unix.SYS_TKILL, uintptr(unix.Gettid()), 99}},
		{"an unknown timer", [4]uintptr{unix.SYS_TIMER_DELETE, 99}},
		{"an unknown option of wait", [4]uintptr{unix.SYS_WAIT4, 0, 0, 0x100}},
		{"a wait without children", [4]uintptr{unix.SYS_WAIT4}},
		{"an unknown call", [4]uintptr{400}},
	} {
		_, _, no := unix.Syscall6(c.call[0], c.call[1], c.call[2], c.call[3], 0, 0, 0)
		say(c.what, no)
	}
	say("a second of nanoseconds", unix.Nanosleep(&unix.Timespec{Nsec: 1e9}, nil))
	_, err := unix.Write(ok(unix.Eventfd(0, 0)), []byte("short"))
	say("a short count", err)
}

func programsGuest() {
	shell := ok(os.ReadFile("/bin/sh"))
	for name, text := range map[string]string{"shell": string(shell), "inner": "#!./shell -e\necho $0 $@\n", "outer": "#! ./inner\tan option \n", "junk": "junk"} {
		ok(0, os.WriteFile(name, []byte(text), 0o777))
	}
	fmt.Print(string(ok(exec.Command("./outer", "argument").Output())))
	say("no program", exec.Command("./junk").Run())
	fd := ok(unix.MemfdCreate("shell", 0))
	ok(unix.Write(fd, shell))
	fmt.Print(string(ok(exec.Command(fmt.Sprint("/proc/self/fd/", fd), "-c", "echo from memory").Output())))
}

func flushGuest() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	time.Sleep(time.Second)
	fmt.Println("flushed")
}

func TestTheCommandsOfAShellGetTheSignalOfAStopFirst(t *testing.T) {
	for script, want := range map[string]string{
		"APP || exit 1":                    "flushed",
		"while true; do APP; done":         "flushed",
		"sh -c 'APP; exit' | sort":         "", // sort dies of the signal, too
		"sh -c 'APP; exit'; exit":          "flushed",
		"trap 'echo own' TERM; APP & wait": "own",
	} {
		l := newLab(t, supervisor.Config{}, newDir(t))
		output, ended := "", false
		p := ok(l.m.Start(supervisor.Command{Args: []string{"/bin/sh", "-c", strings.Replace(script, "APP", strings.Join(self("flush").Args, " "), 1)}, Dir: l.dir,
			Env: []string{"PATH=/usr/bin:/bin"}, Output: func(fd int, line string) { output += when(fd == 1, line) }, Exited: func(supervisor.Status) { ended = true }}))
		runUntil := func(end time.Duration) {
			for l.Next() < end && !ended {
				l.AdvanceTo(l.Next())
				ok(0, l.Step())
			}
		}
		runUntil(time.Second)
		p.SignalService(syscall.SIGTERM)
		runUntil(time.Minute)
		if output != want || !ended {
			t.Errorf("%s: it prints %q, want %q; it has ended: %v", script, output, want, ended)
		}
		l.Close()
	}
}
