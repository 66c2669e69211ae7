//go:build linux && (amd64 || arm64)

package supervisor

import (
	"os"
	"strconv"
	"sync"
	"syscall"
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
	cpu, claim := chooseProcessor(&allowed, int(here))
	if cpu < 0 {
		return func() {}
	}
	one.Set(cpu)
	pinned.Set(cpu)
	_ = unix.SchedSetaffinity(0, &one) // only speed depends on it
	thread := unix.Gettid()
	return sync.OnceFunc(func() {
		pinned.Lock()
		defer pinned.Unlock()
		pinned.Clear(cpu)
		_ = claim.Close()
		if unix.Gettid() == thread { // its next supervisor may need another processor
			_ = unix.SchedSetaffinity(0, &allowed)
		}
	})
}

// chooseProcessor returns one that has no supervisor of this process, or -1. It prefers one that it can claim, because two commands
// on one processor have half of their speed, however many others are idle.
func chooseProcessor(allowed *unix.CPUSet, first int) (int, *os.File) {
	const most = 1024
	shared := -1
	for i := range most {
		cpu := (first + i) % most
		if !allowed.IsSet(cpu) || pinned.IsSet(cpu) {
			continue
		}
		claim := claimProcessor(cpu)
		if claim != nil {
			return cpu, claim
		}
		if shared < 0 {
			shared = cpu
		}
	}
	return shared, nil
}

// claimProcessor returns nil if another process has claimed a processor. A claim is the name of a socket that never listens, so it
// needs no file and ends with its process.
func claimProcessor(cpu int) *os.File {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	err = unix.Bind(fd, &unix.SockaddrUnix{Name: "@trial-processor-" + strconv.Itoa(cpu)})
	if err != nil {
		_ = unix.Close(fd)
		return nil
	}
	return os.NewFile(uintptr(fd), "claim of a processor")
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

// muteStops asks the kernel to send no SIGCHLD when a child stops. Else Go's signal handler would run at each system call of
// a program. The end of a child still sends the signal. Only speed depends on it.
func muteStops() {
	const noChildStop = 1 // SA_NOCLDSTOP
	var action struct{ handler, flags, restorer, mask uint64 }
	const signal, maskSize = uintptr(unix.SIGCHLD), unsafe.Sizeof(action.mask)
	if _, _, no := unix.RawSyscall6(unix.SYS_RT_SIGACTION, signal, 0, uintptr(unsafe.Pointer(&action)), maskSize, 0, 0); no == 0 {
		action.flags |= noChildStop
		_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, signal, uintptr(unsafe.Pointer(&action)), 0, maskSize, 0, 0)
	}
}

// timerSlack is small beside watchEvery.
const timerSlack = 5 * milli

// RelaxTimers lets the timers of this process expire some milliseconds late, until restore is called. Go's monitor thread else wakes
// each 20 µs while a supervisor waits for programs. A build with cgo needs CAP_SYS_NICE for this. Only speed depends on it.
func RelaxTimers() (restore func()) {
	before, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	setTimerSlack(timerSlack)
	return func() { setTimerSlack(int64(before)) }
}

func setTimerSlack(ns int64) {
	_, _, no := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(ns), 0)
	if no == 0 {
		return
	}
	threads, _ := os.ReadDir("/proc/self/task")
	for _, t := range threads {
		_ = os.WriteFile("/proc/"+t.Name()+"/timerslack_ns", strconv.AppendInt(nil, ns, 10), 0)
	}
}
