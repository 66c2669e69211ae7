package tcpnet

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	canWriteNow = true
	canSendfile = true
	// sendfileBytes is the maximum for one system call. Abort waits for the end of that call.
	sendfileBytes = 512 << 10
)

// ioState has the arguments and results of a call on the raw socket. Its functions are made only
// once.
type ioState struct {
	send  func(fd uintptr) bool
	file  func(fd uintptr) bool
	bufs  [][]byte
	msg   message
	flags int
	wait  bool
	piece *piece // region being sent
	n     int
	err   error
}

// writeNow writes as much as the socket accepts without waiting.
func (o *frameQueue) writeNow(pieces []piece) (int, error) { return o.sendmsg(pieces, false) }

// sendmsg writes the leading buffers of pieces and returns how many bytes were written.
func (o *frameQueue) sendmsg(pieces []piece, wait bool) (int, error) {
	s := &o.io
	if s.send == nil {
		s.send = s.doSend
	}
	var more bool
	s.bufs, more = o.gather(pieces)
	s.n, s.err, s.wait, s.flags = 0, nil, wait, unix.MSG_NOSIGNAL|unix.MSG_DONTWAIT
	if more { // the following data belongs to the same packet
		s.flags |= unix.MSG_MORE
	}
	err := o.conn.raw.Write(s.send)
	clear(s.bufs)
	if s.err != nil {
		err = s.err
	}
	return s.n, err
}

func (s *ioState) doSend(fd uintptr) bool {
	for {
		var err error
		s.n, err = s.msg.send(fd, s.bufs, s.flags)
		switch err {
		case nil:
			return true
		case syscall.EINTR:
			continue
		case syscall.EAGAIN:
			s.n = 0
			return !s.wait
		}
		s.n, s.err = 0, err
		return true
	}
}

// readNow reads a complete region if the page cache has it.
func readNow(p *piece, b []byte) bool {
	fd, err := p.file.FD()
	if err != nil {
		return false
	}
	defer p.file.Rest()
	n, err := unix.Preadv2(int(fd), [][]byte{b}, p.pos, unix.RWF_NOWAIT)
	return err == nil && n == len(b)
}

// sendfile sends a region without copying it through user space.
func (o *frameQueue) sendfile(p *piece) error {
	s := &o.io
	if s.file == nil {
		s.file = o.doSendfile
	}
	s.piece, s.err = p, nil
	err := o.conn.raw.Write(s.file)
	if s.err != nil {
		err = s.err
	}
	s.piece = nil
	return err
}

func (o *frameQueue) doSendfile(fd uintptr) bool {
	s := &o.io
	for s.piece.n > 0 {
		n, err := o.sendChunk(int(fd), s.piece)
		switch {
		case n > 0 || err == syscall.EINTR:
		case err == syscall.EAGAIN:
			return false
		case err == syscall.EPIPE, err == syscall.ECONNRESET, err == net.ErrClosed:
			s.err = err
			return true
		default:
			s.err = errRegion(err)
			return true
		}
	}
	return true
}

func (o *frameQueue) sendChunk(fd int, p *piece) (int, error) {
	o.fileMu.Lock()
	defer o.fileMu.Unlock()
	if o.dead {
		return 0, net.ErrClosed
	}
	from, err := p.file.FD()
	if err != nil {
		return 0, err
	}
	defer p.file.Rest()
	pos := p.pos
	n, err := syscall.Sendfile(fd, int(from), &pos, min(p.n, sendfileBytes))
	if n > 0 {
		p.pos, p.n = p.pos+int64(n), p.n-n
	}
	return n, err
}
