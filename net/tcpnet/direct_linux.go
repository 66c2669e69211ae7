//go:build (amd64 || arm64) && !race

package tcpnet

import (
	"io"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The calls of this file bypass Go's scheduler, which is safe because the sockets never block. An ordinary
// system call wakes the monitor thread of an idle runtime, and that thread then polls every 20 µs. The race
// detector needs ordinary calls: they tell it that a read follows a write.

// socketReader reads the stream of a connection.
type socketReader struct {
	conn *Conn
	try  func(fd uintptr) bool // made only once
	b    []byte
	n    int
	err  error
}

// Read implements io.Reader.
func (r *socketReader) Read(b []byte) (int, error) {
	if r.conn.raw == nil || len(b) == 0 {
		return r.conn.nc.Read(b)
	}
	if r.try == nil {
		r.try = r.tryRead
	}
	r.b, r.n, r.err = b, 0, nil
	err := r.conn.raw.Read(r.try)
	r.b = nil
	if err != nil {
		return 0, err
	}
	return r.n, r.err
}

func (r *socketReader) tryRead(fd uintptr) bool {
	for {
		n, _, errno := unix.RawSyscall(unix.SYS_READ, fd, uintptr(unsafe.Pointer(&r.b[0])), uintptr(len(r.b)))
		switch {
		case errno == syscall.EINTR:
			continue
		case errno == syscall.EAGAIN:
			return false
		case errno != 0:
			r.err = errno
		case n == 0:
			r.err = io.EOF
		default:
			r.n = int(n)
		}
		return true
	}
}

// message has the arguments of sendmsg.
type message struct {
	header unix.Msghdr
	vec    []unix.Iovec
}

// send calls sendmsg once. flags must contain MSG_DONTWAIT.
func (m *message) send(fd uintptr, bufs [][]byte, flags int) (int, error) {
	m.vec = m.vec[:0]
	for _, b := range bufs {
		m.vec = append(m.vec, unix.Iovec{Base: unsafe.SliceData(b), Len: uint64(len(b))})
	}
	m.header.Iov, m.header.Iovlen = unsafe.SliceData(m.vec), uint64(len(m.vec))
	n, _, errno := unix.RawSyscall(unix.SYS_SENDMSG, fd, uintptr(unsafe.Pointer(&m.header)), uintptr(flags))
	clear(m.vec)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
