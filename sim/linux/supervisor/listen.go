//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// longestBacklog is net.core.somaxconn.
const longestBacklog = 4096

func (t *thread) listen(s *socket) int64 {
	switch {
	case !s.hasConnections():
		return fail(unix.EOPNOTSUPP)
	case s.state != unconnected && s.state != listening, s.family == unix.AF_UNIX && s.name == "":
		return fail(unix.EINVAL)
	}
	if s.state != listening && s.isTCP() {
		found := s.takePort(s.local.Addr())
		if !found || s.conflicts() {
			return fail(unix.EADDRINUSE)
		}
		if m, port := s.m, s.local.Port(); !m.listensAt(port) {
			m.cfg.Net.Listen(port, func(c Conn, from netip.AddrPort) Peer { return m.incoming(port, c, from) })
		}
	}
	s.state, s.owner, s.mostBacklog = listening, t.p.id, int(min(uint32(t.arg[1]), longestBacklog))
	s.wakeWriters()
	t.p.tellOf(s)
	return 0
}

// listensAt reports whether a socket listens at a port of any address.
func (m *Machine) listensAt(port uint16) bool {
	return slices.ContainsFunc(m.ports[portKey{unix.SOCK_STREAM, port}], func(s *socket) bool { return s.state == listening })
}

// incoming takes a connection from the network. One from loopback was forwarded to the port, so any address will do.
// The network has established the connection already, so the backlog does not limit it.
func (m *Machine) incoming(port uint16, c Conn, from netip.AddrPort) Peer {
	if m.isLate(port, from) {
		return nil
	}
	routes := [][2]netip.Addr{{from.Addr(), m.cfg.IP}}
	if from.Addr().IsLoopback() {
		routes = [][2]netip.Addr{{loopback, loopback}, {loopback, m.cfg.IP}, {loopback6, loopback6}}
	}
	for _, r := range routes {
		from, to := netip.AddrPortFrom(r[0], from.Port()), netip.AddrPortFrom(r[1], port)
		if l := m.receiver(unix.SOCK_STREAM, from, to); l != nil {
			s := l.admit(from, to)
			s.conn = c
			s.established()
			return s
		}
	}
	return nil
}

// isCrowded reports whether the backlog takes no more connections.
func (s *socket) isCrowded() bool { return len(s.backlog) > s.mostBacklog }

// admit adds a connection to the backlog of a listening socket. It inherits the options.
func (s *socket) admit(from, to netip.AddrPort) *socket {
	a := s.m.newSocket(s.family, s.kind, s.owner)
	a.settings = s.settings
	a.numbers = maps.Clone(s.numbers)
	a.state, a.announced, a.name, a.remote = connected, true, s.name, from
	if s.isTCP() {
		a.setLocal(to)
	}
	if s.m.frozen != nil {
		s.m.frozen.reached = true
	}
	s.backlog = append(s.backlog, a)
	s.f.changed()
	return a
}

// unlisten resets the connections that were not accepted. The socket has its new state already.
func (s *socket) unlisten() {
	if s.isTCP() && !s.m.listensAt(s.local.Port()) {
		s.m.cfg.Net.Listen(s.local.Port(), nil)
	}
	for _, c := range s.backlog {
		c.hangUp(true)
		c.close()
	}
	s.backlog = nil
}

func (t *thread) accept(s *socket, flags uint64) int64 {
	switch {
	case uint32(flags)&^(unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC) != 0:
		return fail(unix.EINVAL)
	case !s.hasConnections():
		return fail(unix.EOPNOTSUPP)
	case s.state != listening || len(s.backlog) == 0 && s.eof && !s.f.nonblock:
		return fail(unix.EINVAL)
	case len(s.backlog) == 0:
		return t.incomplete(s.f, unix.EAGAIN, 0, unix.SO_RCVTIMEO)
	}
	c := s.backlog[0]
	if t.arg[1] != 0 {
		ret := t.storeAddress(t.arg[1], t.arg[2], c.peerAddress())
		if ret != 0 || t.faulted {
			return ret
		}
	}
	fd := t.descriptor(c.f, flags)
	if fd >= 0 { // without a free descriptor the connection stays
		s.backlog, t.idle, t.timeouts = s.backlog[1:], 0, 0
		s.wakeWriters()
	}
	return fd
}
