//go:build linux && (amd64 || arm64)

package supervisor

import (
	"net/netip"

	"golang.org/x/sys/unix"
)

type socketState int

const (
	unconnected socketState = iota
	listening
	connecting
	connected
	broken   // a TCP connection has failed, or could not be made
	released // the last descriptor is closed
)

// socket is a socket of TCP, UDP, the Unix domain or netlink.
type socket struct {
	f            *file
	m            *Machine
	serial       uint64
	family, kind int
	state        socketState
	owner        int // the process that has made it, or has called listen or connect
	settings

	// An IPv4 address is never mapped to IPv6 here. The port is 0 while the socket has none.
	local, remote netip.AddrPort
	requested     netip.AddrPort // by bind; the other parts of local last only as long as a connection
	name          string         // of a Unix socket

	backlog     []*socket // connections that wait for accept
	mostBacklog int
	announced   bool       // connect has reported that the connection is established
	unfinished  unix.Errno // of a connect that cannot wait longer

	in        []message
	buffered  int        // bytes of in
	eof, shut bool       // a read does not wait any more; nothing more can be written
	finished  bool       // the other side of a TCP connection has sent its FIN
	deserted  bool       // it has also closed its socket: the next write causes a reset
	err       unix.Errno // reported once
	urgent    bool       // in has a byte that MSG_OOB can read
	corked    *message   // the beginning of a datagram
	hadError  bool       // Linux would have an entry in its queue of errors
	batchEnds int64      // the timeout of recvmmsg

	peer    *socket   // on the same machine
	conn    Conn      // to another machine
	full    bool      // a writer waits for Drained
	writers []*socket // that wait until this one has room for a datagram
	silent  bool      // conn does not read

	sent, received uint64 // bytes, for TCP_INFO
	liveness
}

// message is the data of one write.
type message struct {
	data   []byte
	urgent bool // it is the byte of MSG_OOB

	rights []passedFile
	sender int     // a process
	name   string  // of the Unix socket that has sent it
	target *socket // the Unix socket that gets it

	from, to    netip.AddrPort // of UDP
	hops, class int
	at          int64 // when it has arrived
}

func (m *Machine) newSocket(family, kind, owner int) *socket {
	m.lastSocket++
	s := &socket{m: m, serial: m.lastSocket, family: family, kind: kind, owner: owner, settings: defaultSettings()}
	s.f, s.local = &file{object: s}, netip.AddrPortFrom(s.anyAddress(), 0)
	s.requested = s.local
	return s
}

func (s *socket) isInternet() bool { return s.family == unix.AF_INET || s.family == unix.AF_INET6 }
func (s *socket) isTCP() bool      { return s.isInternet() && s.kind == unix.SOCK_STREAM }
func (s *socket) isUDP() bool      { return s.isInternet() && s.kind == unix.SOCK_DGRAM }

func (s *socket) hasConnections() bool {
	return s.kind == unix.SOCK_STREAM || s.kind == unix.SOCK_SEQPACKET
}

// isConnected is false for a TCP connection that both sides have ended.
func (s *socket) isConnected() bool { return s.state == connected && !(s.finished && s.shut) }

func join(a, b *socket) { a.peer, b.peer, a.state, b.state = b, a, connected, connected }

// socketKind checks the arguments of socket and socketpair. It returns the kind, or the result of the call if that fails.
func (t *thread) socketKind() (kind int, ret int64) {
	const kinds = 15
	family, kind, protocol := t.int(0), t.int(1)&kinds, t.int(2)
	switch {
	case t.int(1)&^(kinds|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC) != 0 || kind > unix.SOCK_PACKET:
		return 0, fail(unix.EINVAL)
	case family == unix.AF_INET || family == unix.AF_INET6:
		return kind, t.checkInternetProtocol(kind, protocol)
	case family == unix.AF_UNIX && protocol != 0 && protocol != unix.AF_UNIX:
		return 0, fail(unix.EPROTONOSUPPORT)
	case family == unix.AF_UNIX && (kind == unix.SOCK_STREAM || kind == unix.SOCK_SEQPACKET):
		return kind, 0
	case family == unix.AF_NETLINK && protocol != unix.NETLINK_ROUTE:
		t.noteRefusal("netlink sockets other than NETLINK_ROUTE", true)
		return 0, fail(unix.EPROTONOSUPPORT)
	case family == unix.AF_UNIX || family == unix.AF_NETLINK:
		return unix.SOCK_DGRAM, when(kind != unix.SOCK_DGRAM && kind != unix.SOCK_RAW, fail(unix.ESOCKTNOSUPPORT))
	case family > unix.AF_UNSPEC && family < unix.AF_MAX:
		t.noteRefusal("sockets other than those of IP, the Unix domain and netlink", true)
	}
	return 0, fail(unix.EAFNOSUPPORT)
}

func (t *thread) checkInternetProtocol(kind, protocol int) int64 {
	switch {
	case protocol < 0 || protocol > unix.IPPROTO_MPTCP:
		return fail(unix.EINVAL)
	case kind == unix.SOCK_STREAM && (protocol == 0 || protocol == unix.IPPROTO_TCP),
		kind == unix.SOCK_DGRAM && (protocol == 0 || protocol == unix.IPPROTO_UDP):
		return 0
	case kind == unix.SOCK_RAW:
		return t.refuse("raw sockets", unix.EPERM)
	case kind == unix.SOCK_DGRAM && (protocol == unix.IPPROTO_ICMP || protocol == unix.IPPROTO_ICMPV6):
		return t.refuse("sockets for ping", unix.EACCES)
	case protocol == unix.IPPROTO_SCTP || protocol == unix.IPPROTO_UDPLITE:
		t.noteRefusal("SCTP and UDP-Lite", true)
	case kind != unix.SOCK_STREAM && kind != unix.SOCK_DGRAM:
		return fail(unix.ESOCKTNOSUPPORT)
	}
	return fail(unix.EPROTONOSUPPORT) // Go tries MPTCP for each listener, and does without
}

func (t *thread) socket() int64 {
	kind, ret := t.socketKind()
	if ret != 0 {
		return ret
	}
	return t.descriptor(t.p.m.newSocket(t.int(0), kind, t.p.id).f, t.arg[1])
}

func (t *thread) socketpair() int64 {
	kind, ret := t.socketKind()
	if ret != 0 {
		return ret
	} else if t.int(0) != unix.AF_UNIX {
		return fail(unix.EOPNOTSUPP)
	}
	// The kernel's pair stands for ours. It checks the address and the limit of descriptors.
	ret = t.same()
	if ret != 0 {
		return ret
	}
	a, b := t.p.m.newSocket(unix.AF_UNIX, kind, t.p.id), t.p.m.newSocket(unix.AF_UNIX, kind, t.p.id)
	join(a, b)
	for i, s := range []*socket{a, b} {
		s.f.nonblock = t.arg[1]&unix.SOCK_NONBLOCK != 0
		t.opened(int64(t.load32(t.arg[3]+4*uint64(i))), s.f)
	}
	return 0
}

// onSocket returns the handler of a call whose first argument is a socket.
func onSocket(handle func(t *thread, s *socket) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		f := t.file(0)
		if s, ok := objectOf[*socket](f); ok {
			return handle(t, s)
		} else if !isUsable(f) {
			return fail(unix.EBADF)
		}
		return fail(unix.ENOTSOCK)
	}
}

func (s *socket) events() uint32 {
	e := when[uint32](s.err != 0, unix.POLLERR) | when[uint32](s.eof, unix.POLLIN|unix.POLLRDHUP) | when[uint32](s.eof && s.shut, unix.POLLHUP)
	writable := unix.POLLOUT | when[uint32](!s.isTCP(), unix.EPOLLWRBAND)
	switch {
	case s.state == listening:
		return e | when[uint32](len(s.backlog) > 0, unix.POLLIN)
	case s.state == connecting:
		return 0
	case s.state == unconnected && s.hasConnections():
		return e | writable | unix.POLLHUP
	}
	return e | when[uint32](s.isReadable(), unix.POLLIN) | when[uint32](s.urgent, unix.POLLPRI) | when(s.isWritable(), writable)
}

func (s *socket) isReadable() bool {
	if s.kind != unix.SOCK_STREAM {
		return len(s.in) > 0
	}
	return s.buffered-when(s.skipsUrgent(), 1) >= max(when(s.isTCP(), s.leastRead()), 1)
}

func (s *socket) isWritable() bool {
	if s.kind != unix.SOCK_STREAM {
		return s.peer == nil || s.peer.takesDatagram(s)
	}
	return s.shut || s.deserted || s.space() >= leastSpace
}

func (s *socket) takeError() (no unix.Errno) {
	no, s.err = s.err, 0
	return no
}

func (s *socket) shutdown(how int) int64 {
	reads, writes := how != unix.SHUT_WR, how != unix.SHUT_RD
	switch {
	case how < unix.SHUT_RD || how > unix.SHUT_RDWR:
		return fail(unix.EINVAL)
	case s.family == unix.AF_NETLINK:
		return fail(unix.EOPNOTSUPP)
	case s.isTCP() && s.state == listening && !reads:
		return 0
	case s.isTCP() && (s.state == listening || s.state == connecting):
		s.disconnect()
		return 0
	case s.isTCP() && !s.isConnected():
		return fail(unix.ENOTCONN)
	}
	switch {
	case s.isTCP() && writes && !s.shut && s.peer != nil:
		s.peer.EOF()
	case s.isTCP() && writes && !s.shut:
		s.conn.CloseWrite()
		s.wrote()
	case s.family == unix.AF_UNIX && s.hasConnections() && s.peer != nil:
		s.peer.stop(writes, reads)
	}
	s.stop(reads, writes)
	return when(s.isUDP() && s.state != connected, fail(unix.ENOTCONN))
}

// stop ends the reading or the writing of this side.
func (s *socket) stop(reads, writes bool) {
	s.eof, s.shut = s.eof || reads, s.shut || writes
	s.f.changed()
}

// hangUp ends the connection or the listening of a socket, and drops what it has received.
func (s *socket) hangUp(reset bool) {
	was, in := s.state, s.in
	s.state, s.in, s.buffered, s.urgent = released, nil, 0, false
	s.stopTimers()
	switch {
	case was == released:
	case was == listening:
		s.unlisten()
	case s.conn != nil:
		s.conn.Close(reset)
	case s.peer != nil && s.hasConnections() && was == connected:
		s.peer.Ended(when(reset, unix.ECONNRESET))
	}
	for _, m := range in {
		releaseRights(m.rights)
	}
	s.wakeWriters()
}

// disconnect makes a socket of IP as it was before connect or listen.
func (s *socket) disconnect() {
	s.hangUp(true)
	s.setLocal(s.requested)
	if s.peer != nil {
		s.peer.peer = nil
	}
	s.state, s.remote, s.peer, s.conn = unconnected, netip.AddrPort{}, nil, nil
	s.eof, s.shut, s.finished, s.deserted, s.announced, s.silent = false, false, false, false, false, false
	s.f.changed()
}

// close resets a connection if data was not read, or if SO_LINGER says so.
func (s *socket) close() {
	s.hangUp(len(s.in) > 0 || s.isTCP() && s.linger == unix.Linger{Onoff: 1})
	s.setLocal(netip.AddrPort{})
	if s.m.abstract[s.name] == s {
		delete(s.m.abstract, s.name)
	}
}
