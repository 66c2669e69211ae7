package bench

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// childAttributes keep Ctrl-C away from a child, and end the child if this process is killed.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// cpuSeconds returns the user and system time of a process, from its CPU clock (clock_getcpuclockid). /proc has only ticks.
func cpuSeconds(pid int) float64 {
	var t unix.Timespec
	if unix.ClockGettime(int32(^pid<<3|2), &t) != nil {
		return 0
	}
	return time.Duration(t.Nano()).Seconds()
}

// resetPeakMemory sets the peak to the present size. If that fails, the peak is that of the whole life of the process.
func resetPeakMemory(pid int) {
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0)
}

// peakMemory returns the largest resident size of a process, in bytes.
func peakMemory(pid int) int64 {
	kB, _ := strconv.ParseInt(strings.TrimSuffix(procLine(fmt.Sprintf("/proc/%d/status", pid), "VmHWM:"), " kB"), 10, 64)
	return kB << 10
}

// machineSeconds returns the CPU time of all cores: that in which they were busy or stolen, and the whole time.
func machineSeconds() (busy, all float64) {
	const idle, waiting, fields, ticks = 3, 4, 8, 100
	for i, text := range strings.Fields(procLine("/proc/stat", "cpu ")) {
		n, _ := strconv.ParseFloat(text, 64)
		if i < fields {
			all += n / ticks
		}
		if i < fields && i != idle && i != waiting {
			busy += n / ticks
		}
	}
	return busy, all
}

func processorName() string { return strings.TrimPrefix(procLine("/proc/cpuinfo", "model name"), ": ") }

// procLine returns the rest of the first line with a prefix, or "".
func procLine(file, prefix string) string {
	text, _ := os.ReadFile(file)
	_, rest, _ := strings.Cut("\n"+string(text), "\n"+prefix)
	rest, _, _ = strings.Cut(rest, "\n")
	return strings.TrimSpace(rest)
}

// newTicker returns a function that waits for the next tick. Go's timers wake up to a millisecond late on Linux, which would
// count as latency.
func newTicker(every time.Duration) (wait, stop func(), err error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, nil, err
	}
	f, t := os.NewFile(uintptr(fd), "timer"), unix.NsecToTimespec(every.Nanoseconds())
	if err := unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Interval: t, Value: t}, nil); err != nil {
		f.Close()
		return nil, nil, err
	}
	var count [8]byte
	return func() { _, _ = f.Read(count[:]) }, func() { f.Close() }, nil // the caller reads the clock itself
}
