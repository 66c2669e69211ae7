//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// sockets has the addresses that are in use on a machine.
type sockets struct {
	ports      map[portKey][]*socket // all that have the port, also connections
	abstract   map[string]*socket    // Unix sockets with a name outside the files
	lastPort   uint16
	lastSocket uint64
	// missing is what the name server or netlink has just refused, until the thread that has asked notes it.
	missing string
}

// portKey is a port of TCP or of UDP.
type portKey struct {
	kind int
	port uint16
}

// The ports that a socket gets if the program chooses none.
const firstFreePort, lastFreePort = 40000, 60999

func newSockets() sockets {
	return sockets{ports: map[portKey][]*socket{}, abstract: map[string]*socket{}}
}

// freePort returns 0 if all ports are in use.
func (m *Machine) freePort(kind int) uint16 {
	for range lastFreePort - firstFreePort + 1 {
		m.lastPort = max((m.lastPort+1)%(lastFreePort+1), firstFreePort)
		if m.ports[portKey{kind, m.lastPort}] == nil {
			return m.lastPort
		}
	}
	return 0
}

func (m *Machine) isOwn(ip netip.Addr) bool {
	return ip.IsLoopback() || ip.IsUnspecified() || ip == m.cfg.IP
}

// isGroup reports whether an address is for multicast or broadcast.
func (m *Machine) isGroup(ip netip.Addr) bool { return ip.IsMulticast() || m.isBroadcast(ip) }

func (m *Machine) isBroadcast(ip netip.Addr) bool {
	return ip == netip.AddrFrom4([4]byte{255, 255, 255, 255}) ||
		slices.ContainsFunc(m.interfaces(), func(n netInterface) bool { return ip == n.broadcast() })
}

func (s *socket) anyAddress() netip.Addr {
	if s.family == unix.AF_INET6 {
		return netip.IPv6Unspecified()
	}
	return netip.IPv4Unspecified()
}

// isDualStack reports whether the socket takes all addresses of IPv4 and IPv6.
func (s *socket) isDualStack() bool {
	return s.requested.Addr() == netip.IPv6Unspecified() && !s.isOn(unix.SOL_IPV6, unix.IPV6_V6ONLY)
}

// setLocal changes the address of the socket.
func (s *socket) setLocal(a netip.AddrPort) {
	ports, old, next := s.m.ports, portKey{s.kind, s.local.Port()}, portKey{s.kind, a.Port()}
	s.local = a
	if old == next {
		return
	}
	ports[old] = without(ports[old], s)
	if len(ports[old]) == 0 {
		delete(ports, old)
	}
	if next.port != 0 {
		ports[next] = append(ports[next], s)
	}
}

// takePort gives the socket an address, and a port if it has none. It returns false if all are in use.
func (s *socket) takePort(ip netip.Addr) bool {
	port := s.local.Port()
	if port == 0 {
		port = s.m.freePort(s.kind)
	}
	s.setLocal(netip.AddrPortFrom(ip, port))
	return port != 0
}

// source returns the address from which the socket reaches another one.
func (s *socket) source(to netip.Addr) netip.Addr {
	switch own := s.requested.Addr(); {
	case !own.IsUnspecified() && s.m.isOwn(own):
		return own
	case to.Is6():
		return loopback6
	case to.IsLoopback():
		return loopback
	}
	return s.m.cfg.IP
}

// fit says how well the address of a socket fits a destination: 0 for not at all, and most for the address itself.
func (s *socket) fit(ip netip.Addr) int {
	switch own := s.local.Addr(); {
	case own == ip:
		return 3
	case !own.IsUnspecified():
		return 0
	case own.Is4() == ip.Is4():
		return 2
	}
	return when(s.isDualStack(), 1)
}

// conflicts reports whether another socket keeps this one from its address, by the rules of socket(7).
func (s *socket) conflicts() bool {
	return slices.ContainsFunc(s.m.ports[portKey{s.kind, s.local.Port()}], func(o *socket) bool {
		both := func(option int) bool { return s.isOn(unix.SOL_SOCKET, option) && o.isOn(unix.SOL_SOCKET, option) }
		overlaps := s.fit(o.local.Addr()) > 0 || o.fit(s.local.Addr()) > 0
		return o != s && o.state != broken && overlaps && !both(unix.SO_REUSEPORT) && !(both(unix.SO_REUSEADDR) && o.state != listening)
	})
}

// receiver returns the socket that gets a connection or a datagram, or nil. The port of the sender chooses among those with
// SO_REUSEPORT.
func (m *Machine) receiver(kind int, from, to netip.AddrPort) *socket {
	var best []*socket
	most := 1
	for _, s := range m.ports[portKey{kind, to.Port()}] {
		fit := s.fit(to.Addr())
		if s.isUDP() && s.state == connected {
			fit = when(fit > 0 && s.remote == from, fit+1)
		} else if s.isTCP() && s.state != listening {
			continue
		}
		if fit > most {
			most, best = fit, nil
		}
		if fit == most {
			best = append(best, s)
		}
	}
	if len(best) == 0 {
		return nil
	} else if last := best[len(best)-1]; !last.isOn(unix.SOL_SOCKET, unix.SO_REUSEPORT) {
		return last
	}
	// Ports that follow each other in steps of two must not all choose one socket.
	return best[int(uint32(from.Port())*0x9e3779b1>>16)%len(best)]
}

func (t *thread) bind(s *socket) int64 {
	b, no := t.loadAddress(t.arg[1], t.arg[2])
	switch {
	case no != 0:
		return fail(no)
	case s.family == unix.AF_UNIX:
		return fail(t.bindName(s, b))
	case s.family == unix.AF_NETLINK:
		// The interfaces never change, so the groups that it joins have no messages.
		return when(len(b) < unix.SizeofSockaddrNetlink || familyOf(b) != unix.AF_NETLINK, fail(unix.EINVAL))
	}
	a, no := parseAddress(s.family, b)
	ip := a.Addr()
	switch {
	case no != 0:
		return fail(no)
	case !s.m.isOwn(ip) && !s.m.isGroup(ip) && !s.isOn(unix.SOL_IP, unix.IP_FREEBIND) && !s.isOn(unix.SOL_IPV6, unix.IPV6_FREEBIND):
		return fail(unix.EADDRNOTAVAIL)
	case s.local.Port() != 0 || s.state != unconnected || ip.Is4() && s.isOn(unix.SOL_IPV6, unix.IPV6_V6ONLY):
		return fail(unix.EINVAL)
	}
	before := s.requested
	s.requested = a
	s.setLocal(a)
	if a.Port() == 0 && s.isOn(unix.SOL_IP, unix.IP_BIND_ADDRESS_NO_PORT) {
		return 0
	}
	found := s.takePort(ip)
	if !found || s.conflicts() {
		s.requested = before
		s.setLocal(before)
		return fail(unix.EADDRINUSE)
	}
	if ip.Is6() && !ip.IsUnspecified() {
		s.setNumber(unix.SOL_IPV6, unix.IPV6_V6ONLY, 1)
	}
	return 0
}

func (t *thread) bindName(s *socket, address []byte) unix.Errno {
	name, no := parseName(address)
	switch {
	case no != 0:
		return no
	case name == "":
		s.autobind()
		return 0
	case s.name != "":
		return unix.EINVAL
	case s.m.abstract[name] != nil:
		return unix.EADDRINUSE
	case isAbstract(name):
		s.name, s.m.abstract[name] = name, s
		return 0
	}
	in, no := t.create(t.p.cwd, name, unix.S_IFSOCK|0o777)
	if no == unix.EEXIST {
		return unix.EADDRINUSE
	} else if no == 0 {
		s.name, in.socket = name, s
	}
	return no
}

// autobind gives an abstract name to a Unix socket that has none.
func (s *socket) autobind() {
	for n := s.serial; s.name == ""; n++ {
		if name := fmt.Sprintf("\x00%05x", n%(1<<20)); s.m.abstract[name] == nil {
			s.name, s.m.abstract[name] = name, s
		}
	}
}

// namedSocket returns the Unix socket that an address names, if it has the kind of s.
func (t *thread) namedSocket(s *socket, address []byte) (*socket, unix.Errno) {
	name, no := parseName(address)
	if no != 0 || name == "" {
		return nil, unix.EINVAL
	}
	other := s.m.abstract[name]
	if !isAbstract(name) {
		in, no := t.lookup(t.p.cwd, name, true)
		if no != 0 {
			return nil, no
		}
		other = in.socket
	}
	switch {
	case other == nil || other.state == released || other.kind != s.kind && isAbstract(name):
		return nil, unix.ECONNREFUSED
	case other.kind != s.kind:
		return nil, unix.EPROTOTYPE
	}
	return other, 0
}
