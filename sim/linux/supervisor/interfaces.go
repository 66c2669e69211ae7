//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"encoding/binary"
	"math"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// netInterface is a network interface of a machine. Java, Go and Node list them at their start.
type netInterface struct {
	index     int
	name      string
	addresses []netip.Prefix // the first one is of IPv4
	mtu       int
	flags     uint16
	hardware  uint16
}

const loopbackMTU, ethernetMTU = 65536, 1500

// interfaces returns those of a container of Docker, whose only address of IPv6 is ::1.
func (m *Machine) interfaces() []netInterface {
	const up = unix.IFF_UP | unix.IFF_RUNNING
	return []netInterface{
		{1, "lo", []netip.Prefix{netip.PrefixFrom(loopback, 8), netip.PrefixFrom(loopback6, 128)}, loopbackMTU, up | unix.IFF_LOOPBACK, unix.ARPHRD_LOOPBACK},
		{2, "eth0", []netip.Prefix{netip.PrefixFrom(m.cfg.IP, 16)}, ethernetMTU, up | unix.IFF_BROADCAST, unix.ARPHRD_ETHER},
	}
}

func (n netInterface) ip() netip.Addr   { return n.addresses[0].Addr() }
func (n netInterface) isLoopback() bool { return n.flags&unix.IFF_LOOPBACK != 0 }

func ipOfBits(bits uint32) netip.Addr {
	return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, bits)))
}

func (n netInterface) hostBits() uint32 { return math.MaxUint32 >> n.addresses[0].Bits() }
func (n netInterface) mask() netip.Addr { return ipOfBits(^n.hostBits()) }

func (n netInterface) broadcast() netip.Addr {
	return ipOfBits(binary.BigEndian.Uint32(n.ip().AsSlice()) | n.hostBits())
}

func (n netInterface) mac() []byte {
	if n.isLoopback() {
		return make([]byte, 6)
	}
	return append([]byte{2, 0}, n.ip().AsSlice()...)
}

// answerRoute answers a request of netlink. It lists interfaces, addresses and routes; other lists are empty.
func (s *socket) answerRoute(request []byte) {
	if len(request) < unix.SizeofNlMsghdr {
		return
	}
	var answer []byte
	add := func(kind, flags uint16, parts ...[]byte) {
		body := slices.Concat(parts...)
		header := unix.NlMsghdr{Len: uint32(unix.SizeofNlMsghdr + len(body)), Type: kind, Flags: flags, Seq: le.Uint32(request[8:]), Pid: uint32(s.owner)}
		answer = slices.Concat(answer, bytesOf(&header), body)
	}
	reject := func(no unix.Errno) {
		add(unix.NLMSG_ERROR, 0, intBytes(int(fail(no))), request[:unix.SizeofNlMsghdr])
	}
	const get = 2 // the last two bits of a type say new, delete, get or set
	kind, flags, body := le.Uint16(request[4:]), le.Uint16(request[6:]), request[unix.SizeofNlMsghdr:]
	switch {
	case kind%4 != get:
		reject(unix.EPERM)
	case flags&unix.NLM_F_DUMP != 0:
		for _, n := range s.m.interfaces() {
			for _, entry := range n.entries(kind, append(slices.Clip(body), 0)[0]) {
				add(kind-get, unix.NLM_F_MULTI, entry)
			}
		}
		add(unix.NLMSG_DONE, unix.NLM_F_MULTI, make([]byte, 4))
	case kind == unix.RTM_GETLINK && len(body) >= unix.SizeofIfInfomsg:
		all := s.m.interfaces()
		i := slices.IndexFunc(all, func(n netInterface) bool {
			return int(le.Uint32(body[4:])) == n.index || bytes.Contains(body[unix.SizeofIfInfomsg:], routeAttribute(unix.IFLA_IFNAME, []byte(n.name+"\x00")))
		})
		if i < 0 {
			reject(unix.ENODEV)
		} else {
			add(unix.RTM_NEWLINK, 0, all[i].entries(kind, unix.AF_UNSPEC)[0])
		}
	default:
		s.m.missing = "a single route or address from netlink"
		reject(unix.EOPNOTSUPP)
	}
	s.arrived(message{data: answer})
}

func routeAttribute(kind uint16, value []byte) []byte {
	return slices.Concat(bytesOf(&unix.RtAttr{Len: uint16(unix.SizeofRtAttr + len(value)), Type: kind}), value, make([]byte, -len(value)&3))
}

// entries returns the part of an interface in a list of netlink. The family is 0 for all.
func (n netInterface) entries(kind uint16, family uint8) (list [][]byte) {
	const operational = 6 // IF_OPER_UP
	name := []byte(n.name + "\x00")
	switch {
	case kind == unix.RTM_GETLINK:
		list = append(list, slices.Concat(bytesOf(&unix.IfInfomsg{Type: n.hardware, Index: int32(n.index), Flags: uint32(n.flags) | unix.IFF_LOWER_UP}),
			routeAttribute(unix.IFLA_IFNAME, name), routeAttribute(unix.IFLA_MTU, intBytes(n.mtu)), routeAttribute(unix.IFLA_ADDRESS, n.mac()),
			routeAttribute(unix.IFLA_TXQLEN, intBytes(0)), routeAttribute(unix.IFLA_OPERSTATE, []byte{when[byte](!n.isLoopback(), operational)})))
	case kind == unix.RTM_GETADDR:
		for _, a := range n.addresses {
			header := unix.IfAddrmsg{Family: unix.AF_INET6, Prefixlen: uint8(a.Bits()), Flags: unix.IFA_F_PERMANENT,
				Scope: when[uint8](n.isLoopback(), unix.RT_SCOPE_HOST), Index: uint32(n.index)}
			attributes := routeAttribute(unix.IFA_ADDRESS, a.Addr().AsSlice())
			if a.Addr().Is4() {
				header.Family = unix.AF_INET
				attributes = slices.Concat(attributes, routeAttribute(unix.IFA_LOCAL, a.Addr().AsSlice()),
					when(!n.isLoopback(), routeAttribute(unix.IFA_BROADCAST, n.broadcast().AsSlice())), routeAttribute(unix.IFA_LABEL, name))
			}
			if family == unix.AF_UNSPEC || family == header.Family {
				list = append(list, slices.Concat(bytesOf(&header), attributes))
			}
		}
	case kind == unix.RTM_GETROUTE && !n.isLoopback() && family != unix.AF_INET6:
		network := n.addresses[0].Masked()
		list = append(list, slices.Concat(bytesOf(&unix.RtMsg{Family: unix.AF_INET, Dst_len: uint8(network.Bits()), Table: unix.RT_TABLE_MAIN,
			Protocol: unix.RTPROT_KERNEL, Scope: unix.RT_SCOPE_LINK, Type: unix.RTN_UNICAST}), routeAttribute(unix.RTA_DST, network.Addr().AsSlice()),
			routeAttribute(unix.RTA_PREFSRC, n.ip().AsSlice()), routeAttribute(unix.RTA_OIF, intBytes(n.index))))
	}
	return list
}
