//go:build linux && (amd64 || arm64)

package supervisor

import (
	"net/netip"

	"golang.org/x/sys/unix"
)

func (t *thread) connect(s *socket) int64 {
	b, no := t.loadAddress(t.arg[1], t.arg[2])
	switch {
	case no != 0:
		return fail(no)
	case s.family == unix.AF_NETLINK:
		return when(familyOf(b) != unix.AF_NETLINK && familyOf(b) != unix.AF_UNSPEC, fail(unix.EINVAL))
	case s.family == unix.AF_UNIX:
		return t.connectUnix(s, b)
	case s.isUDP():
		return fail(s.connectUDP(b))
	case familyOf(b) == unix.AF_UNSPEC:
		s.disconnect()
		return 0
	}
	return t.connectTCP(s, b)
}

func (t *thread) connectTCP(s *socket, address []byte) int64 {
	if t.first {
		s.unfinished = unix.EALREADY
	}
	if s.state == unconnected && t.first {
		no := t.dial(s, address)
		if no != 0 {
			return fail(no)
		} else if s.f.nonblock {
			return fail(unix.EINPROGRESS)
		}
		s.unfinished = unix.EINPROGRESS
	}
	t.waitAtMost(s.timeout(unix.SO_SNDTIMEO))
	switch {
	case s.state == listening || s.announced:
		return fail(unix.EISCONN)
	case s.state == connecting && (s.f.nonblock || t.expired()):
		return fail(s.unfinished)
	case s.state == connecting:
		return t.waitFor(s.f)
	case s.state == connected:
		s.announced = true
		return 0
	}
	no := s.takeError()
	s.disconnect() // the program may try again with this socket
	if no == 0 {
		no = unix.ECONNABORTED
	}
	return fail(no)
}

// dial starts a connection. It returns the errors that need no packet.
func (t *thread) dial(s *socket, address []byte) unix.Errno {
	m := s.m
	to, no := s.parseDestination(address)
	if no != 0 {
		return no
	}
	found := s.takePort(s.source(to.Addr()))
	if !found {
		return unix.EADDRNOTAVAIL
	}
	s.remote, s.state, s.err, s.dialed = to, connecting, 0, m.s.now
	t.p.tellOf(s)
	_, hairpin := m.cfg.Net.(Hairpin)
	switch {
	case to == nameServer:
		s.conn = &nameConn{s: s}
		s.Opened()
	case m.isOwn(to.Addr()) && m.listensAt(to.Port()) && !(hairpin && to.Addr() == m.cfg.IP):
		s.knock()
	default:
		s.conn = m.cfg.Net.Dial(s.local, to, s)
		if s.conn != nil {
			s.limitDial()
		} else if m.isOwn(to.Addr()) {
			s.Ended(unix.ECONNREFUSED)
		} else {
			s.disconnect()
			t.noteRefusal("a connection to "+to.String()+", which is outside the simulation", false)
			return unix.ENETUNREACH
		}
	}
	return 0
}

// knock sends a SYN to a port of the machine itself. A listener whose backlog is full drops it.
func (s *socket) knock() {
	now, ends := s.m.s.now, s.dialed+s.dialTimeout()
	switch l := s.m.receiver(unix.SOCK_STREAM, s.local, s.remote); {
	case now >= ends:
		s.Ended(unix.ETIMEDOUT)
	case l == nil:
		s.Ended(unix.ECONNREFUSED)
	case l.isCrowded():
		s.arm(&s.retransmission, min(now+second+(now-s.dialed), ends), s.knock)
	default:
		join(s, l.admit(s.local, s.remote))
		s.Opened()
	}
}

func (s *socket) connectUDP(address []byte) unix.Errno {
	if familyOf(address) == unix.AF_UNSPEC {
		s.state, s.remote = unconnected, netip.AddrPort{}
		s.setLocal(s.requested)
		return 0
	}
	to, no := s.parseDestination(address)
	if no == 0 {
		no = s.mayReach(to.Addr())
	}
	if no != 0 {
		return no
	}
	found := s.takePort(s.source(to.Addr()))
	if !found {
		return unix.EAGAIN
	}
	s.state, s.remote = connected, to
	return 0
}

func (t *thread) connectUnix(s *socket, address []byte) int64 {
	if s.kind == unix.SOCK_DGRAM && familyOf(address) == unix.AF_UNSPEC {
		s.state, s.peer = unconnected, nil
		return 0
	}
	l, no := t.namedSocket(s, address)
	if s.isOn(unix.SOL_SOCKET, unix.SO_PASSCRED) {
		s.autobind()
	}
	switch {
	case no != 0:
		return fail(no)
	case s.kind == unix.SOCK_DGRAM && l.peer != nil && l.peer != s:
		return fail(unix.EPERM)
	case s.kind == unix.SOCK_DGRAM:
		s.peer, s.state = l, connected
	case l.state != listening || l.eof:
		return fail(unix.ECONNREFUSED)
	case l.isCrowded():
		l.addWriter(s)
		return t.incomplete(s.f, unix.EAGAIN, 0, unix.SO_SNDTIMEO)
	case s.state == connected:
		return fail(unix.EISCONN)
	case s.state != unconnected:
		return fail(unix.EINVAL)
	default:
		s.owner = t.p.id
		join(s, l.admit(netip.AddrPort{}, netip.AddrPort{}))
		s.f.changed()
	}
	return 0
}
