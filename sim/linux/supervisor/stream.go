//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// leastSpace is the free part of the send buffer with which a stream is writable.
const leastSpace = 2048

// unsent returns the bytes in the send buffer.
func (s *socket) unsent() int {
	switch {
	case s.peer != nil && s.isTCP():
		return max(s.peer.buffered-s.peer.receiveBuffer(), 0)
	case s.peer != nil:
		return s.peer.buffered
	case s.conn != nil:
		return s.conn.Unsent()
	}
	return 0
}

// space returns the free bytes of the send buffer.
func (s *socket) space() int {
	n := s.sendBuffer() - s.unsent()
	s.full = s.full || n < leastSpace
	return n
}

// streamRoom returns how many of n bytes a stream takes now.
func (s *socket) streamRoom(n int) (int, unix.Errno) {
	switch {
	case s.family == unix.AF_UNIX && s.peer == nil:
		return 0, unix.ENOTCONN
	case s.err != 0 && s.isTCP():
		return 0, s.takeError()
	case s.state == connecting:
		return 0, unix.EAGAIN
	case s.shut || s.state != connected:
		return 0, unix.EPIPE
	case s.deserted:
		return min(n, s.sendBuffer()), 0
	}
	if space := s.space(); n <= max(space, 0) || space >= leastSpace {
		return min(n, max(space, 0)), 0
	}
	return 0, unix.EAGAIN
}

// postStream sends bytes for which there is room.
func (s *socket) postStream(m message) {
	s.sent += uint64(len(m.data))
	switch {
	case len(m.data) == 0:
		releaseRights(m.rights)
	case s.deserted:
		s.Ended(unix.EPIPE)
	case s.peer != nil:
		s.peer.arrived(m)
	default:
		s.conn.Write(m.data)
		s.wrote()
	}
}

func (s *socket) arrived(m message) {
	if m.urgent { // there is only one urgent byte
		for i := range s.in {
			s.in[i].urgent = false
		}
		s.urgent = true
	}
	m.at, m.target = s.m.s.now, nil
	if s.continuesLast(&m) {
		last := &s.in[len(s.in)-1]
		last.data = append(last.data, m.data...)
	} else {
		s.in = append(s.in, m)
	}
	s.buffered, s.received = s.buffered+len(m.data), s.received+uint64(len(m.data))
	s.f.changed()
}

// continuesLast reports whether a small write can be a part of the last message. Else a buffer that is filled byte by byte
// would take a hundred times its size.
func (s *socket) continuesLast(m *message) bool {
	const small = 256
	if s.kind != unix.SOCK_STREAM || len(s.in) == 0 || len(m.data) > small || m.urgent || m.rights != nil {
		return false
	}
	last := &s.in[len(s.in)-1]
	return !last.urgent && last.rights == nil && last.sender == m.sender
}

// atMark reports whether the urgent byte is the next one.
func (s *socket) atMark() bool { return len(s.in) > 0 && s.in[0].urgent }

// skipsUrgent reports whether the next byte is only for MSG_OOB.
func (s *socket) skipsUrgent() bool {
	return s.atMark() && !s.isOn(unix.SOL_SOCKET, unix.SO_OOBINLINE)
}

// readable returns the bytes that a read can get, for FIONREAD.
func (s *socket) readable() (n int) {
	if s.kind == unix.SOCK_DGRAM && len(s.in) > 0 {
		return len(s.in[0].data)
	} else if !s.isTCP() || s.isOn(unix.SOL_SOCKET, unix.SO_OOBINLINE) {
		return s.buffered
	}
	for _, m := range s.in {
		if m.urgent {
			break
		}
		n += len(m.data)
	}
	return n
}

// whyEmpty returns the result of a read that finds no data: 0 at the end of the data.
func (s *socket) whyEmpty() unix.Errno {
	switch {
	case s.finished:
		return 0
	case s.err != 0:
		return s.takeError()
	case s.state < connecting && s.kind == unix.SOCK_STREAM && s.family == unix.AF_UNIX:
		return unix.EINVAL
	case s.state < connecting && s.hasConnections():
		return unix.ENOTCONN
	}
	return when(!s.eof, unix.EAGAIN)
}

// front returns up to n bytes of a stream as one message, and leaves them in the buffer. They end after descriptors, before
// the urgent byte, and before the bytes of another process if the program asks for the sender. Then ends is true.
func (s *socket) front(n int) (m message, ends bool) {
	m = s.in[0]
	m.data = slices.Clip(m.data[:min(n, len(m.data))])
	for _, next := range s.in[1:] {
		if len(m.data) == n || m.rights != nil {
			break
		} else if next.urgent || next.sender != m.sender && s.isOn(unix.SOL_SOCKET, unix.SO_PASSCRED) {
			return m, true
		}
		m.data, m.rights = append(m.data, next.data[:min(n-len(m.data), len(next.data))]...), next.rights
	}
	return m, m.rights != nil
}

// consume removes n bytes of a stream. The caller has taken their descriptors.
func (s *socket) consume(n int) {
	s.buffered -= n
	for n > 0 {
		m := &s.in[0]
		k := min(n, len(m.data))
		m.data, m.rights, n, s.urgent = m.data[k:], nil, n-k, s.urgent && !m.urgent
		if len(m.data) == 0 {
			s.in = s.in[1:]
		}
	}
	s.resumeReading()
}

// resumeReading lets the other side continue if the receive buffer has room again.
func (s *socket) resumeReading() {
	if s.peer != nil {
		s.peer.Drained()
	} else if s.silent && s.buffered <= s.receiveBuffer()/2 {
		s.silent = false
		s.conn.SetReading(true)
	}
}

// Opened implements Peer.
func (s *socket) Opened() {
	if s.isFrozen() {
		s.hold(s.Opened)
		return
	}
	if s.state == connecting || s.peer != nil {
		s.state = connected
		s.established()
		s.m.Stir()
		s.f.changed()
	}
}

// Data implements Peer.
func (s *socket) Data(b []byte) {
	if s.isFrozen() {
		s.hold(func() { s.Data(b) })
		return
	}
	if s.state != connected || len(b) == 0 {
		return
	}
	s.arrived(message{data: b})
	s.heard, s.probes = s.m.s.now, 0
	if !s.isChatty() {
		s.m.Stir()
	}
	if !s.silent && s.buffered >= s.receiveBuffer() {
		s.silent = true
		s.conn.SetReading(false)
	}
}

// Drained implements Peer.
func (s *socket) Drained() {
	if s.full && !s.isFrozen() && s.space() >= leastSpace {
		s.full = false
		s.f.changed()
	}
}

// EOF implements Peer.
func (s *socket) EOF() {
	if s.isFrozen() {
		s.hold(s.EOF)
		return
	}
	if s.state == connected {
		s.finished = true
		s.stop(true, false)
	}
}

// Ended implements Peer.
func (s *socket) Ended(err syscall.Errno) {
	if s.isFrozen() {
		s.hold(func() { s.Ended(err) })
		return
	}
	s.stopTimers()
	s.m.Stir()
	switch {
	case s.state != connected && s.state != connecting:
	case s.family == unix.AF_UNIX:
		s.err = err
		s.stop(true, true)
	case err == 0:
		s.deserted = true
		s.EOF()
	case s.finished && s.shut: // the connection was over before the reset
	default:
		if s.finished && err == unix.ECONNRESET {
			err = unix.EPIPE
		}
		s.state, s.err = broken, err
		s.stop(true, true)
	}
}
