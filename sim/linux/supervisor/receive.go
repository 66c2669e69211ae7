//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// reception is what a read of a socket has got beside the data. The caller releases its descriptors.
type reception struct {
	message
	found bool   // there was a message, which may have been empty
	flags uint32 // for msg_flags
}

// receiveMessage copies data from a socket to the program.
func (t *thread) receiveMessage(s *socket, flags uint64, spans []span) (int64, reception) {
	switch {
	case flags&unix.MSG_ERRQUEUE != 0 && s.isInternet():
		if s.hadError {
			t.ignore("the queue of errors of a socket (MSG_ERRQUEUE)")
		}
		return fail(unix.EAGAIN), reception{}
	case flags&unix.MSG_OOB != 0 && s.kind == unix.SOCK_STREAM:
		return t.receiveUrgent(s, flags, spans), reception{flags: unix.MSG_OOB}
	case flags&unix.MSG_OOB != 0 && !s.isUDP():
		return fail(unix.EOPNOTSUPP), reception{}
	case s.kind == unix.SOCK_STREAM:
		return t.receiveStream(s, flags, spans)
	case s.err != 0:
		return fail(s.takeError()), reception{}
	case len(s.in) == 0 && s.eof && s.kind == unix.SOCK_DGRAM && (s.f.nonblock || flags&unix.MSG_DONTWAIT != 0):
		return fail(unix.EAGAIN), reception{}
	case len(s.in) == 0:
		return t.awaitData(s, flags), reception{}
	}
	got := reception{message: s.in[0], found: true}
	n := min(size(spans), len(got.data))
	copied := t.scatter(got.data[:n], spans...)
	if copied < n {
		return fail(unix.EFAULT), reception{}
	}
	t.took(s, &got.message, n, flags)
	got.flags = when[uint32](n < len(got.data), unix.MSG_TRUNC)
	if flags&unix.MSG_TRUNC != 0 {
		n = len(got.data)
	}
	return int64(n), got
}

// took removes what the program has read. With MSG_PEEK it stays, and the caller gets references of its own to the descriptors.
func (t *thread) took(s *socket, m *message, n int, flags uint64) {
	if flags&unix.MSG_PEEK == 0 {
		s.remove(m, n)
		t.idle, t.timeouts = 0, 0
		return
	}
	for _, r := range m.rights {
		r.f.refs++
	}
}

// awaitData returns the result of a read that finds the buffer empty.
func (t *thread) awaitData(s *socket, flags uint64) int64 {
	if t.done > 0 && (s.eof || s.err != 0) { // the next call reports it
		return int64(t.done)
	}
	no := s.whyEmpty()
	if no == 0 {
		t.rest() // a loop that reads at the end of the data is a poll
		return 0
	}
	return t.incomplete(s.f, no, flags, unix.SO_RCVTIMEO)
}

func (t *thread) receiveStream(s *socket, flags uint64, spans []span) (int64, reception) {
	want, peeks := size(spans), flags&unix.MSG_PEEK != 0
	enough := min(want, s.leastRead())
	if flags&inBatch != 0 {
		enough = 0
	} else if flags&unix.MSG_WAITALL != 0 {
		enough = want
	}
	for {
		if s.atMark() && t.done > 0 {
			return int64(t.done), reception{}
		} else if s.skipsUrgent() {
			s.consume(1)
		}
		if len(s.in) == 0 {
			return t.awaitData(s, flags), reception{}
		}
		if peeks && s.isTCP() && s.buffered < min(enough, s.receiveBuffer()) && !s.eof {
			ret := t.incomplete(s.f, unix.EAGAIN, flags, unix.SO_RCVTIMEO)
			if ret == blocked {
				return blocked, reception{}
			}
		}
		m, ends := s.front(want - t.done)
		wanted := when(flags&unix.MSG_TRUNC == 0 || !s.isTCP(), m.data) // with MSG_TRUNC, TCP drops the bytes
		copied := t.scatter(wanted, after(spans, t.done)...)
		if copied < len(wanted) {
			return t.badBuffer(), reception{}
		}
		t.took(s, &m, len(m.data), flags)
		t.done += len(m.data)
		if t.done >= enough || ends || peeks {
			return int64(t.done), reception{message: m, found: true}
		}
	}
}

func (t *thread) receiveUrgent(s *socket, flags uint64, spans []span) int64 {
	if !s.urgent || s.isOn(unix.SOL_SOCKET, unix.SO_OOBINLINE) {
		return fail(unix.EINVAL)
	}
	s.urgent = flags&unix.MSG_PEEK != 0
	i := slices.IndexFunc(s.in, func(m message) bool { return m.urgent })
	return int64(t.scatter(s.in[i].data, spans...))
}

// readSocket is read and readv.
func (t *thread) readSocket(s *socket, spans []span) int64 {
	if size(spans) == 0 {
		return 0
	}
	ret, got := t.receiveMessage(s, 0, spans)
	releaseRights(got.rights)
	return ret
}

func (t *thread) recvfrom(s *socket) int64 {
	ret, got := t.receiveMessage(s, t.messageFlags(3), []span{{t.arg[1], t.arg[2]}})
	releaseRights(got.rights)
	if ret < 0 || t.arg[4] == 0 {
		return ret
	}
	failed := t.storeAddress(t.arg[4], t.arg[5], s.origin(&got.message))
	if failed != 0 {
		return failed
	}
	return ret
}

func (t *thread) recvmsg(s *socket, at, flags uint64) int64 {
	header, spans, no := t.loadHeader(at)
	if no != 0 {
		return fail(no)
	}
	ret, got := t.receiveMessage(s, flags, spans)
	if ret < 0 {
		return ret
	}
	if name := le.Uint64(header); name != 0 {
		t.storeAddress(name, at+msgNameLen, s.origin(&got.message))
	}
	to := le.Uint64(header[msgControl:])
	c := ancillary{room: when(to != 0, int(min(le.Uint64(header[msgControlLen:]), mostControl)))}
	if got.found {
		s.describe(&c, &got.message)
		t.receiveRights(&c, got.rights, when[uint64](flags&unix.MSG_CMSG_CLOEXEC != 0, unix.O_CLOEXEC))
	}
	t.store(to, c.bytes)
	got.flags |= when[uint32](c.truncated, unix.MSG_CTRUNC) | uint32(flags&unix.MSG_CMSG_CLOEXEC)
	t.store(at+msgControlLen, le.AppendUint32(words(uint64(len(c.bytes))), got.flags))
	return ret
}

// recvmmsg checks its timeout only after each message, as Linux does.
func (t *thread) recvmmsg(s *socket) int64 {
	if t.first {
		timeout, no := t.loadTimeout(t.arg[4], 1)
		if no != 0 {
			return fail(no)
		}
		s.batchEnds = min(t.s.now+timeout, never)
	}
	flags := t.messageFlags(3) | inBatch
	ret := t.batch(func(at uint64, first bool) (int64, bool) {
		if !first && s.err != 0 { // the next call reports it
			return fail(s.err), true
		}
		ret := t.recvmsg(s, at, flags|when[uint64](!first && flags&unix.MSG_WAITFORONE != 0, unix.MSG_DONTWAIT))
		return ret, t.s.now >= s.batchEnds
	})
	if ret > 0 {
		t.storeTime(t.arg[4], max(s.batchEnds-t.s.now, 0), 1)
	}
	return ret
}
