//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"os"

	"golang.org/x/sys/unix"
)

func (m *Machine) devices() {
	device := func(name string, major, minor uint32) *inode {
		in := m.add("/dev/"+name, unix.S_IFCHR|0o666)
		in.rdev = unix.Mkdev(major, minor)
		return in
	}
	m.null = device("null", 1, 3)
	m.null.host, device("zero", 1, 5).host, device("full", 1, 7).host = os.DevNull, "/dev/zero", "/dev/full"
	random := func(t *thread, in *inode, flags uint64) int64 {
		return t.standIn(newFile(randomDevice{m: m}, in, flags), flags)
	}
	device("random", 1, 8).opener, device("urandom", 1, 9).opener = random, random
	device("tty", 5, 0).opener = func(*thread, *inode, uint64) int64 { return fail(unix.ENXIO) } // no process has a terminal
	device("ptmx", 5, 2).opener = func(t *thread, _ *inode, _ uint64) int64 {
		return t.refuse("pseudo-terminals (/dev/ptmx)", unix.ENODEV)
	}
	for _, link := range [][2]string{{"fd", ""}, {"stdin", "/0"}, {"stdout", "/1"}, {"stderr", "/2"}} {
		m.add("/dev/"+link[0], unix.S_IFLNK|0o777).target = "/proc/self/fd" + link[1]
	}
}

// standIn gives a device to the program. The kernel gets /dev/null in its place, which allows lseek.
func (t *thread) standIn(f *file, flags uint64) int64 {
	return t.opened(t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(os.DevNull), flags&kept), f)
}

// standardFiles gives the first process of a command an empty input, and its output. The kernel has /dev/null for all three.
func (t *thread) standardFiles(c Command) {
	m := t.p.m
	t.install(0, m.newDiskFile(found{dir: m.null.parent, name: m.null.name, inode: m.null}, unix.O_RDWR|largeFile))
	for fd := 1; fd <= 2; fd++ {
		f := newFile(&console{fd: fd, output: c.Output, paths: m.paths()}, m.unnamedInode(unix.S_IFCHR|0o600, pipeFS), unix.O_WRONLY)
		f.node.opener = func(t *thread, _ *inode, flags uint64) int64 { return t.standIn(f, flags) }
		t.p.install(fd, f)
	}
}

// console is the standard output or the standard error of a command.
type console struct {
	inert
	fd     int
	output func(fd int, line string)
	paths  *FixedPaths
	line   []byte
}

// longestLine is the length at which a line is split.
const longestLine = 1 << 20

func (*console) events() uint32                      { return unix.POLLOUT }
func (*console) read(int, bool) ([]byte, unix.Errno) { return nil, unix.EBADF }

func (c *console) write(b []byte) unix.Errno {
	for c.output != nil {
		room := longestLine - len(c.line)
		line, rest, found := bytes.Cut(b, []byte("\n"))
		if len(line) > room {
			line, rest, found = b[:room], b[room:], true
		}
		c.line, b = append(c.line, line...), rest
		if !found {
			break
		}
		c.output(c.fd, c.paths.Message(string(c.line)))
		c.line = c.line[:0]
	}
	return 0
}

func (c *console) close() {
	if len(c.line) > 0 {
		c.output(c.fd, c.paths.Message(string(c.line)))
	}
}

// entropyBits is the size of a full pool of random bits.
const entropyBits = 256

// randomDevice is /dev/urandom.
type randomDevice struct {
	inert
	m *Machine
}

func (r randomDevice) read(n int, _ bool) ([]byte, unix.Errno) {
	const most = 32<<20 - 1
	return r.m.randomBytes(min(n, most)), 0
}

func (randomDevice) write([]byte) unix.Errno { return 0 }
