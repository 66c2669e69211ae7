//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file has what the supervisor asks of the kernel about processes and the host's files, beside ptrace.go and memory.go. All
// of it goes through the tape.

// spawn starts the process of a command. It is stopped before its first instruction.
func (s *Supervisor) spawn(c Command) (program string, real int, err error) {
	for _, file := range c.candidates() {
		s.lookAt(file)
	}
	s.tape.do(func() { program, err = LookPath(c) })
	program = taped(&s.tape, func() string { return program })
	err = taped(&s.tape, func() error { return err })
	if err == nil {
		real, err = s.spawnFile(program, c)
	}
	return program, real, err
}

// spawnFile is spawn for a given file of the host.
func (s *Supervisor) spawnFile(program string, c Command) (real int, err error) {
	s.tape.ask(askNumber, bytesOf(&real), func() { real, err = forkExec(program, c) })
	return s.tape.id(real), taped(&s.tape, func() error { return err })
}

func forkExec(program string, c Command) (int, error) {
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer null.Close()
	real, err := syscall.ForkExec(program, c.Args, &syscall.ProcAttr{Dir: c.Dir, Env: c.Env, Files: []uintptr{null.Fd(), null.Fd(), null.Fd()},
		Sys: &syscall.SysProcAttr{Ptrace: true, Setsid: true, Pdeathsig: syscall.SIGKILL}})
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.ENOSYS) {
		return 0, &forbidden{"ptrace", err}
	} else if err != nil {
		return 0, fmt.Errorf("%s: %w", program, err)
	}
	wait(real)
	return real, nil
}

// takeOver sets up a process that spawn has started.
func (t *thread) takeOver() {
	t.s.tape.do(func() {
		check(unix.PtraceSetOptions(t.real, traceOptions))
		_ = unix.Prlimit(t.real, unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: mostFiles, Max: mostFiles}, nil) // else the host allows fewer
		_ = unix.Prlimit(t.real, unix.RLIMIT_CORE, &unix.Rlimit{}, nil)
		// Without memory the kernel kills programs first. The supervisor then survives, and can report that.
		_ = os.WriteFile(t.proc("oom_score_adj"), []byte("1000"), 0)
	})
}

// isChild reports whether the kernel still has a process. Otherwise another process may have its id.
func isChild(real int) bool {
	var info unix.Siginfo
	return unix.Waitid(unix.P_PID, real, &info, unix.WEXITED|unix.WNOHANG|unix.WNOWAIT|unix.WALL, nil) == nil
}

func (p *Process) existsInKernel() bool {
	return taped(&p.m.s.tape, func() bool { return isChild(p.real) })
}

// destroy kills the real process, and waits for the end of its threads.
func (p *Process) destroy() {
	p.m.s.tape.do(func() {
		if isChild(p.real) {
			_ = unix.Kill(p.real, unix.SIGKILL)
		}
		for _, t := range p.threads {
			if t.real != p.real {
				reap(t.real)
			}
		}
		reap(p.real)
	})
}

// reap waits for the end of a thread that was killed.
func reap(real int) {
	for id, status := wait(real); id == real && status.Stopped(); id, status = wait(real) {
	}
}

// raise sends a signal to the real thread. Its next stop shows whether it exists.
func (t *thread) raise(sig unix.Signal) {
	t.s.tape.do(func() { _ = unix.Tgkill(t.p.real, t.real, sig) })
}

// raise sends a signal to the real process.
func (p *Process) raise(sig unix.Signal) {
	p.m.s.tape.do(func() { _ = unix.Kill(p.real, sig) })
}

// poke writes to memory that may be read-only.
func (t *thread) poke(at uint64, b []byte) {
	t.p.noteWrite(len(b), 1)
	t.s.tape.do(func() {
		_, err := unix.PtracePokeText(t.real, uintptr(at), b)
		check(err)
	})
}

// robustList returns the address that the thread has given to set_robust_list, or 0.
func (t *thread) robustList() (head uint64) {
	t.s.tape.ask(askNumber, bytesOf(&head), func() {
		var size uint64
		_, _, _ = unix.RawSyscall(unix.SYS_GET_ROBUST_LIST, uintptr(t.real), uintptr(unsafe.Pointer(&head)), uintptr(unsafe.Pointer(&size)))
	})
	return head
}

// kernelLimit returns a limit of the real process.
func (p *Process) kernelLimit(resource int) unix.Rlimit {
	l := p.limits[resource]
	p.m.s.tape.ask(askNumber, bytesOf(&l), func() { _ = unix.Prlimit(p.real, resource, nil, &l) })
	return l
}

// limitInKernel sets a soft limit of the real process, as far as the host allows.
func (p *Process) limitInKernel(resource int, soft uint64) {
	l := p.kernelLimit(resource)
	l.Cur = min(soft, l.Max)
	p.m.s.tape.do(func() { _ = unix.Prlimit(p.real, resource, &l, nil) })
}

// proc returns the path of a file that the host has about the thread.
func (t *thread) proc(name string) string { return fmt.Sprintf("/proc/%d/%s", t.real, name) }

// kernelMaps returns the kernel's list of the mappings of the process.
func (t *thread) kernelMaps() string {
	return taped(&t.s.tape, func() string {
		maps, err := os.ReadFile(t.proc("maps"))
		check(err)
		return string(maps)
	})
}

// kernelInfo returns a number that the kernel has about an open descriptor, such as "pos:".
func (t *thread) kernelInfo(fd int, key string, base int) (n int64) {
	t.s.tape.ask(askNumber, bytesOf(&n), func() {
		info, err := os.ReadFile(t.proc("fdinfo/" + strconv.Itoa(fd)))
		check(err)
		_, rest, _ := bytes.Cut(info, []byte(key))
		line, _, _ := bytes.Cut(rest, []byte("\n"))
		n, _ = strconv.ParseInt(string(bytes.TrimSpace(line)), base, 64)
	})
	return n
}

// descriptors returns the descriptors that the kernel has for the process.
func (t *thread) descriptors() []int {
	return taped(&t.s.tape, func() (fds []int) {
		for _, name := range t.s.hostNames(t.proc("fd")) {
			fd, _ := strconv.Atoi(name)
			fds = append(fds, fd)
		}
		slices.Sort(fds)
		return fds
	})
}

// executable returns the path of the program that the thread has loaded. For a script that is its interpreter.
func (t *thread) executable(file string) string {
	if exe := t.s.hostLink(t.proc("exe")); !t.p.m.hasRoot() && exe != "" && !strings.HasPrefix(exe, "/memfd:") {
		return exe
	}
	return t.p.m.paths().Real(file)
}

// hostStat is lstat. The mode is 0 if there is no such file.
func (s *Supervisor) hostStat(path string) (st unix.Stat_t) {
	s.tape.ask(askSize, bytesOf(&st), func() { _ = unix.Lstat(path, &st) })
	return st
}

// hostAllows is access.
func (s *Supervisor) hostAllows(path string, use uint32) (ok bool) {
	s.tape.ask(askNumber, bytesOf(&ok), func() { ok = unix.Access(path, use) == nil })
	return ok
}

// hostLink returns the target of a symbolic link, or "".
func (s *Supervisor) hostLink(path string) string {
	return taped(&s.tape, func() string {
		target, _ := os.Readlink(path)
		return target
	})
}

// hostNames returns the entries of a directory.
func (s *Supervisor) hostNames(dir string) []string {
	return taped(&s.tape, func() (names []string) {
		entries, _ := os.ReadDir(dir)
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names
	})
}

// hostRead returns up to n bytes of a regular file.
func (s *Supervisor) hostRead(path string, at int64, n int) (b []byte, no unix.Errno) {
	b = make([]byte, max(min(int64(n), s.hostStat(path).Size-at), 0))
	n = s.tape.fill(b, func() int {
		file, err := os.Open(path)
		if err != nil {
			no = unix.EIO
			return 0
		}
		defer file.Close()
		n, _ := file.ReadAt(b, at)
		return n
	})
	s.tape.keep(askNumber, bytesOf(&no))
	return b[:n], no
}
