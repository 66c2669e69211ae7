//go:build linux && (amd64 || arm64)

package supervisor

import (
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// A struct ifreq has the name of an interface, and then a value.
const interfaceNameSize, interfaceRequestSize = 16, 40

// socketIoctls are the requests of ioctl that only sockets know.
var socketIoctls = options{call: "ioctl on a socket", rows: []option{
	{unix.SIOCINQ, queueIoctl("SIOCINQ", (*socket).readable)},
	{unix.SIOCOUTQ, queueIoctl("SIOCOUTQ", (*socket).unsent)},
	{unix.SIOCOUTQNSD, queueIoctl("SIOCOUTQNSD", (*socket).unsent)},
	{unix.SIOCATMARK, queueIoctl("SIOCATMARK", func(s *socket) int { return when(s.atMark(), 1) })},
	{unix.SIOCGIFCONF, simulated("SIOCGIFCONF", free, (*thread).listInterfaces, "")},
	{unix.SIOCGIFNAME, simulated("SIOCGIFNAME", free, (*thread).nameInterface, "")},
	{unix.SIOCGIFINDEX, interfaceIoctl("SIOCGIFINDEX", func(n netInterface) []byte { return intBytes(n.index) })},
	{unix.SIOCGIFFLAGS, interfaceIoctl("SIOCGIFFLAGS", func(n netInterface) []byte { return le.AppendUint16(nil, n.flags) })},
	{unix.SIOCGIFMTU, interfaceIoctl("SIOCGIFMTU", func(n netInterface) []byte { return intBytes(n.mtu) })},
	{unix.SIOCGIFMETRIC, interfaceIoctl("SIOCGIFMETRIC", func(netInterface) []byte { return intBytes(0) })},
	{unix.SIOCGIFTXQLEN, interfaceIoctl("SIOCGIFTXQLEN", func(netInterface) []byte { return intBytes(0) })},
	{unix.SIOCGIFADDR, interfaceIoctl("SIOCGIFADDR", func(n netInterface) []byte { return withoutPort(n.ip()) })},
	{unix.SIOCGIFDSTADDR, interfaceIoctl("SIOCGIFDSTADDR", func(n netInterface) []byte { return withoutPort(n.ip()) })},
	{unix.SIOCGIFNETMASK, interfaceIoctl("SIOCGIFNETMASK", func(n netInterface) []byte { return withoutPort(n.mask()) })},
	{unix.SIOCGIFBRDADDR, interfaceIoctl("SIOCGIFBRDADDR", func(n netInterface) []byte { return withoutPort(when(!n.isLoopback(), n.broadcast())) })},
	{unix.SIOCGIFHWADDR, interfaceIoctl("SIOCGIFHWADDR", func(n netInterface) []byte { return append(le.AppendUint16(nil, n.hardware), n.mac()...) })},
	{unix.SIOCETHTOOL, refused("SIOCETHTOOL", unix.EOPNOTSUPP, "the interfaces have no driver").with(unnamed)},
}, other: refused("other requests", unix.ENOTTY, "interfaces and routes cannot change").with(usual)}

// socketIoctl answers an ioctl on a socket.
func (t *thread) socketIoctl(_ *socket, request uint32) int64 {
	const terminal = 'T'
	if request>>8&255 == terminal && request != unix.SIOCINQ && request != unix.SIOCOUTQ {
		return fail(unix.ENOTTY)
	}
	return socketIoctls.serve(t, uint64(request))
}

func queueIoctl(name string, get func(*socket) int) row {
	return simulated(name, free, onSocket(func(t *thread, s *socket) int64 {
		if s.state == listening {
			return fail(unix.EINVAL)
		}
		t.store32(t.required(t.arg[2]), uint32(get(s)))
		return 0
	}), "")
}

func withoutPort(ip netip.Addr) []byte { return encodeAddress(unix.AF_INET, netip.AddrPortFrom(ip, 0)) }

func interfaceIoctl(name string, get func(netInterface) []byte) row {
	return simulated(name, free, func(t *thread) int64 {
		all := t.p.m.interfaces()
		name, _, _ := strings.Cut(string(t.load(t.required(t.arg[2]), interfaceNameSize)), "\x00")
		i := slices.IndexFunc(all, func(n netInterface) bool { return n.name == name })
		if i < 0 {
			return fail(unix.ENODEV)
		}
		t.store(t.arg[2]+interfaceNameSize, get(all[i]))
		return 0
	}, "")
}

func (t *thread) nameInterface() int64 {
	all, index := t.p.m.interfaces(), t.load32(t.required(t.arg[2])+interfaceNameSize)
	if index < 1 || int(index) > len(all) {
		return fail(unix.ENODEV)
	}
	t.store(t.arg[2], []byte(all[index-1].name+"\x00"))
	return 0
}

// listInterfaces fills a struct ifconf.
func (t *thread) listInterfaces() int64 {
	all, at := t.p.m.interfaces(), t.required(t.arg[2])
	list := make([]byte, interfaceRequestSize*len(all))
	for i, n := range all {
		copy(list[i*interfaceRequestSize:], n.name)
		copy(list[i*interfaceRequestSize+interfaceNameSize:], withoutPort(n.ip()))
	}
	if to := t.load64(at + 8); to != 0 {
		list = list[:min(len(list), int(t.load32(at))/interfaceRequestSize*interfaceRequestSize)]
		t.store(to, list)
	}
	t.store32(at, uint32(len(list)))
	return 0
}
