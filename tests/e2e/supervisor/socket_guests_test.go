//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"fmt"
	"net/netip"
	"os"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){
	"listeners": listenersGuest, "connects": connectsGuest, "streams": streamsGuest, "udp": udpGuest, "unix-datagrams": unixDatagramsGuest,
	"ancillary": ancillaryGuest, "socket-options": socketOptionsGuest, "polls": pollsGuest, "epolls": epollsGuest,
})

func TestSocketsAreThoseOfLinux(t *testing.T) {
	sameAsLinux(t, "listeners", "connects", "streams", "udp", "unix-datagrams", "ancillary", "socket-options", "polls", "epolls")
}

// sock is a socket of a guest. Its methods print what they find.
type sock int

func sockaddr(text string, port int) unix.Sockaddr {
	ip := netip.MustParseAddr(text)
	if ip.Is4() {
		return &unix.SockaddrInet4{Addr: ip.As4(), Port: port}
	}
	return &unix.SockaddrInet6{Addr: ip.As16(), Port: port}
}

func addrPort(a unix.Sockaddr) netip.AddrPort {
	switch a := a.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port))
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(a.Addr), uint16(a.Port))
	}
	return netip.AddrPort{}
}

// newSock returns a socket of the family of an address, with options of SOL_SOCKET turned on.
func newSock(ip string, kind int, on ...int) sock {
	family := unix.AF_INET6
	if netip.MustParseAddr(ip).Is4() {
		family = unix.AF_INET
	}
	s := sock(ok(unix.Socket(family, kind, 0)))
	for _, option := range on {
		s.set(unix.SOL_SOCKET, option, 1)
	}
	return s
}

func boundSock(ip string, port, kind int, on ...int) sock {
	s := newSock(ip, kind, on...)
	ok(0, unix.Bind(int(s), sockaddr(ip, port)))
	return s
}

func listeningSock(ip string, port int, on ...int) sock {
	s := boundSock(ip, port, unix.SOCK_STREAM, on...)
	ok(0, unix.Listen(int(s), 32))
	return s
}

func dialSock(ip string, port int) (sock, error) {
	s := newSock(ip, unix.SOCK_STREAM)
	return s, unix.Connect(int(s), sockaddr(ip, port))
}

func tcpPair() (client, server sock) {
	l := listeningSock("127.0.0.1", 0)
	defer l.close()
	return ok(dialSock("127.0.0.1", l.port())), l.accept()
}

func unixPair(kind int) (a, b sock) {
	fds := ok(unix.Socketpair(unix.AF_UNIX, kind, 0))
	return sock(fds[0]), sock(fds[1])
}

func (s sock) set(level, name, value int) { ok(0, unix.SetsockoptInt(int(s), level, name, value)) }
func (s sock) get(level, name int) int    { return ok(unix.GetsockoptInt(int(s), level, name)) }
func (s sock) port() int                  { return int(addrPort(ok(unix.Getsockname(int(s)))).Port()) }
func (s sock) close()                     { _ = unix.Close(int(s)) }
func (s sock) write(text string)          { ok(unix.Write(int(s), []byte(text))) }

func (s sock) accept() sock {
	fd, _, err := unix.Accept(int(s))
	return sock(ok(fd, err))
}

// settle lets the packets of loopback arrive.
func settle() { time.Sleep(5 * time.Millisecond) }

func (s sock) send(what, text string, flags int) {
	settle()
	_, err := unix.SendmsgN(int(s), []byte(text), nil, nil, flags|unix.MSG_NOSIGNAL)
	say(what, err)
}

func (s sock) recv(what string, n, flags int) {
	settle()
	b := make([]byte, n)
	got, _, result, _, err := unix.Recvmsg(int(s), b, nil, flags|unix.MSG_DONTWAIT)
	if err != nil {
		say(what, err)
		return
	}
	fmt.Printf("%s: %d %q flags %#x\n", what, got, b[:min(got, n)], result)
}

func (s sock) poll(what string) {
	settle()
	fds := []unix.PollFd{{Fd: int32(s), Events: unix.POLLIN | unix.POLLOUT | unix.POLLPRI | unix.POLLRDHUP}}
	ok(unix.Poll(fds, 0))
	fmt.Printf("%s: events %#x\n", what, fds[0].Revents)
}

func sayRaw(what string, nr uintptr, args ...uintptr) {
	a := append(args, 0, 0, 0, 0, 0, 0)
	_, _, no := unix.Syscall6(nr, a[0], a[1], a[2], a[3], a[4], a[5])
	fmt.Println(what+":", no)
}

// scratchMemory returns the address of a copy of b that the collector does not move.
func scratchMemory(b []byte) uintptr {
	page := ok(unix.Mmap(-1, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON))
	copy(page, b)
	return uintptr(unsafe.Pointer(&page[0]))
}

// quietPort returns a port that is free at all addresses. One that Linux chooses is only free at the address of its socket, and
// other programs get theirs from the same range. So this one is below that range.
func quietPort(kind int) int {
	const lowest, count = 5000, 4000
	for i := range count {
		port, probe := lowest+(os.Getpid()+i)%count, newSock("::", kind)
		err := unix.Bind(int(probe), sockaddr("::", port))
		probe.close()
		if err == nil {
			return port
		}
	}
	panic("no port is free")
}

func listenersGuest() {
	for _, options := range [][]int{nil, {unix.SO_REUSEADDR}, {unix.SO_REUSEPORT}} {
		for _, kind := range []int{unix.SOCK_STREAM, unix.SOCK_DGRAM} {
			for _, pair := range [][2]string{{"127.0.0.1", "127.0.0.1"}, {"127.0.0.1", "127.0.0.2"}, {"127.0.0.1", "::1"}, {"127.0.0.1", "::ffff:127.0.0.1"},
				{"127.0.0.1", "0.0.0.0"}, {"127.0.0.1", "::"}, {"::1", "::"}, {"::1", "0.0.0.0"}} {
				first, second := boundSock(pair[0], quietPort(kind), kind, options...), newSock(pair[1], kind, options...)
				say(fmt.Sprint("bind ", options, kind, pair), unix.Bind(int(second), sockaddr(pair[1], first.port())))
				if kind == unix.SOCK_STREAM && pair[0] == pair[1] && options != nil {
					fmt.Println("listen:", unix.Listen(int(first), 1), unix.Listen(int(second), 1))
				}
				first.close()
				second.close()
			}
		}
	}
	mapped := listeningSock("::ffff:127.0.0.1", quietPort(unix.SOCK_STREAM))
	ok(dialSock("127.0.0.1", mapped.port()))
	fmt.Println("the client of a socket of IPv6:", addrPort(ok(unix.Getpeername(int(mapped.accept())))).Addr())
	_, err := dialSock("::1", mapped.port())
	say("another address", err)
	only := newSock("::", unix.SOCK_STREAM)
	only.set(unix.SOL_IPV6, unix.IPV6_V6ONLY, 1)
	say("IPv4 with V6ONLY", unix.Connect(int(only), sockaddr("::ffff:127.0.0.1", mapped.port())))
	say("V6ONLY beside IPv4", unix.Bind(int(only), sockaddr("::", mapped.port())))
	say("V6ONLY after bind", unix.SetsockoptInt(int(only), unix.SOL_IPV6, unix.IPV6_V6ONLY, 0))
	say("bind twice", unix.Bind(int(only), sockaddr("::1", 0)))
	say("a foreign address", unix.Bind(int(newSock("0.0.0.0", unix.SOCK_STREAM)), sockaddr("203.0.113.1", 0)))

	a := listeningSock("127.0.0.1", 0, unix.SO_REUSEPORT, unix.SO_KEEPALIVE)
	b := listeningSock("127.0.0.1", a.port(), unix.SO_REUSEPORT)
	for range 30 {
		ok(dialSock("127.0.0.1", a.port()))
	}
	fmt.Println("both get connections, with their options:", a.accept().get(unix.SOL_SOCKET, unix.SO_KEEPALIVE), b.accept().get(unix.SOL_SOCKET, unix.SO_KEEPALIVE))
}

func connectsGuest() {
	l := boundSock("127.0.0.1", 0, unix.SOCK_STREAM)
	to := sockaddr("127.0.0.1", l.port())
	s := newSock("127.0.0.1", unix.SOCK_STREAM|unix.SOCK_NONBLOCK)
	s.poll("new")
	s.recv("read before connect", 1, 0)
	s.send("write before connect", "x", 0)
	say("to a closed port", unix.Connect(int(s), to))
	s.poll("refused")
	fmt.Println(unix.Errno(s.get(unix.SOL_SOCKET, unix.SO_ERROR)), s.get(unix.SOL_SOCKET, unix.SO_ERROR))
	say("after the error", unix.Connect(int(s), to))
	ok(0, unix.Listen(int(l), 0))
	for range 3 {
		say("to a listener", unix.Connect(int(s), to))
		settle()
	}
	late := newSock("127.0.0.1", unix.SOCK_STREAM)
	ok(0, unix.SetsockoptTimeval(int(late), unix.SOL_SOCKET, unix.SO_SNDTIMEO, &unix.Timeval{Usec: 20000}))
	say("to a full backlog", unix.Connect(int(late), to))
	say("again", unix.Connect(int(late), to))
	late.poll("while it connects")
	info := ok(unix.GetsockoptTCPInfo(int(l), unix.SOL_TCP, unix.TCP_INFO))
	fmt.Println("states:", info.State, info.Unacked, ok(unix.GetsockoptTCPInfo(int(late), unix.SOL_TCP, unix.TCP_INFO)).State)
	late.close()
	say("shutdown of a listener", unix.Shutdown(int(l), unix.SHUT_RDWR))
	_, _, err := unix.Accept(int(l))
	say("accept after it", err)
	s.recv("never accepted", 1, 0)

	name := &unix.SockaddrUnix{Name: "listener"}
	newUnix := func(kind int) int { return ok(unix.Socket(unix.AF_UNIX, kind|unix.SOCK_NONBLOCK, 0)) }
	u := newUnix(unix.SOCK_STREAM)
	fmt.Println(unix.Listen(u, 0), unix.Bind(u, name), unix.Connect(newUnix(unix.SOCK_STREAM), name), unix.Listen(u, 0))
	fmt.Println(unix.Connect(newUnix(unix.SOCK_STREAM), name), unix.Connect(newUnix(unix.SOCK_STREAM), name), unix.Connect(newUnix(unix.SOCK_DGRAM), name))
	fmt.Println(unix.Bind(newUnix(unix.SOCK_STREAM), name), ok(unix.GetsockoptUcred(int(sock(u).accept()), unix.SOL_SOCKET, unix.SO_PEERCRED)).Pid == int32(os.Getpid()))
	sayRaw("a bad address", unix.SYS_CONNECT, uintptr(newSock("::1", unix.SOCK_STREAM)), 8, 28)
	sayRaw("a closed descriptor", unix.SYS_LISTEN, 999, 1)
	sayRaw("no socket", unix.SYS_LISTEN, ok(os.Open("old/a")).Fd(), 1)
}

func streamsGuest() {
	for _, pair := range []func() (sock, sock){tcpPair, func() (sock, sock) { return unixPair(unix.SOCK_STREAM) }} {
		a, b := pair()
		a.write("abc")
		a.write("def")
		b.recv("peek", 4, unix.MSG_PEEK)
		sayRaw("to a bad buffer", unix.SYS_READ, uintptr(b), 8, 2)
		b.recv("read", 4, 0)
		say("half-close", unix.Shutdown(int(a), unix.SHUT_WR))
		b.poll("after it")
		a.send("write after it", "x", 0)
		b.recv("the rest", 9, unix.MSG_WAITALL)
		b.recv("the end", 9, 0)
		b.send("the answer", "unread", 0)
		settle()
		a.close()
		b.poll("closed with unread data")
		b.recv("read", 1, 0)
		b.send("write", "x", 0)

		a, b = pair()
		a.close()
		b.send("first write to a closed socket", "x", 0)
		b.poll("after it")
		b.recv("read", 1, 0)
		b.send("second write", "x", 0)
		_, err := unix.Getpeername(int(b))
		say("its peer", err)
	}
	a, b := tcpPair()
	b.set(unix.SOL_SOCKET, unix.SO_RCVLOWAT, 4)
	a.write("ab")
	b.poll("below the low-water mark")
	time.AfterFunc(20*time.Millisecond, func() { a.write("cdef") })
	buffer := make([]byte, 9)
	fmt.Println("a read waits for it:", ok(unix.Read(int(b), buffer)))
	b.set(unix.SOL_SOCKET, unix.SO_RCVLOWAT, 1)
	a.send("urgent data", "ab!", unix.MSG_OOB)
	a.write("c")
	b.poll("after it")
	b.recv("the urgent byte", 1, unix.MSG_OOB)
	b.recv("up to the mark", 9, 0)
	fmt.Println("at the mark:", ok(unix.IoctlGetInt(int(b), unix.SIOCATMARK)))
	b.recv("after the mark", 9, 0)
	b.recv("no urgent byte", 1, unix.MSG_OOB)
	ok(0, unix.SetsockoptTimeval(int(b), unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Usec: 4000}))
	_, err := unix.Read(int(b), buffer)
	say("timeout", err)
	ok(0, unix.SetsockoptLinger(int(a), unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1}))
	a.close()
	b.recv("SO_LINGER of 0", 1, 0)
}

func udpGuest() {
	for _, ip := range []string{"127.0.0.1", "::1"} {
		server, client := boundSock(ip, 0, unix.SOCK_DGRAM), newSock(ip, unix.SOCK_DGRAM)
		to := sockaddr(ip, server.port())
		client.send("no address", "x", 0)
		say("too large", unix.Sendto(int(client), make([]byte, 65530), 0, to))
		say("send", unix.Sendto(int(client), []byte("first"), 0, to))
		say("connect", unix.Connect(int(client), to))
		client.send("a part", "sec", unix.MSG_MORE)
		client.write("ond")
		say("empty", unix.Sendto(int(client), nil, 0, to))
		settle()
		_, from, _ := unix.Recvfrom(int(server), nil, unix.MSG_PEEK)
		fmt.Println(addrPort(from).Addr(), int(addrPort(from).Port()) == client.port(), ok(unix.IoctlGetInt(int(server), unix.SIOCINQ)))
		server.recv("truncated", 2, unix.MSG_TRUNC)
		server.recv("joined", 9, 0)
		server.recv("empty", 9, 0)
		server.recv("nothing", 9, 0)
		say("from a stranger", unix.Sendto(int(newSock(ip, unix.SOCK_DGRAM)), []byte("x"), 0, from))
		say("answer", unix.Sendto(int(server), []byte("answer"), 0, from))
		client.recv("only the answer", 9, 0)
		server.close()
		client.send("to a closed port", "x", 0)
		client.poll("after it")
		client.recv("its error", 9, 0)
		client.recv("once", 9, 0)
	}
	a, b := unixPair(unix.SOCK_DGRAM)
	data := scratchMemory([]byte("abcde"))
	vectors := uint64(scratchMemory(words(uint64(data), 2, uint64(data)+2, 3, uint64(data), 5)))
	headers := scratchMemory(words(0, 0, vectors, 1, 0, 0, 0, 0, 0, 0, vectors+16, 1, 0, 0, 0, 0, 0, 0, vectors+32, 1, 0, 0, 0, 0))
	sent, _, _ := unix.Syscall6(unix.SYS_SENDMMSG, uintptr(a), headers, 2, 0, 0, 0)
	received, _, _ := unix.Syscall6(unix.SYS_RECVMMSG, uintptr(b), headers, 3, unix.MSG_WAITFORONE, 0, 0)
	fmt.Println("batches:", sent, received)
}

func unixDatagramsGuest() {
	for _, kind := range []int{unix.SOCK_DGRAM, unix.SOCK_SEQPACKET} {
		a, b := unixPair(kind | unix.SOCK_NONBLOCK)
		a.write("first")
		a.write("second")
		b.recv("truncated", 2, 0)
		b.recv("whole", 9, 0)
		a.send("too large", string(make([]byte, 16<<20)), 0)
		var err error
		for err == nil {
			_, err = unix.Write(int(a), make([]byte, 1000))
		}
		say("full", err)
		a.poll("full")
		for err = nil; err == nil; {
			_, err = unix.Read(int(b), make([]byte, 1))
		}
		a.poll("drained")
		b.close()
		a.poll("closed")
		a.recv("read", 1, 0)
		a.send("write", "x", 0)
		a.send("again", "x", 0)
	}
	server, client := ok(unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM, 0)), ok(unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM, 0))
	name := &unix.SockaddrUnix{Name: "datagrams"}
	fmt.Println(unix.Sendto(client, nil, 0, name), unix.Bind(server, name), unix.Bind(client, &unix.SockaddrUnix{}), unix.Sendto(client, []byte("x"), 0, name))
	_, from, _ := unix.Recvfrom(server, make([]byte, 1), 0)
	fmt.Println("autobind:", len(from.(*unix.SockaddrUnix).Name), unix.Sendto(server, []byte("back"), 0, from))
	sock(client).recv("answer", 9, 0)
}

// control prints the control messages that come with one byte, and returns their data.
func (s sock) control(what string, room, flags int) (data [][]byte) {
	settle()
	b := make([]byte, room)
	_, n, result, _, err := unix.Recvmsg(int(s), make([]byte, 1), b, flags)
	fmt.Printf("%s: %d bytes, flags %#x %v", what, n, result, err)
	messages, _ := unix.ParseSocketControlMessage(b[:n])
	for _, m := range messages {
		fmt.Print(" ", m.Header)
		data = append(data, m.Data)
	}
	fmt.Println()
	return data
}

func ancillaryGuest() {
	a, b := unixPair(unix.SOCK_STREAM)
	inner, outer := unixPair(unix.SOCK_STREAM)
	pass := func(control []byte) { say("sendmsg", unix.Sendmsg(int(a), []byte("x"), control, nil, 0)) }
	pass(unix.UnixRights(999))
	pass(unix.UnixRights(int(inner), int(inner), int(inner)))
	inner.close()
	first := b.control("peek", 64, unix.MSG_PEEK)[0]
	second := b.control("room for one", 20, unix.MSG_CMSG_CLOEXEC)[0]
	fmt.Println("close on exec:", ok(unix.FcntlInt(uintptr(le.Uint32(second)), unix.F_GETFD, 0)))
	for fds := append(first, second...); len(fds) > 0; fds = fds[4:] {
		outer.recv("still open", 1, 0)
		sock(le.Uint32(fds)).close()
	}
	outer.recv("all are closed", 1, 0)
	b.set(unix.SOL_SOCKET, unix.SO_PASSCRED, 1)
	pass(nil)
	fmt.Println("the sender:", int(le.Uint32(b.control("credentials", 64, 0)[0])) == os.Getpid())

	for _, c := range []struct {
		ip            string
		level, hops   int
		asksForHeader []int
	}{{"127.0.0.1", unix.SOL_IP, unix.IP_TTL, []int{unix.IP_PKTINFO, unix.IP_RECVTTL}},
		{"::1", unix.SOL_IPV6, unix.IPV6_UNICAST_HOPS, []int{unix.IPV6_RECVPKTINFO, unix.IPV6_RECVHOPLIMIT}}} {
		s := boundSock(c.ip, 0, unix.SOCK_DGRAM)
		s.set(c.level, c.hops, 7)
		for _, option := range c.asksForHeader {
			s.set(c.level, option, 1)
		}
		ok(0, unix.Sendto(int(s), []byte("x"), 0, sockaddr(c.ip, s.port())))
		fmt.Println(s.control("header", 128, unix.MSG_PEEK))
		s.control("truncated", 18, 0)
	}
}

func socketOptionsGuest() {
	u, _ := unixPair(unix.SOCK_STREAM)
	for _, s := range []sock{newSock("127.0.0.1", unix.SOCK_STREAM), newSock("::1", unix.SOCK_DGRAM), u} {
		// Defaults that sysctl can change are left out.
		for _, o := range [][3]int{
			{unix.SOL_SOCKET, unix.SO_TYPE, 1}, {unix.SOL_SOCKET, unix.SO_PROTOCOL, 1}, {unix.SOL_SOCKET, unix.SO_DOMAIN, 1}, {unix.SOL_SOCKET, unix.SO_KEEPALIVE, 5},
			{unix.SOL_SOCKET, unix.SO_RCVLOWAT, 0}, {unix.SOL_SOCKET, unix.SO_SNDLOWAT, 2}, {unix.SOL_SOCKET, 9999, 1}, {9999, 1, 1},
			{unix.SOL_TCP, unix.TCP_NODELAY, 2}, {unix.SOL_TCP, unix.TCP_USER_TIMEOUT, -1}, {unix.SOL_TCP, unix.TCP_MAXSEG, 1}, {unix.SOL_TCP, 9999, 1},
			{unix.SOL_UDP, unix.UDP_CORK, 1}, {unix.SOL_IP, unix.IP_TOS, 0x13}, {unix.SOL_IPV6, unix.IPV6_TCLASS, 256}, {unix.SOL_IPV6, unix.IPV6_MULTICAST_HOPS, -1},
		} {
			before, err := unix.GetsockoptInt(int(s), o[0], o[1])
			failure := unix.SetsockoptInt(int(s), o[0], o[1], o[2])
			after, _ := unix.GetsockoptInt(int(s), o[0], o[1])
			fmt.Println(o, before, err, failure, after)
		}
		for _, size := range []int{1, 20000} {
			s.set(unix.SOL_SOCKET, unix.SO_SNDBUF, size)
			s.set(unix.SOL_SOCKET, unix.SO_RCVBUF, size)
			fmt.Println("buffers:", s.get(unix.SOL_SOCKET, unix.SO_SNDBUF), s.get(unix.SOL_SOCKET, unix.SO_RCVBUF))
		}
		say("no probes", unix.SetsockoptInt(int(s), unix.SOL_TCP, unix.TCP_KEEPCNT, 0))
		say("a short value", unix.SetsockoptByte(int(s), unix.SOL_SOCKET, unix.SO_KEEPALIVE, 1))
		say("a bad time", unix.SetsockoptTimeval(int(s), unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Usec: 1e6}))
		sayRaw("a bad value", unix.SYS_SETSOCKOPT, uintptr(s), unix.SOL_SOCKET, unix.SO_KEEPALIVE, 8, 4)
	}
	for _, a := range [][3]int{{unix.AF_INET, unix.SOCK_STREAM, unix.IPPROTO_UDP}, {unix.AF_INET, unix.SOCK_RDM, 0}, {unix.AF_INET, 0x101, 0}, {999, 1, 0}, {unix.AF_UNIX, 1, 6}} {
		_, err := unix.Socket(a[0], a[1], a[2])
		say(fmt.Sprint("socket ", a), err)
	}
}

func pollsGuest() {
	sock(ok(unix.Open("old/a", unix.O_RDONLY, 0))).poll("a regular file")
	sock(ok(unix.Open("old/a", unix.O_PATH, 0))).poll("only a path")
	closed := sock(ok(unix.Dup(0)))
	closed.close()
	closed.poll("a closed descriptor")
	sock(-1).poll("a negative one")
	var set unix.FdSet
	set.Set(int(closed))
	_, err := unix.Select(int(closed)+1, &set, nil, nil, &unix.Timeval{})
	say("select with a closed descriptor", err)
	sayRaw("a negative count", unix.SYS_PSELECT6, ^uintptr(0))
	sayRaw("a negative time", unix.SYS_PSELECT6, 0, 0, 0, 0, scratchMemory(words(1<<63, 0)))
	sayRaw("too many nanoseconds", unix.SYS_PPOLL, 0, 0, scratchMemory(words(0, 1e9)))
	sayRaw("too many files", unix.SYS_PPOLL, scratchMemory(nil), 1<<31-1, 0)
	sayRaw("a bad list", unix.SYS_PPOLL, 8, 1, 0)
}

func epollsGuest() {
	e, other := ok(unix.EpollCreate1(0)), ok(unix.EpollCreate1(0))
	a, b := unixPair(unix.SOCK_STREAM)
	control := func(what string, e, op, fd int, events uint32) {
		say(what, unix.EpollCtl(e, op, fd, &unix.EpollEvent{Events: events}))
	}
	wait := func(what string) {
		events := make([]unix.EpollEvent, 4)
		fmt.Println(what+":", events[:ok(unix.EpollWait(e, events, 0))])
	}
	control("a regular file", e, unix.EPOLL_CTL_ADD, ok(unix.Open("old/a", unix.O_RDONLY, 0)), unix.EPOLLIN)
	control("/dev/null", e, unix.EPOLL_CTL_ADD, ok(unix.Open(os.DevNull, unix.O_RDONLY, 0)), unix.EPOLLIN)
	control("a closed descriptor", e, unix.EPOLL_CTL_ADD, 999, unix.EPOLLIN)
	control("no instance", int(a), unix.EPOLL_CTL_ADD, int(b), unix.EPOLLIN)
	control("itself", e, unix.EPOLL_CTL_ADD, e, unix.EPOLLIN)
	control("nested", other, unix.EPOLL_CTL_ADD, e, unix.EPOLLIN)
	control("a loop", e, unix.EPOLL_CTL_ADD, other, unix.EPOLLIN)
	control("not added", e, unix.EPOLL_CTL_MOD, int(b), unix.EPOLLIN)
	control("exclusive", e, unix.EPOLL_CTL_ADD, int(a), unix.EPOLLIN|unix.EPOLLEXCLUSIVE)
	control("cannot change", e, unix.EPOLL_CTL_MOD, int(a), unix.EPOLLIN)
	control("edges", e, unix.EPOLL_CTL_ADD, int(b), unix.EPOLLIN|unix.EPOLLET)
	a.write("x")
	wait("an edge")
	wait("no new edge")
	a.write("x")
	wait("more data")
	control("once", e, unix.EPOLL_CTL_MOD, int(b), unix.EPOLLIN|unix.EPOLLRDHUP|unix.EPOLLONESHOT)
	a.close()
	wait("closed")
	wait("only once")
	events := scratchMemory(nil)
	sayRaw("no room", unix.SYS_EPOLL_PWAIT, uintptr(e), events, 0, 0)
	sayRaw("a time in nanoseconds", unix.SYS_EPOLL_PWAIT2, uintptr(e), events, 1, scratchMemory(words(0, 1000)))
}
