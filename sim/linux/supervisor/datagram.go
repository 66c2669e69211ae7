//go:build linux && (amd64 || arm64)

package supervisor

import (
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

const (
	// datagramOverhead is what Linux counts for a datagram in a buffer beside its bytes.
	datagramOverhead = 768
	// The largest datagrams of UDP.
	largestDatagram4, largestDatagram6 = 65507, 65527
)

// charge returns the part of a buffer that the received datagrams take.
func (s *socket) charge() int { return s.buffered + datagramOverhead*len(s.in) }

// takesDatagram reports whether a write of a Unix socket to this one would return now. If not, it wakes the writer later.
func (s *socket) takesDatagram(writer *socket) bool {
	if s.charge() < writer.sendBuffer() {
		return true
	}
	s.addWriter(writer)
	return false
}

func (s *socket) addWriter(writer *socket) {
	if !slices.Contains(s.writers, writer) {
		s.writers = append(s.writers, writer)
	}
}

func (s *socket) wakeWriters() {
	for _, w := range s.writers {
		w.f.changed()
	}
	s.writers = nil
}

// mayReach checks the destination of a datagram.
func (s *socket) mayReach(ip netip.Addr) unix.Errno {
	switch {
	case ip.Is6() && !ip.IsLoopback():
		return unix.ENETUNREACH
	case !ip.IsLoopback() && s.m.isBroadcast(ip) && !s.isOn(unix.SOL_SOCKET, unix.SO_BROADCAST):
		return unix.EACCES
	}
	return 0
}

// checkUDP returns the error of a datagram of n bytes. UDP never waits.
func (s *socket) checkUDP(m *message, n int) unix.Errno {
	if s.corked != nil {
		m, n = s.corked, n+len(s.corked.data)
	}
	switch {
	case !m.to.IsValid():
		return unix.EDESTADDRREQ
	case n > largestDatagram6 || n > largestDatagram4 && m.to.Addr().Is4():
		return unix.EMSGSIZE
	case s.err != 0:
		return s.takeError()
	case s.shut:
		return unix.EPIPE
	}
	return s.mayReach(m.to.Addr())
}

// checkUnixDatagram returns the error of a datagram or a packet of n bytes.
func (s *socket) checkUnixDatagram(to *socket, n int) unix.Errno {
	const header = 32
	switch {
	case s.err != 0:
		return s.takeError()
	case to == nil:
		return unix.ENOTCONN
	case n > s.sendBuffer()-header:
		return unix.EMSGSIZE
	case s.shut:
		return unix.EPIPE
	case to.state == released:
		s.state, s.peer = unconnected, nil
		return unix.ECONNREFUSED
	case to.peer != nil && to.peer != s:
		return unix.EPERM
	case to.eof:
		return unix.EPIPE
	}
	return when(!to.takesDatagram(s), unix.EAGAIN)
}

// postUDP sends a datagram, or keeps it if the program has more.
func (s *socket) postUDP(m message, more bool) {
	if s.corked != nil {
		s.corked.data = append(s.corked.data, m.data...)
		m, s.corked = *s.corked, nil
	}
	if more || s.isOn(unix.SOL_UDP, unix.UDP_CORK) {
		s.corked = new(m)
		return
	}
	s.takePort(s.local.Addr())
	source := m.from.Addr()
	if !source.IsValid() {
		source = s.source(m.to.Addr())
	}
	m.from = netip.AddrPortFrom(source, s.local.Port())
	switch ip := m.to.Addr(); {
	case m.to == nameServer:
		answer := s.m.resolve(m.data, true)
		if answer != nil {
			s.m.deliver(message{data: answer, from: m.to, to: m.from, hops: defaultHops})
		}
	case s.m.isOwn(ip):
		taken := s.m.deliver(m)
		if !taken {
			s.bounced(m.to)
		}
	default:
		s.route(m)
	}
}

// route sends a datagram to another machine. It is lost if the path does not carry it now, or when it arrives.
func (s *socket) route(m message) {
	from, sup := s.m, s.m.s
	path := from.pathTo(m.to.Addr())
	if !path.Known && m.to.Port() == nameServer.Port() {
		s.bounced(m.to) // so that a lookup fails at once
	}
	if !path.Out {
		return
	}
	sup.timers.set(&timer{fire: func() {
		path := from.pathTo(m.to.Addr())
		if !path.Out {
			return
		}
		i := slices.IndexFunc(sup.machines, func(to *Machine) bool { return to.cfg.IP == m.to.Addr() && to.spare == nil })
		taken := i >= 0 && sup.machines[i].deliver(m)
		if !taken && path.Back {
			sup.timers.set(&timer{fire: func() { s.bounced(m.to) }}, sup.now+int64(path.Latency))
		}
	}}, sup.now+int64(path.Latency))
}

func (m *Machine) pathTo(ip netip.Addr) Path {
	if r, ok := m.cfg.Net.(Router); ok {
		return r.Path(ip)
	}
	return Path{}
}

// noteDestination names a datagram that nothing in the simulation can get.
func (t *thread) noteDestination(to netip.AddrPort) {
	switch m, ip := t.p.m, to.Addr(); {
	case m.isOwn(ip) || m.pathTo(ip).Known:
	case m.isGroup(ip):
		t.ignore("multicast and broadcast datagrams")
	case to.Port() == nameServer.Port():
		t.noteRefusal("a query to the name server "+ip.String()+", which is outside the simulation", false)
	default:
		t.ignore("datagrams to addresses outside the simulation")
	}
}

// deliver gives a datagram to its socket, which drops it if its buffer is full. It returns false if there is none.
func (m *Machine) deliver(datagram message) bool {
	s := m.receiver(unix.SOCK_DGRAM, datagram.from, datagram.to)
	if s != nil && s.charge() < s.receiveBuffer() {
		s.arrived(datagram)
	}
	return s != nil
}

// bounced handles ICMP's answer that nothing listens at an address.
func (s *socket) bounced(to netip.AddrPort) {
	wantsAll := to.Addr().Is4() && s.isOn(unix.SOL_IP, unix.IP_RECVERR) || to.Addr().Is6() && s.isOn(unix.SOL_IPV6, unix.IPV6_RECVERR)
	if wantsAll || s.state == connected && s.remote == to {
		s.err, s.hadError = unix.ECONNREFUSED, wantsAll
		s.f.changed()
	}
}

// dropDatagram removes the first datagram. The caller has taken its descriptors.
func (s *socket) dropDatagram() {
	s.buffered -= len(s.in[0].data)
	s.in = s.in[1:]
	s.wakeWriters()
}
