//go:build linux && (amd64 || arm64)

package supervisor

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"golang.org/x/sys/unix"
)

var (
	loopback  = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	loopback6 = netip.IPv6Loopback()
)

// loadAddress reads a struct sockaddr.
func (t *thread) loadAddress(at, size uint64) ([]byte, unix.Errno) {
	const storage = 128
	if n := int32(size); n < 2 || n > storage {
		return nil, unix.EINVAL
	}
	b := t.load(t.required(at), int(int32(size)))
	return b, when(t.faulted, unix.EFAULT)
}

// storeAddress writes a struct sockaddr to a buffer whose size is at another address.
func (t *thread) storeAddress(at, sizeAt uint64, b []byte) int64 {
	room := int(int32(t.load32(t.required(sizeAt))))
	if room < 0 {
		return fail(unix.EINVAL)
	} else if n := min(room, len(b)); n > 0 {
		t.store(t.required(at), b[:n])
	}
	t.store32(sizeAt, uint32(len(b)))
	return 0
}

func familyOf(address []byte) int { return int(le.Uint16(address)) }

// parseAddress decodes a struct sockaddr_in or sockaddr_in6.
func parseAddress(family int, b []byte) (netip.AddrPort, unix.Errno) {
	const withoutScope = unix.SizeofSockaddrInet6 - 4
	switch {
	case len(b) < unix.SizeofSockaddrInet4 || family == unix.AF_INET6 && len(b) < withoutScope:
		return netip.AddrPort{}, unix.EINVAL
	case familyOf(b) != family:
		return netip.AddrPort{}, unix.EAFNOSUPPORT
	case family == unix.AF_INET:
		return netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:])), binary.BigEndian.Uint16(b[2:])), 0
	}
	return netip.AddrPortFrom(netip.AddrFrom16([16]byte(b[8:])).Unmap(), binary.BigEndian.Uint16(b[2:])), 0
}

// parseDestination returns the address to which a socket connects or sends. No address means this machine.
func (s *socket) parseDestination(b []byte) (netip.AddrPort, unix.Errno) {
	family := s.family
	if s.isUDP() && familyOf(b) == unix.AF_INET {
		family = unix.AF_INET
	}
	to, no := parseAddress(family, b)
	ip, own := to.Addr(), s.requested.Addr()
	if ip.Is6() && ip.IsUnspecified() && own.Is6() {
		ip = loopback6
	} else if ip.IsUnspecified() && own.Is4() && !own.IsUnspecified() {
		ip = own
	} else if ip.IsUnspecified() {
		ip = loopback
	}
	switch {
	case no != 0:
	case ip.Is4() && own.Is6() && !s.isDualStack():
		no = unix.ENETUNREACH
	case ip.Is6() && own.Is4():
		no = unix.EAFNOSUPPORT
	case own.Is4() && own.IsLoopback() && !s.m.isOwn(ip):
		no = unix.EINVAL
	}
	return netip.AddrPortFrom(ip, to.Port()), no
}

// parseName decodes a struct sockaddr_un. An abstract name begins with a zero byte.
func parseName(b []byte) (string, unix.Errno) {
	if familyOf(b) != unix.AF_UNIX || len(b) > unix.SizeofSockaddrUnix {
		return "", unix.EINVAL
	}
	name := string(b[2:])
	if !isAbstract(name) {
		name, _, _ = strings.Cut(name, "\x00")
	}
	return name, 0
}

func isAbstract(name string) bool { return strings.HasPrefix(name, "\x00") }

func encodeAddress(family int, a netip.AddrPort) []byte {
	b := make([]byte, unix.SizeofSockaddrInet6)
	le.PutUint16(b, uint16(family))
	binary.BigEndian.PutUint16(b[2:], a.Port())
	if family == unix.AF_INET {
		copy(b[4:], a.Addr().AsSlice())
		return b[:unix.SizeofSockaddrInet4]
	}
	ip := a.Addr().As16()
	copy(b[8:], ip[:])
	return b
}

func encodeName(name string) []byte {
	return append([]byte{unix.AF_UNIX, 0}, name+when(name != "" && !isAbstract(name), "\x00")...)
}

func encodeNetlink(process int) []byte {
	return bytesOf(&unix.RawSockaddrNetlink{Family: unix.AF_NETLINK, Pid: uint32(process)})
}

// address returns the struct sockaddr of this side.
func (s *socket) address() []byte {
	switch s.family {
	case unix.AF_NETLINK:
		return encodeNetlink(s.owner)
	case unix.AF_UNIX:
		return encodeName(s.name)
	}
	return encodeAddress(s.family, s.local)
}

// peerAddress returns the struct sockaddr of the other side.
func (s *socket) peerAddress() []byte {
	switch s.family {
	case unix.AF_NETLINK:
		return encodeNetlink(0)
	case unix.AF_UNIX:
		return s.peer.address()
	}
	return encodeAddress(s.family, s.remote)
}

// origin returns the struct sockaddr of the sender of a message, or nil if it has none.
func (s *socket) origin(m *message) []byte {
	switch {
	case s.family == unix.AF_NETLINK:
		return encodeNetlink(0)
	case m.from.IsValid():
		return encodeAddress(s.family, m.from)
	case m.name != "":
		return encodeName(m.name)
	}
	return nil
}

func (t *thread) getsockname(s *socket) int64 { return t.storeAddress(t.arg[1], t.arg[2], s.address()) }

func (t *thread) getpeername(s *socket) int64 {
	if !s.isConnected() && s.family != unix.AF_NETLINK {
		return fail(unix.ENOTCONN)
	}
	return t.storeAddress(t.arg[1], t.arg[2], s.peerAddress())
}
