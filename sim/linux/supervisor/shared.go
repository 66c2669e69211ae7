//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// All programs share a few pages with the supervisor, at sharedAt. One copy is enough, because one thread runs at a time.
const (
	pageSize   = 0x1000
	syscallOff = 0x900  // an instruction for a system call; before it is the library of vdso
	clockOff   = 0x1000 // a clockPage
	scratchOff = 0x2000 // arguments that the supervisor gives to system calls
	sharedSize = 0x20000
)

// clockPage is what the programs read in place of the clock. Each reading adds clockTakes to now. From limit on, it calls
// the supervisor first.
type clockPage struct {
	now, limit, tid int64
	offsets         [quickClocks]int64 // from now, by the id of the clock
}

// quickClocks is the number of clocks that programs read without a system call.
const quickClocks = unix.CLOCK_BOOTTIME_ALARM + 1

// setFor makes the page show the clocks of a thread.
func (c *clockPage) setFor(t *thread) {
	c.now, c.tid = uptime+t.s.now, int64(t.id)
	for clock := range uint64(quickClocks) {
		c.offsets[clock] = t.p.m.offset(clock) - uptime
	}
	c.offsets[unix.CLOCK_PROCESS_CPUTIME_ID], c.offsets[unix.CLOCK_THREAD_CPUTIME_ID] = t.p.cpu-c.now, t.cpu-c.now
}

type shared struct {
	file  *os.File
	mem   []byte
	clock *clockPage
	used  int // bytes of the scratch area
}

func newShared() (s shared, err error) {
	if s.file, err = memoryFile(0); err != nil {
		return s, err
	}
	if err = s.file.Truncate(sharedSize); err == nil {
		s.mem, err = unix.Mmap(int(s.file.Fd()), 0, sharedSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	}
	if err != nil {
		_ = s.file.Close()
		return s, err
	}
	copy(s.mem, vdso())
	copy(s.mem[syscallOff:], syscallCode)
	s.clock = (*clockPage)(unsafe.Pointer(&s.mem[clockOff]))
	return s, nil
}

func (s *shared) close() {
	_, _ = unix.Munmap(s.mem), s.file.Close()
}

// scratch puts bytes where the programs can read them, and returns their address. They end with a zero byte, and stay
// until the area has been used up once.
func (s *shared) scratch(b []byte) uint64 {
	const room = sharedSize - scratchOff
	b = b[:min(len(b), room/2)]
	if s.used+len(b)+1 > room {
		s.used = 0
	}
	off := scratchOff + s.used
	s.mem[off+copy(s.mem[off:], b)] = 0
	s.used += (len(b) + 8) &^ 7
	return sharedAt + uint64(off)
}

func (t *thread) scratch(text string) uint64 { return t.s.shared.scratch([]byte(text)) }

// memoryFile returns an empty file without a name.
func memoryFile(flags int) (*os.File, error) {
	fd, err := unix.MemfdCreate("trial", unix.MFD_CLOEXEC|flags)
	if err != nil {
		return nil, &forbidden{"memfd_create", err}
	}
	return os.NewFile(uintptr(fd), "file of a machine"), nil
}

// pathOf returns the path by which programs open a file of the supervisor.
func pathOf(f *os.File) string {
	return fmt.Sprintf("/proc/%d/fd/%d", unix.Getpid(), f.Fd()) // the deterministic runtime of Go tests fakes os.Getpid
}
