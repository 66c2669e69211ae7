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
