//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// networkFiles adds the files that describe the network.
func (m *Machine) networkFiles() {
	for _, f := range [][2]string{
		{"/etc/resolv.conf", "nameserver " + nameServer.Addr().String() + "\noptions ndots:0"},
		{"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns"},
		{"/etc/host.conf", "multi on"},
		{"/proc/net/if_inet6", "00000000000000000000000000000001 01 80 10 80       lo"},
		{"/proc/sys/net/core/somaxconn", fmt.Sprint(longestBacklog)},
		{"/proc/sys/net/core/optmem_max", fmt.Sprint(mostControl)},
		{"/proc/sys/net/core/rmem_default", fmt.Sprint(defaultBuffer)},
		{"/proc/sys/net/core/wmem_default", fmt.Sprint(defaultBuffer)},
		{"/proc/sys/net/core/rmem_max", fmt.Sprint(mostBuffer)},
		{"/proc/sys/net/core/wmem_max", fmt.Sprint(mostBuffer)},
		{"/proc/sys/net/ipv4/ip_local_port_range", fmt.Sprintf("%d\t%d", firstFreePort, lastFreePort)},
		{"/proc/sys/net/ipv4/ip_unprivileged_port_start", "0"},
		{"/proc/sys/net/ipv4/tcp_fastopen", "0"},
		{"/proc/sys/net/ipv4/tcp_keepalive_time", fmt.Sprint(initialNumbers[optionKey{unix.SOL_TCP, unix.TCP_KEEPIDLE}])},
		{"/proc/sys/net/ipv4/tcp_keepalive_intvl", fmt.Sprint(initialNumbers[optionKey{unix.SOL_TCP, unix.TCP_KEEPINTVL}])},
		{"/proc/sys/net/ipv4/tcp_keepalive_probes", fmt.Sprint(initialNumbers[optionKey{unix.SOL_TCP, unix.TCP_KEEPCNT}])},
		{"/proc/sys/net/ipv6/bindv6only", "0"},
		{"/proc/sys/net/ipv6/conf/all/disable_ipv6", "0"},
	} {
		m.generated(f[0], func(*thread) string { return f[1] + "\n" })
	}
	for _, n := range m.interfaces() {
		m.generated("/sys/class/net/"+n.name+"/address", func(*thread) string { return strings.ReplaceAll(fmt.Sprintf("% x\n", n.mac()), " ", ":") })
		m.generated("/sys/class/net/"+n.name+"/mtu", func(*thread) string { return fmt.Sprintln(n.mtu) })
	}
	m.generated("/etc/hosts", func(*thread) string { return m.hosts() })
	m.generated("/proc/net/dev", func(*thread) string { return m.deviceList() })
	m.generated("/proc/net/route", func(*thread) string { return m.routeList() })
	m.generated("/proc/net/tcp", func(*thread) string { return m.socketList(unix.AF_INET, unix.SOCK_STREAM) })
	m.generated("/proc/net/tcp6", func(*thread) string { return m.socketList(unix.AF_INET6, unix.SOCK_STREAM) })
	m.generated("/proc/net/udp", func(*thread) string { return m.socketList(unix.AF_INET, unix.SOCK_DGRAM) })
	m.generated("/proc/net/udp6", func(*thread) string { return m.socketList(unix.AF_INET6, unix.SOCK_DGRAM) })
}

// deviceList returns the text of /proc/net/dev. It counts no packets.
func (m *Machine) deviceList() string {
	text := "Inter-|   Receive                                                |  Transmit\n" +
		" face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed\n"
	for _, n := range m.interfaces() {
		text += fmt.Sprintf("%6s:%s\n", n.name, strings.Repeat("       0", 16))
	}
	return text
}

func (m *Machine) routeList() string {
	n := m.interfaces()[1]
	return "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" +
		fmt.Sprintf("%s\t%s\t00000000\t0001\t0\t0\t0\t%s\t0\t0\t0\n", n.name, hexWords(n.addresses[0].Masked().Addr().AsSlice()), hexWords(n.mask().AsSlice()))
}

// hexWords writes an address as /proc/net does.
func hexWords(b []byte) (text string) {
	for word := range slices.Chunk(b, 4) {
		text += fmt.Sprintf("%08X", le.Uint32(word))
	}
	return text
}

// socketList returns the text of /proc/net/tcp or a similar file. Health checks and netstat read it.
func (m *Machine) socketList(family, kind int) string {
	var all []*socket
	for _, sockets := range m.ports {
		for _, s := range sockets {
			if s.family == family && s.kind == kind && (s.isUDP() || s.tcpState() != unix.BPF_TCP_CLOSE) {
				all = append(all, s)
			}
		}
	}
	slices.SortFunc(all, func(a, b *socket) int { return cmp.Compare(a.serial, b.serial) })
	address := func(a netip.AddrPort) string {
		ip := a.Addr().As16()
		return fmt.Sprintf("%s:%04X", hexWords(ip[when(family == unix.AF_INET, 12):]), a.Port())
	}
	var b strings.Builder
	b.WriteString("  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n")
	for i, s := range all {
		fmt.Fprintf(&b, "%4d: %s %s %02X %08X:%08X 00:00000000 00000000 %5d        0 %d 1 0000000000000000 100 0 0 10 0\n",
			i, address(s.local), address(s.remote), s.tcpState(), s.unsent(), s.buffered+len(s.backlog), userID, m.nodeOf(s.f).number)
	}
	return b.String()
}
