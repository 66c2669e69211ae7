//go:build linux && (amd64 || arm64)

package supervisor

import (
	"math"
	"strings"

	"golang.org/x/sys/unix"
)

// optionLevels is the table of setsockopt and getsockopt. The names of a row have the order of its keys.
var optionLevels = []optionLevel{
	{"SOL_SOCKET", unix.SOL_SOCKET, func(*socket) bool { return true }, commonOptions()},
	{"IPPROTO_TCP", unix.SOL_TCP, (*socket).isTCP, tcpOptions()},
	{"IPPROTO_UDP", unix.SOL_UDP, (*socket).isUDP, udpOptions()},
	{"IPPROTO_IP", unix.SOL_IP, (*socket).isInternet, ipOptions()},
	{"IPPROTO_IPV6", unix.SOL_IPV6, func(s *socket) bool { return s.family == unix.AF_INET6 }, ipv6Options()},
	{"SOL_NETLINK", unix.SOL_NETLINK, func(s *socket) bool { return s.family == unix.AF_NETLINK }, netlinkOptions()},
}

// honoured is the row of simulated options.
func honoured(names, note string) row { return simulated(names, free, nil, note) }

const (
	onlySpeed   = "only speed depends on it"
	noMulticast = "multicast is not simulated"
	noPackets   = "packets are not simulated"
)

func commonOptions() []socketOption {
	return []socketOption{
		reported("SO_TYPE", unix.SO_TYPE, func(s *socket) int { return s.kind }),
		reported("SO_DOMAIN", unix.SO_DOMAIN, func(s *socket) int { return s.family }),
		reported("SO_PROTOCOL", unix.SO_PROTOCOL, func(s *socket) int { return when(s.isTCP(), unix.IPPROTO_TCP) + when(s.isUDP(), unix.IPPROTO_UDP) }),
		reported("SO_ERROR", unix.SO_ERROR, func(s *socket) int { return int(s.takeError()) }),
		reported("SO_ACCEPTCONN", unix.SO_ACCEPTCONN, func(s *socket) int { return when(s.state == listening, 1) }),
		reported("SO_SNDLOWAT", unix.SO_SNDLOWAT, func(*socket) int { return 1 }),
		reported("SO_INCOMING_NAPI_ID", unix.SO_INCOMING_NAPI_ID, func(*socket) int { return 0 }),
		{row: honoured("SO_PEERCRED", ""), keys: []int{unix.SO_PEERCRED}, get: (*socket).peerCredentials},
		{row: honoured("SO_PEERNAME", ""), keys: []int{unix.SO_PEERNAME}, get: func(s *socket, _ optionKey) ([]byte, unix.Errno) {
			if !s.isConnected() {
				return nil, unix.ENOTCONN
			}
			return s.peerAddress(), 0
		}},
		{row: honoured("SO_COOKIE", ""), keys: []int{unix.SO_COOKIE}, get: func(s *socket, _ optionKey) ([]byte, unix.Errno) { return words(s.serial), 0 }},
		onOff(honoured("SO_REUSEADDR", "a closed connection frees its port at once: there is no TIME_WAIT"), unix.SO_REUSEADDR),
		onOff(honoured("SO_REUSEPORT SO_PASSCRED SO_OOBINLINE", ""), unix.SO_REUSEPORT, unix.SO_PASSCRED, unix.SO_OOBINLINE),
		onOff(honoured("SO_TIMESTAMP SO_TIMESTAMPNS", ""), unix.SO_TIMESTAMP, unix.SO_TIMESTAMPNS),
		onOff(honoured("SO_BROADCAST", "a broadcast reaches nobody, and gives a note"), unix.SO_BROADCAST),
		onOff(honoured("SO_KEEPALIVE", ""), unix.SO_KEEPALIVE).then((*socket).keepAlive),
		{honoured("SO_SNDBUF SO_RCVBUF", "between machines the network holds up to 1 MB more"), []int{unix.SO_SNDBUF, unix.SO_RCVBUF},
			(*socket).setBuffer, (*socket).getBuffer},
		{honoured("SO_RCVLOWAT", ""), []int{unix.SO_RCVLOWAT}, (*socket).setLowWater,
			func(s *socket, _ optionKey) ([]byte, unix.Errno) { return intBytes(s.lowWater), 0 }},
		{honoured("SO_RCVTIMEO SO_SNDTIMEO SO_RCVTIMEO_NEW SO_SNDTIMEO_NEW", ""),
			[]int{unix.SO_RCVTIMEO, unix.SO_SNDTIMEO, unix.SO_RCVTIMEO_NEW, unix.SO_SNDTIMEO_NEW}, (*socket).setTimeout, (*socket).getTimeout},
		{honoured("SO_LINGER", "a time of 0 resets the connection. With another time close does not wait, and the data still arrives"),
			[]int{unix.SO_LINGER}, (*socket).setLinger, func(s *socket, _ optionKey) ([]byte, unix.Errno) { return bytesOf(&s.linger), 0 }},
		privileged("SO_DEBUG", unix.EACCES, unix.SO_DEBUG),
		privileged("SO_SNDBUFFORCE SO_RCVBUFFORCE SO_MARK", unix.EPERM, unix.SO_SNDBUFFORCE, unix.SO_RCVBUFFORCE, unix.SO_MARK),
		onOff(harmless("SO_DONTROUTE", "no router is between the machines"), unix.SO_DONTROUTE),
		onOff(harmless("SO_NO_CHECK SO_BSDCOMPAT SO_PREFER_BUSY_POLL SO_SELECT_ERR_QUEUE", onlySpeed),
			unix.SO_NO_CHECK, unix.SO_BSDCOMPAT, unix.SO_PREFER_BUSY_POLL, unix.SO_SELECT_ERR_QUEUE),
		anyNumber(harmless("SO_PRIORITY SO_INCOMING_CPU SO_BUSY_POLL SO_BUSY_POLL_BUDGET SO_MAX_PACING_RATE SO_TXREHASH SO_BUF_LOCK SO_RESERVE_MEM", onlySpeed),
			unix.SO_PRIORITY, unix.SO_INCOMING_CPU, unix.SO_BUSY_POLL, unix.SO_BUSY_POLL_BUDGET, unix.SO_MAX_PACING_RATE, unix.SO_TXREHASH,
			unix.SO_BUF_LOCK, unix.SO_RESERVE_MEM),
		dropped(ignored("SO_BINDTODEVICE", "the socket uses both interfaces"), unix.SO_BINDTODEVICE),
		anyNumber(ignored("SO_BINDTOIFINDEX", "the socket uses both interfaces"), unix.SO_BINDTOIFINDEX),
		onOff(ignored("SO_RXQ_OVFL SO_PASSSEC SO_RCVMARK SO_WIFI_STATUS SO_NOFCS", "recvmsg does not report it"),
			unix.SO_RXQ_OVFL, unix.SO_PASSSEC, unix.SO_RCVMARK, unix.SO_WIFI_STATUS, unix.SO_NOFCS),
		absent("SO_ATTACH_FILTER SO_DETACH_FILTER SO_LOCK_FILTER SO_BPF_EXTENSIONS SO_ATTACH_BPF SO_ATTACH_REUSEPORT_CBPF SO_ATTACH_REUSEPORT_EBPF SO_DETACH_REUSEPORT_BPF",
			noPackets, unix.SO_ATTACH_FILTER, unix.SO_DETACH_FILTER, unix.SO_LOCK_FILTER, unix.SO_BPF_EXTENSIONS, unix.SO_ATTACH_BPF,
			unix.SO_ATTACH_REUSEPORT_CBPF, unix.SO_ATTACH_REUSEPORT_EBPF, unix.SO_DETACH_REUSEPORT_BPF),
		absent("SO_TIMESTAMPING SO_TIMESTAMPING_NEW SO_TIMESTAMP_NEW SO_TIMESTAMPNS_NEW SO_TXTIME SO_CNX_ADVICE SO_ZEROCOPY SO_PEEK_OFF SO_MEMINFO",
			"programs do without it", unix.SO_TIMESTAMPING, unix.SO_TIMESTAMPING_NEW, unix.SO_TIMESTAMP_NEW, unix.SO_TIMESTAMPNS_NEW, unix.SO_TXTIME,
			unix.SO_CNX_ADVICE, unix.SO_ZEROCOPY, unix.SO_PEEK_OFF, unix.SO_MEMINFO),
		absent("SO_PEERSEC SO_PEERGROUPS SO_PEERPIDFD SO_PASSPIDFD SO_NETNS_COOKIE", "programs use SO_PEERCRED",
			unix.SO_PEERSEC, unix.SO_PEERGROUPS, unix.SO_PEERPIDFD, unix.SO_PASSPIDFD, unix.SO_NETNS_COOKIE),
	}
}

func tcpOptions() []socketOption {
	const longestKeepalive, mostProbes, leastSegment, mostSegment = 32767, 127, 88, 32767
	const networkLimit = "the simulated network itself fails a connection after 925 seconds of a cut"
	segment := checked(harmless("TCP_MAXSEG", noPackets), func(_ *socket, _ optionKey, n int) (int, unix.Errno) {
		return n, when(n != 0 && (n < leastSegment || n > mostSegment), unix.EINVAL)
	}, unix.TCP_MAXSEG)
	segment.get = func(s *socket, _ optionKey) ([]byte, unix.Errno) { return intBytes(s.segmentSize()), 0 }
	return []socketOption{
		ranged(honoured("TCP_KEEPIDLE TCP_KEEPINTVL", ""), 1, longestKeepalive, unix.TCP_KEEPIDLE, unix.TCP_KEEPINTVL).then((*socket).keepAlive),
		ranged(honoured("TCP_KEEPCNT", ""), 1, mostProbes, unix.TCP_KEEPCNT),
		ranged(honoured("TCP_USER_TIMEOUT", "it does not end a connection whose other side only does not read. With a longer timeout or none, "+networkLimit),
			0, math.MaxInt, unix.TCP_USER_TIMEOUT),
		ranged(honoured("TCP_SYNCNT", "the simulated network gives up after 127 seconds at most"), 1, mostProbes, unix.TCP_SYNCNT),
		ranged(honoured("TCP_INQ", ""), 0, 1, unix.TCP_INQ),
		{row: honoured("TCP_INFO", "it has the state, the backlog, the bytes and the probes. Times and windows are constants"),
			keys: []int{unix.TCP_INFO}, get: (*socket).tcpInfo},
		onOff(harmless("TCP_NODELAY TCP_CORK", "each write leaves at once"), unix.TCP_NODELAY, unix.TCP_CORK),
		onOff(harmless("TCP_QUICKACK TCP_THIN_LINEAR_TIMEOUTS TCP_THIN_DUPACK TCP_FASTOPEN_CONNECT TCP_FASTOPEN_NO_COOKIE", onlySpeed),
			unix.TCP_QUICKACK, unix.TCP_THIN_LINEAR_TIMEOUTS, unix.TCP_THIN_DUPACK, unix.TCP_FASTOPEN_CONNECT, unix.TCP_FASTOPEN_NO_COOKIE),
		anyNumber(harmless("TCP_FASTOPEN TCP_WINDOW_CLAMP TCP_NOTSENT_LOWAT TCP_LINGER2 TCP_TX_DELAY", onlySpeed),
			unix.TCP_FASTOPEN, unix.TCP_WINDOW_CLAMP, unix.TCP_NOTSENT_LOWAT, unix.TCP_LINGER2, unix.TCP_TX_DELAY),
		anyNumber(harmless("TCP_DEFER_ACCEPT", "accept does not wait for the first data"), unix.TCP_DEFER_ACCEPT),
		segment,
		{harmless("TCP_CONGESTION", onlySpeed), []int{unix.TCP_CONGESTION}, (*socket).setCongestion, func(s *socket, _ optionKey) ([]byte, unix.Errno) {
			const size = 16
			return append([]byte(s.congestion), make([]byte, size-len(s.congestion))...), 0
		}},
		privileged("TCP_REPAIR TCP_REPAIR_QUEUE TCP_QUEUE_SEQ TCP_REPAIR_OPTIONS TCP_REPAIR_WINDOW TCP_TIMESTAMP", unix.EPERM,
			unix.TCP_REPAIR, unix.TCP_REPAIR_QUEUE, unix.TCP_QUEUE_SEQ, unix.TCP_REPAIR_OPTIONS, unix.TCP_REPAIR_WINDOW, unix.TCP_TIMESTAMP),
		absent("TCP_MD5SIG TCP_MD5SIG_EXT TCP_SAVE_SYN TCP_SAVED_SYN TCP_CC_INFO TCP_FASTOPEN_KEY TCP_ZEROCOPY_RECEIVE", noPackets, unix.TCP_MD5SIG,
			unix.TCP_MD5SIG_EXT, unix.TCP_SAVE_SYN, unix.TCP_SAVED_SYN, unix.TCP_CC_INFO, unix.TCP_FASTOPEN_KEY, unix.TCP_ZEROCOPY_RECEIVE),
		absent("TCP_ULP", "programs encrypt by themselves, as without TLS in the kernel", unix.TCP_ULP),
	}
}

func udpOptions() []socketOption {
	return []socketOption{
		onOff(honoured("UDP_CORK", ""), unix.UDP_CORK).then(func(s *socket) {
			if s.corked != nil {
				s.postUDP(message{}, false)
			}
		}),
		onOff(harmless("UDP_GRO UDP_NO_CHECK6_TX UDP_NO_CHECK6_RX", onlySpeed), unix.UDP_GRO, unix.UDP_NO_CHECK6_TX, unix.UDP_NO_CHECK6_RX),
		absent("UDP_SEGMENT", "programs send one datagram at a time", unix.UDP_SEGMENT).probed(),
		absent("UDP_ENCAP", noPackets, unix.UDP_ENCAP),
	}
}

const errorQueueNote = "the next call on the socket reports the error. MSG_ERRQUEUE finds nothing"

func ipOptions() []socketOption {
	const congestionBits = 3
	return []socketOption{
		checked(honoured("IP_TTL", ""), func(_ *socket, _ optionKey, n int) (int, unix.Errno) {
			if n == -1 {
				return defaultHops, 0
			}
			return n, when(n < 1 || n > 255, unix.EINVAL)
		}, unix.IP_TTL),
		checked(honoured("IP_TOS", ""), func(s *socket, _ optionKey, n int) (int, unix.Errno) {
			return n & 255 &^ when(s.isTCP(), congestionBits), 0
		}, unix.IP_TOS),
		onOff(honoured("IP_PKTINFO IP_RECVTTL IP_RECVTOS IP_RECVORIGDSTADDR IP_FREEBIND IP_BIND_ADDRESS_NO_PORT", ""),
			unix.IP_PKTINFO, unix.IP_RECVTTL, unix.IP_RECVTOS, unix.IP_RECVORIGDSTADDR, unix.IP_FREEBIND, unix.IP_BIND_ADDRESS_NO_PORT),
		onOff(honoured("IP_RECVERR", errorQueueNote), unix.IP_RECVERR),
		{row: honoured("IP_MTU", ""), keys: []int{unix.IP_MTU}, get: (*socket).getMTU},
		privileged("IP_TRANSPARENT IP_IPSEC_POLICY IP_XFRM_POLICY", unix.EPERM, unix.IP_TRANSPARENT, unix.IP_IPSEC_POLICY, unix.IP_XFRM_POLICY),
		ranged(harmless("IP_MTU_DISCOVER", "a datagram is never too large for a link"), 0, unix.IP_PMTUDISC_OMIT, unix.IP_MTU_DISCOVER),
		onOff(harmless("IP_RECVOPTS IP_RETOPTS IP_RECVFRAGSIZE IP_RECVERR_RFC4884", "no datagram has options or fragments"),
			unix.IP_RECVOPTS, unix.IP_RETOPTS, unix.IP_RECVFRAGSIZE, unix.IP_RECVERR_RFC4884),
		ranged(harmless("IP_MULTICAST_TTL", onlyMulticast), -1, 255, unix.IP_MULTICAST_TTL),
		onOff(harmless("IP_MULTICAST_LOOP IP_MULTICAST_ALL", onlyMulticast), unix.IP_MULTICAST_LOOP, unix.IP_MULTICAST_ALL),
		{harmless("IP_MULTICAST_IF", onlyMulticast), []int{unix.IP_MULTICAST_IF}, (*socket).setMulticastSource,
			func(s *socket, _ optionKey) ([]byte, unix.Errno) { return s.multicastFrom[:], 0 }},
		dropped(ignored("IP_ADD_MEMBERSHIP IP_DROP_MEMBERSHIP IP_ADD_SOURCE_MEMBERSHIP IP_DROP_SOURCE_MEMBERSHIP IP_BLOCK_SOURCE IP_UNBLOCK_SOURCE IP_MSFILTER", noMulticast),
			unix.IP_ADD_MEMBERSHIP, unix.IP_DROP_MEMBERSHIP, unix.IP_ADD_SOURCE_MEMBERSHIP, unix.IP_DROP_SOURCE_MEMBERSHIP, unix.IP_BLOCK_SOURCE,
			unix.IP_UNBLOCK_SOURCE, unix.IP_MSFILTER),
		groupOptions(),
		dropped(ignored("IP_OPTIONS", noPackets), unix.IP_OPTIONS),
		anyNumber(ignored("IP_MINTTL IP_UNICAST_IF IP_PASSSEC IP_CHECKSUM", noPackets), unix.IP_MINTTL, unix.IP_UNICAST_IF, unix.IP_PASSSEC, unix.IP_CHECKSUM),
		absent("IP_LOCAL_PORT_RANGE IP_PKTOPTIONS", "programs do without it", unix.IP_LOCAL_PORT_RANGE, unix.IP_PKTOPTIONS),
	}
}

const onlyMulticast = "it matters only for a multicast, which gives a note"

// groupOptions are the same for IPv4 and IPv6.
func groupOptions() socketOption {
	return dropped(ignored("MCAST_JOIN_GROUP MCAST_LEAVE_GROUP MCAST_JOIN_SOURCE_GROUP MCAST_LEAVE_SOURCE_GROUP MCAST_BLOCK_SOURCE MCAST_UNBLOCK_SOURCE MCAST_MSFILTER", noMulticast),
		unix.MCAST_JOIN_GROUP, unix.MCAST_LEAVE_GROUP, unix.MCAST_JOIN_SOURCE_GROUP, unix.MCAST_LEAVE_SOURCE_GROUP, unix.MCAST_BLOCK_SOURCE,
		unix.MCAST_UNBLOCK_SOURCE, unix.MCAST_MSFILTER)
}

func ipv6Options() []socketOption {
	const flowInfo, flowInfoSend = 11, 33
	return []socketOption{
		checked(honoured("IPV6_V6ONLY", ""), func(s *socket, _ optionKey, n int) (int, unix.Errno) {
			return when(n != 0, 1), when(s.local.Port() != 0, unix.EINVAL)
		}, unix.IPV6_V6ONLY),
		ranged(honoured("IPV6_UNICAST_HOPS IPV6_TCLASS", ""), -1, 255, unix.IPV6_UNICAST_HOPS, unix.IPV6_TCLASS),
		onOff(honoured("IPV6_RECVPKTINFO IPV6_RECVHOPLIMIT IPV6_RECVTCLASS IPV6_RECVORIGDSTADDR IPV6_FREEBIND", ""),
			unix.IPV6_RECVPKTINFO, unix.IPV6_RECVHOPLIMIT, unix.IPV6_RECVTCLASS, unix.IPV6_RECVORIGDSTADDR, unix.IPV6_FREEBIND),
		onOff(honoured("IPV6_RECVERR", errorQueueNote), unix.IPV6_RECVERR),
		{row: honoured("IPV6_MTU", ""), keys: []int{unix.IPV6_MTU}, get: (*socket).getMTU, set: func(*socket, optionKey, []byte) unix.Errno { return 0 }},
		privileged("IPV6_TRANSPARENT IPV6_IPSEC_POLICY IPV6_XFRM_POLICY", unix.EPERM, unix.IPV6_TRANSPARENT, unix.IPV6_IPSEC_POLICY, unix.IPV6_XFRM_POLICY),
		ranged(harmless("IPV6_MTU_DISCOVER", "a datagram is never too large for a link"), 0, unix.IPV6_PMTUDISC_OMIT, unix.IPV6_MTU_DISCOVER),
		onOff(harmless("IPV6_DONTFRAG IPV6_RECVPATHMTU IPV6_RECVFRAGSIZE IPV6_RECVHOPOPTS IPV6_RECVDSTOPTS IPV6_RECVRTHDR IPV6_AUTOFLOWLABEL IPV6_FLOWINFO IPV6_FLOWINFO_SEND",
			"no datagram has options, fragments or a label"), unix.IPV6_DONTFRAG, unix.IPV6_RECVPATHMTU, unix.IPV6_RECVFRAGSIZE, unix.IPV6_RECVHOPOPTS,
			unix.IPV6_RECVDSTOPTS, unix.IPV6_RECVRTHDR, unix.IPV6_AUTOFLOWLABEL, flowInfo, flowInfoSend),
		anyNumber(harmless("IPV6_ADDR_PREFERENCES IPV6_UNICAST_IF", "a machine has only the address ::1"), unix.IPV6_ADDR_PREFERENCES, unix.IPV6_UNICAST_IF),
		ranged(harmless("IPV6_MULTICAST_HOPS", onlyMulticast), -1, 255, unix.IPV6_MULTICAST_HOPS),
		anyNumber(harmless("IPV6_MULTICAST_IF IPV6_MULTICAST_LOOP IPV6_MULTICAST_ALL", onlyMulticast),
			unix.IPV6_MULTICAST_IF, unix.IPV6_MULTICAST_LOOP, unix.IPV6_MULTICAST_ALL),
		dropped(ignored("IPV6_JOIN_GROUP IPV6_LEAVE_GROUP", noMulticast), unix.IPV6_JOIN_GROUP, unix.IPV6_LEAVE_GROUP),
		groupOptions(),
		dropped(ignored("IPV6_PKTINFO IPV6_HOPOPTS IPV6_DSTOPTS IPV6_RTHDR IPV6_RTHDRDSTOPTS IPV6_MINHOPCOUNT", noPackets),
			unix.IPV6_PKTINFO, unix.IPV6_HOPOPTS, unix.IPV6_DSTOPTS, unix.IPV6_RTHDR, unix.IPV6_RTHDRDSTOPTS, unix.IPV6_MINHOPCOUNT),
		absent("IPV6_ADDRFORM IPV6_PATHMTU IPV6_JOIN_ANYCAST IPV6_LEAVE_ANYCAST", "programs do without it",
			unix.IPV6_ADDRFORM, unix.IPV6_PATHMTU, unix.IPV6_JOIN_ANYCAST, unix.IPV6_LEAVE_ANYCAST),
	}
}

func netlinkOptions() []socketOption {
	return []socketOption{
		anyNumber(harmless("NETLINK_ADD_MEMBERSHIP NETLINK_DROP_MEMBERSHIP NETLINK_NO_ENOBUFS NETLINK_BROADCAST_ERROR", "the interfaces never change"),
			unix.NETLINK_ADD_MEMBERSHIP, unix.NETLINK_DROP_MEMBERSHIP, unix.NETLINK_NO_ENOBUFS, unix.NETLINK_BROADCAST_ERROR),
		onOff(harmless("NETLINK_EXT_ACK NETLINK_CAP_ACK", "errors have no further text"), unix.NETLINK_EXT_ACK, unix.NETLINK_CAP_ACK),
		absent("NETLINK_GET_STRICT_CHK", "programs filter the lists themselves", unix.NETLINK_GET_STRICT_CHK).probed(),
		absent("NETLINK_PKTINFO", "programs do without it", unix.NETLINK_PKTINFO),
	}
}

// setBuffer doubles the value, as Linux does.
func (s *socket) setBuffer(key optionKey, b []byte) unix.Errno {
	n, no := intOf(key, b)
	if no != 0 {
		return no
	}
	size := 2 * int(min(uint32(n), mostBuffer))
	if key.name == unix.SO_SNDBUF {
		s.sendSize = max(size, leastSend)
		s.Drained()
	} else {
		s.receiveSize = max(size, leastReceive)
		s.resumeReading()
	}
	return 0
}

func (s *socket) getBuffer(key optionKey) ([]byte, unix.Errno) {
	if key.name == unix.SO_SNDBUF {
		return intBytes(s.sendBuffer()), 0
	}
	return intBytes(s.receiveBuffer()), 0
}

func (s *socket) setLowWater(key optionKey, b []byte) unix.Errno {
	n, no := intOf(key, b)
	if no != 0 {
		return no
	}
	was := s.isReadable()
	s.lowWater = int(min(max(uint32(n), 1), math.MaxInt32))
	s.resumeReading()
	if !was && s.isReadable() {
		s.f.changed()
	}
	return 0
}

func (s *socket) timeoutField(key optionKey) *int64 {
	if key.name == unix.SO_SNDTIMEO || key.name == unix.SO_SNDTIMEO_NEW {
		return &s.sendTimeout
	}
	return &s.receiveTimeout
}

// setTimeout takes 0 for no timeout, and a negative time for one of 0.
func (s *socket) setTimeout(key optionKey, b []byte) unix.Errno {
	if len(b) < 16 {
		return unix.EINVAL
	}
	switch seconds, microseconds := int64(le.Uint64(b)), le.Uint64(b[8:]); {
	case microseconds >= uint64(second/micro):
		return unix.EDOM
	case seconds < 0:
		*s.timeoutField(key) = 0
	case seconds == 0 && microseconds == 0:
		*s.timeoutField(key) = never
	default:
		*s.timeoutField(key) = parseTime(b, micro)
	}
	return 0
}

func (s *socket) getTimeout(key optionKey) ([]byte, unix.Errno) {
	d := *s.timeoutField(key) % never
	return words(uint64(d/second), uint64(d%second/micro)), 0
}

func (s *socket) setLinger(_ optionKey, b []byte) unix.Errno {
	if len(b) < unix.SizeofLinger {
		return unix.EINVAL
	}
	s.linger.Onoff = when[int32](le.Uint32(b) != 0, 1)
	if s.linger.Onoff != 0 {
		s.linger.Linger = int32(le.Uint32(b[4:]))
	}
	return 0
}

func (s *socket) setCongestion(_ optionKey, b []byte) unix.Errno {
	name, _, _ := strings.Cut(string(b), "\x00")
	if len(b) == 0 {
		return unix.EINVAL
	} else if name != "cubic" && name != "reno" && name != "bbr" {
		return unix.ENOENT
	}
	s.congestion = name
	return 0
}

// setMulticastSource takes an address, a struct ip_mreq or a struct ip_mreqn.
func (s *socket) setMulticastSource(_ optionKey, b []byte) unix.Errno {
	if len(b) < 4 || s.isTCP() {
		return unix.EINVAL
	}
	copy(s.multicastFrom[:], b[when(len(b) >= unix.SizeofIPMreq, 4):])
	return 0
}

func (s *socket) peerCredentials(optionKey) ([]byte, unix.Errno) {
	switch {
	case s.family == unix.AF_UNIX && s.state == listening:
		return s.m.credentials(s.owner), 0
	case s.family == unix.AF_UNIX && s.peer != nil:
		return s.m.credentials(s.peer.owner), 0
	}
	return bytesOf(&unix.Ucred{Uid: math.MaxUint32, Gid: math.MaxUint32}), 0
}

func (s *socket) mtu() int {
	if s.m.isOwn(s.remote.Addr()) {
		return loopbackMTU - when(s.remote.Addr().Is4(), 1)
	}
	return ethernetMTU
}

func (s *socket) getMTU(optionKey) ([]byte, unix.Errno) {
	return intBytes(s.mtu()), when(s.state != connected, unix.ENOTCONN)
}

// segmentSize returns the largest segment of TCP.
func (s *socket) segmentSize() int {
	const initial, headers = 536, 52
	if n := s.value(unix.SOL_TCP, unix.TCP_MAXSEG); n != 0 {
		return n
	} else if s.state != connected {
		return initial
	}
	return s.mtu() - headers
}

// tcpState returns the state as tcp(7) and /proc/net/tcp number it.
func (s *socket) tcpState() uint8 {
	switch {
	case s.state == listening:
		return unix.BPF_TCP_LISTEN
	case s.state == connecting:
		return unix.BPF_TCP_SYN_SENT
	case !s.isConnected():
		return unix.BPF_TCP_CLOSE
	case s.finished:
		return unix.BPF_TCP_CLOSE_WAIT
	case s.shut:
		return unix.BPF_TCP_FIN_WAIT2
	}
	return unix.BPF_TCP_ESTABLISHED
}

func (s *socket) tcpInfo(optionKey) ([]byte, unix.Errno) {
	const roundTrip, window = 500, 10 // microseconds, segments
	info := unix.TCPInfo{State: s.tcpState(), Snd_cwnd: window, Snd_ssthresh: math.MaxInt32, Reordering: 3}
	if s.state == listening {
		info.Unacked, info.Sacked = uint32(len(s.backlog)), uint32(s.mostBacklog)
		return bytesOf(&info), 0
	}
	info.Rto, info.Snd_mss, info.Rcv_mss = uint32(retransmitAfter/micro), uint32(s.segmentSize()), uint32(s.segmentSize())
	if s.state != unconnected {
		info.Advmss, info.Pmtu, info.Rtt, info.Rttvar, info.Min_rtt = info.Snd_mss, uint32(s.mtu()), roundTrip, roundTrip/2, roundTrip
		info.Probes, info.Retransmits, info.Unacked = uint8(s.probes), when[uint8](s.lost, 1), when[uint32](s.lost, 1)
		info.Bytes_sent, info.Bytes_acked, info.Bytes_received = s.sent, s.sent-min(s.sent, uint64(s.unsent())), s.received
		info.Rcv_space = uint32(s.receiveBuffer() / 2)
	}
	return bytesOf(&info), 0
}
