//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// Offsets in struct mmsghdr, which begins with a struct msghdr.
const msgNameLen, msgIov, msgIovLen, msgControl, msgControlLen, msgFlags, msgLen, mmsgSize = 8, 16, 24, 32, 40, 48, 56, 64

// inBatch is a flag beside those of the program. It is for sendmmsg and recvmmsg, which count messages in thread.done: a
// stream then returns the bytes that it can move at once.
const inBatch = 1 << 32

// messageFlags returns an argument with flags such as MSG_PEEK.
func (t *thread) messageFlags(arg int) uint64 { return uint64(uint32(t.arg[arg])) }

// envelope returns a message without data to the socket's peer.
func (s *socket) envelope(sender int) message {
	return message{sender: sender, name: s.name, target: s.peer, to: when(s.isUDP(), s.remote), hops: -1, class: -1}
}

// roomFor returns how many of n bytes of a message the socket takes now.
func (s *socket) roomFor(m *message, n int) (int, unix.Errno) {
	switch {
	case s.kind == unix.SOCK_STREAM:
		return s.streamRoom(n)
	case s.isUDP():
		return n, s.checkUDP(m, n)
	case s.family == unix.AF_UNIX:
		return n, s.checkUnixDatagram(m.target, n)
	}
	return n, when(n > s.sendBuffer(), unix.EMSGSIZE)
}

// post sends a message for which there is room.
func (s *socket) post(m message, more bool) {
	switch {
	case s.kind == unix.SOCK_STREAM:
		s.postStream(m)
	case s.isUDP():
		s.completeHeader(&m)
		s.postUDP(m, more)
	case s.family == unix.AF_UNIX:
		m.target.arrived(m)
	default:
		s.answerRoute(m.data)
	}
}

// room, write and read implement object, for calls such as splice.

func (s *socket) room(n int) (int, unix.Errno) { return s.roomFor(new(s.envelope(s.owner)), n) }

func (s *socket) write(b []byte) unix.Errno {
	m := s.envelope(s.owner)
	m.data = b
	s.post(m, false)
	return 0
}

func (s *socket) read(n int, peek bool) ([]byte, unix.Errno) {
	if s.skipsUrgent() {
		s.consume(1)
	}
	if len(s.in) == 0 {
		return nil, s.whyEmpty()
	}
	m := s.in[0]
	if s.kind == unix.SOCK_STREAM {
		m, _ = s.front(n)
	}
	if !peek {
		s.remove(&m, len(m.data))
		releaseRights(m.rights)
	}
	return m.data[:min(n, len(m.data))], 0
}

// remove takes a message out of the buffer, or its first n bytes if the socket is a stream.
func (s *socket) remove(m *message, n int) {
	if s.kind == unix.SOCK_STREAM {
		m.rights = when(n > 0, m.rights)
		s.consume(n)
	} else {
		s.dropDatagram()
	}
}

// addressed returns a message without data to the struct sockaddr at an address. Without one it is to the socket's peer.
func (t *thread) addressed(s *socket, at, size uint64) (m message, no unix.Errno) {
	if s.family == unix.AF_UNIX && s.kind != unix.SOCK_STREAM && s.isOn(unix.SOL_SOCKET, unix.SO_PASSCRED) {
		s.autobind()
	}
	m = s.envelope(t.p.id)
	if at == 0 || int32(size) == 0 {
		return m, 0
	}
	b, no := t.loadAddress(at, size)
	switch {
	case no != 0:
	case s.isUDP():
		m.to, no = s.parseDestination(b)
		if no == 0 && m.to.Port() == 0 {
			no = unix.EINVAL
		}
	case s.family == unix.AF_UNIX && s.kind == unix.SOCK_DGRAM:
		m.target, no = t.namedSocket(s, b)
	case s.family == unix.AF_UNIX && s.kind == unix.SOCK_STREAM && s.state == connected:
		no = unix.EISCONN
	case s.family == unix.AF_UNIX && s.kind == unix.SOCK_STREAM:
		no = unix.EOPNOTSUPP
	}
	return m, no
}

// sendMessage sends the program's data in a message. fds are the descriptors that go with it.
func (t *thread) sendMessage(s *socket, m message, fds []int, flags uint64, spans []span) int64 {
	urgent := flags&unix.MSG_OOB != 0
	switch {
	case urgent && s.kind != unix.SOCK_STREAM:
		return fail(unix.EOPNOTSUPP)
	case urgent && s.conn != nil:
		return t.refuse("urgent data (MSG_OOB) to another machine", unix.EOPNOTSUPP)
	case flags&unix.MSG_FASTOPEN != 0 && s.isTCP():
		return t.refuse("TCP Fast Open (MSG_FASTOPEN)", unix.EOPNOTSUPP)
	case s.kind != unix.SOCK_STREAM:
		flags |= unix.MSG_NOSIGNAL
	}
	for want := size(spans); ; {
		if t.done > 0 && s.err != 0 { // the next call reports it
			return int64(t.done)
		}
		n, no := s.roomFor(&m, want-t.done)
		if no != 0 {
			return t.incomplete(s.f, no, flags, unix.SO_SNDTIMEO)
		}
		t.data = make([]byte, n)
		copied := t.gather(t.data, after(spans, t.done)...)
		if copied < n {
			return t.badBuffer()
		}
		m.data, m.rights = t.data, t.passAll(when(t.done == 0, fds))
		t.done, t.idle, t.timeouts = t.done+n, 0, 0
		if urgent && t.done == want && n > 0 {
			m.data = t.data[:n-1]
			s.post(m, false)
			m.data, m.rights, m.urgent = t.data[n-1:], nil, true
		}
		s.post(m, flags&unix.MSG_MORE != 0)
		if m.to.IsValid() {
			t.noteDestination(m.to)
		}
		t.noteMissing()
		if t.done == want || flags&inBatch != 0 {
			return int64(t.done)
		}
	}
}

// badBuffer returns the result of a call that has reached memory that does not exist.
func (t *thread) badBuffer() int64 {
	if t.done > 0 {
		return int64(t.done)
	}
	return fail(unix.EFAULT)
}

// writeSocket is write and writev.
func (t *thread) writeSocket(s *socket, spans []span) int64 {
	m, _ := t.addressed(s, 0, 0)
	return t.sendMessage(s, m, nil, 0, spans)
}

func (t *thread) sendto(s *socket) int64 {
	m, no := t.addressed(s, t.arg[4], t.arg[5])
	if no != 0 {
		return fail(no)
	}
	return t.sendMessage(s, m, nil, t.messageFlags(3), []span{{t.arg[1], t.arg[2]}})
}

// loadHeader reads a struct msghdr and its buffers.
func (t *thread) loadHeader(at uint64) (header []byte, spans []span, no unix.Errno) {
	header = t.load(t.required(at), msgFlags)
	count := le.Uint64(header[msgIovLen:])
	if le.Uint64(header) != 0 && int32(le.Uint32(header[msgNameLen:])) < 0 {
		return nil, nil, unix.EINVAL
	} else if count > mostSpans {
		return nil, nil, unix.EMSGSIZE
	}
	spans, no = t.loadVector(le.Uint64(header[msgIov:]), count)
	return header, spans, no
}

// loadVector reads and checks a list of struct iovec.
func (t *thread) loadVector(at, count uint64) ([]span, unix.Errno) {
	if count == 0 {
		return nil, when(t.faulted, unix.EFAULT)
	} else if count > mostSpans {
		return nil, unix.EINVAL
	}
	spans := t.spans(t.required(at), count)
	if t.faulted {
		return nil, unix.EFAULT
	}
	return spans, when(slices.ContainsFunc(spans, func(s span) bool { return int64(s.n) < 0 }), unix.EINVAL)
}

func (t *thread) sendmsg(s *socket, at, flags uint64) int64 {
	header, spans, no := t.loadHeader(at)
	if no != 0 {
		return fail(no)
	}
	m, no := t.addressed(s, le.Uint64(header), le.Uint64(header[msgNameLen:]))
	if no != 0 {
		return fail(no)
	}
	fds, no := t.loadControl(s, &m, le.Uint64(header[msgControl:]), le.Uint64(header[msgControlLen:]))
	if no != 0 {
		return fail(no)
	}
	return t.sendMessage(s, m, fds, flags, spans)
}

// batch calls one for each struct mmsghdr, until it fails or says that it was the last. thread.done counts the messages
// while the call waits.
func (t *thread) batch(one func(at uint64, first bool) (ret int64, last bool)) int64 {
	for count := int(min(uint32(t.arg[2]), mostSpans)); t.done < count; {
		done := t.done
		at := t.arg[1] + mmsgSize*uint64(done)
		t.done = 0
		ret, last := one(at, done == 0)
		t.done = done
		if ret == blocked || ret < 0 && done == 0 {
			return ret
		} else if ret < 0 {
			t.faulted = false
			break
		}
		t.store32(at+msgLen, uint32(ret))
		t.done++
		if last {
			break
		}
	}
	return int64(t.done)
}

func (t *thread) sendmmsg(s *socket) int64 {
	return t.batch(func(at uint64, _ bool) (int64, bool) {
		ret := t.sendmsg(s, at, t.messageFlags(3)|inBatch)
		_, spans, _ := t.loadHeader(at)
		return ret, ret < int64(size(spans))
	})
}
