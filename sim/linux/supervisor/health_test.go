//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){
	"looks": func() {
		for {
			_, _, _ = unix.RawSyscall(unix.SYS_GETPPID, 0, 0, 0)
		}
	},
	"asks": func() {
		_, _, _ = unix.Syscall(unix.SYS_IO_URING_SETUP, 0, 0, 0)
		_ = unix.Setrlimit(unix.RLIMIT_CPU, &unix.Rlimit{Cur: 5, Max: 5})
		if os.Args[3] == "queue" {
			_, _, _ = unix.Syscall(unix.SYS_MSGGET, 0, 0, 0)
		}
		if os.Args[3] == "proc" {
			_, _ = os.ReadFile("/proc/diskstats")
			os.Exit(1)
		}
		for range when(os.Args[3] != "at once", 2*callsBeforeFailure) {
			_, _, _ = unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
		}
		fmt.Println("fails")
		os.Exit(1)
	},
})

func TestOnlyLikelyRefusalsExplainAFailure(t *testing.T) {
	for how, want := range map[string][]string{
		"at once": {"the system call io_uring_setup"},
		"later":   nil, // it has done without
		"proc":    {"the file /proc/diskstats"},
		"queue":   {"the system call msgget"},
	} {
		l := newLab(t, Config{}, newDir(t))
		_, _ = l.try("asks", how)
		var got []string
		for _, r := range l.Refusals() {
			got = append(got, r.What)
		}
		if !slices.Equal(got, want) || !slices.Equal(l.Refused(), want) {
			t.Errorf("%s: the suspects are %q of %q, want %q", how, got, l.Refused(), want)
		}
		if got := l.Ignored(); !slices.Equal(got, []string{"a limit of processor time (setrlimit)"}) {
			t.Errorf("%s: ignored: %q", how, got)
		}
		l.Close()
	}
}

func TestALoopOfCheapCallsIsNamed(t *testing.T) {
	l := newLab(t, Config{Patience: 100 * time.Millisecond}, newDir(t))
	defer l.Close()
	_, err := l.try("looks")
	if want := "in a loop of system calls that take no virtual time: getppid"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%v, want %q", err, want)
	}
}

func TestWorkThatReachesNewFilesIsNoLoop(t *testing.T) {
	th := &thread{}
	repeat := func(nr uint64, name func(i int) string) int {
		th.loop = loop{}
		for i := range 3 * mostSeen {
			th.nr, th.named = nr, name(i)
			th.noteCheapCall()
		}
		return th.loop.repeats
	}
	same := func(int) string { return "flag" }
	if n := repeat(unix.SYS_FACCESSAT, same); n < 2*mostSeen {
		t.Errorf("the same file counts as %d repeats", n)
	}
	if n := repeat(unix.SYS_FACCESSAT, func(i int) string { return fmt.Sprint(i) }) + repeat(unix.SYS_PWRITE64, same); n != 0 {
		t.Errorf("new files and writes count as %d repeats", n)
	}
}

func TestAnInterruptEndsAProgramThatComputes(t *testing.T) {
	l := newLab(t, Config{Patience: time.Hour}, newDir(t))
	defer l.Close()
	busy := make(chan Activity, 1)
	go func() {
		for l.Activity().Share < 0.5 {
			time.Sleep(watchEvery)
		}
		busy <- l.Activity()
		l.Interrupt()
	}()
	_, err := l.try("count")
	if a := <-busy; !errors.Is(err, ErrInterrupted) || a.Machine != "m" || a.Program != ok(os.Executable()) {
		t.Errorf("%v, while %+v", err, a)
	}
}

func TestAMachineHasLimitsForProcessesAndThreads(t *testing.T) {
	s := &Supervisor{}
	for _, c := range []struct {
		processes, threads int
		ended              bool
		want               string
	}{
		{mostProcesses - 1, 1, false, "<nil>"},
		{mostProcesses, 1, false, "the 1000 processes"},
		{2, mostThreads / 2, false, "the 8000 threads"},
		{mostZombies, 1, true, "30000 zombies"},
	} {
		p := &Process{m: &Machine{}, limits: defaultLimits(), ended: c.ended, threads: make([]*thread, c.threads)}
		p.m.processes, s.err = slices.Repeat([]*Process{p}, c.processes), nil
		err := s.guard(func() { (&thread{s: s, p: p}).mayStart(false) })
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestTheHostIsShortOfMemoryAtTheLimitOfAControlGroup(t *testing.T) {
	for version, f := range map[string]struct{ line, dir, limit, usage, cache string }{
		"1": {"4:memory:/job/step", "memory/job", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_inactive_file"},
		"2": {"0::/job/step", "job", "memory.max", "memory.current", "inactive_file"},
	} {
		root := t.TempDir()
		write := func(name string, text ...any) {
			_ = os.MkdirAll(filepath.Dir(root+name), 0o755)
			ok(0, os.WriteFile(root+name, fmt.Appendln(nil, text...), 0o644))
		}
		group := "/sys/fs/cgroup/" + f.dir + "/"
		write("/proc/self/cgroup", f.line)
		write("/proc/meminfo", "MemAvailable:", 16<<20, "kB")
		write(group+f.limit, 2000<<20)
		h := newHostMemory(root)
		write(group+f.usage, 1900<<20)
		if left, short := h.short(); left != 100<<20 || !short {
			t.Errorf("version %s: %s are left, short: %v", version, megabytes(left), short)
		}
		if _, short := newHostMemory(root).short(); short {
			t.Errorf("version %s: a run that has taken nothing is blamed", version)
		}
		write(group+"memory.stat", f.cache, 500<<20)
		if _, short := h.short(); short {
			t.Errorf("version %s: the page cache counts as used", version)
		}
	}
}
