//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// socketCalls are the rows of the calls for sockets, and of those that move data or wait for it.
func socketCalls() []row {
	const stretched = "a timeout may end late; see [the shortcuts](../../../docs/reference/linux.md#shortcuts)"
	return []row{
		simulated("read", restarts, func(t *thread) int64 { return t.read(0, span{t.arg[1], t.arg[2]}) }, ""),
		simulated("readv", restarts, withVector((*thread).read), ""),
		simulated("write", restarts, func(t *thread) int64 { return t.write(0, span{t.arg[1], t.arg[2]}) }, ""),
		simulated("writev", restarts, withVector((*thread).write), ""),
		simulated("sendfile", restarts, (*thread).sendFile, ""),

		simulated("socket", free, (*thread).socket, "there are TCP and UDP over IPv4 and IPv6, Unix sockets, and netlink's lists of interfaces, "+
			"addresses and routes. As in Docker, a machine's only IPv6 address is ::1, and a name server at 127.0.0.11 knows the names of /etc/hosts. "+
			"Raw sockets and other protocols, such as MPTCP, are refused. Families beyond AF_PACKET give no note"),
		simulated("socketpair", free, (*thread).socketpair, ""),
		simulated("bind", free, onSocket((*thread).bind), "ports below 1024 need no privilege, as in Docker"),
		simulated("listen", restarts, onSocket((*thread).listen), "the backlog limits only connections from the machine itself. A listener on "+
			"loopback resets those from other machines, where Linux refuses them"),
		simulated("accept", restarts, onSocket(func(t *thread, s *socket) int64 { return t.accept(s, 0) }), ""),
		simulated("accept4", restarts, onSocket(func(t *thread, s *socket) int64 { return t.accept(s, t.arg[3]) }), ""),
		simulated("connect", restarts, onSocket((*thread).connect), "addresses outside the simulation are refused with ENETUNREACH. "+
			"A machine that does not answer gives ETIMEDOUT after 10 seconds"),
		simulated("shutdown", restarts, onSocket(func(t *thread, s *socket) int64 { return s.shutdown(t.int(1)) }), ""),
		simulated("getsockname", free, onSocket((*thread).getsockname), ""),
		simulated("getpeername", free, onSocket((*thread).getpeername), ""),
		simulated("setsockopt", free, onSocket((*thread).setsockopt), ""),
		simulated("getsockopt", free, onSocket((*thread).getsockopt), ""),
		simulated("sendto", restarts, onSocket((*thread).sendto), "a datagram is lost only on a cut or stalled link, or in a full buffer. "+
			"Multicasts, broadcasts and datagrams to addresses outside the simulation reach nobody, and give a note"),
		simulated("sendmsg", restarts, onSocket(func(t *thread, s *socket) int64 { return t.sendmsg(s, t.arg[1], t.messageFlags(2)) }),
			"a regular file that is passed with SCM_RIGHTS gets a position of its own"),
		simulated("sendmmsg", restarts, onSocket((*thread).sendmmsg), ""),
		simulated("recvfrom", restarts, onSocket((*thread).recvfrom), ""),
		simulated("recvmsg", restarts, onSocket(func(t *thread, s *socket) int64 { return t.recvmsg(s, t.arg[1], t.messageFlags(2)) }), ""),
		simulated("recvmmsg", restarts, onSocket((*thread).recvmmsg), ""),

		simulated("epoll_create", free, func(t *thread) int64 {
			if t.int(0) <= 0 {
				return fail(unix.EINVAL)
			}
			return t.epollCreate(0)
		}, ""),
		simulated("epoll_create1", free, func(t *thread) int64 { return t.epollCreate(t.arg[0]) }, ""),
		simulated("epoll_ctl", free, (*thread).epollControl, "EPOLLEXCLUSIVE wakes all that wait, which Linux may do, too"),
		simulated("epoll_wait", timed, func(t *thread) int64 { return t.epollWait(milliseconds(t.int(3)), 0, 0) }, stretched),
		simulated("epoll_pwait", timed, func(t *thread) int64 { return t.epollWait(milliseconds(t.int(3)), t.arg[4], t.arg[5]) }, stretched),
		simulated("epoll_pwait2", timed, withTimeout(3, 1, func(t *thread, d int64) int64 { return t.epollWait(d, t.arg[4], t.arg[5]) }), stretched),
		simulated("poll", timed, func(t *thread) int64 { return t.poll(milliseconds(t.int(2)), 0, 0, 0) }, stretched),
		simulated("ppoll", timed, withTimeout(2, 1, func(t *thread, d int64) int64 { return t.poll(d, t.arg[2], t.arg[3], t.arg[4]) }), stretched),
		simulated("select", timed, withTimeout(4, micro, func(t *thread, d int64) int64 { return t.selectCall(d, micro, 0, 0) }), stretched),
		simulated("pselect6", timed, withTimeout(4, 1, func(t *thread, d int64) int64 {
			mask := t.load(t.arg[5], 16) // its address and its size
			return t.selectCall(d, 1, le.Uint64(mask), le.Uint64(mask[8:]))
		}), stretched),
	}
}

// withVector returns the handler of readv or writev.
func withVector(move func(t *thread, flags uint64, spans ...span) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		spans, no := t.loadVector(t.arg[1], t.arg[2])
		if no != 0 && t.file(0) != nil {
			return fail(no)
		}
		return move(t, 0, spans...)
	}
}

// messageFlagRows describes the flags that sendMessage and receiveMessage handle.
var messageFlagRows = options{call: "the flags of sendto, recvfrom and their relatives", rows: []option{
	{unix.MSG_DONTWAIT, honoured("MSG_DONTWAIT MSG_NOSIGNAL MSG_PEEK MSG_WAITALL MSG_WAITFORONE MSG_TRUNC MSG_CMSG_CLOEXEC", "")},
	{unix.MSG_MORE, honoured("MSG_MORE", "it joins the parts of a datagram. TCP sends each write at once")},
	{unix.MSG_OOB, honoured("MSG_OOB", "urgent data to another machine is refused")},
	{unix.MSG_EOR, harmless("MSG_EOR MSG_CONFIRM MSG_DONTROUTE MSG_ZEROCOPY", onlySpeed)},
	{unix.MSG_ERRQUEUE, ignored("MSG_ERRQUEUE", "the queue of errors is always empty")},
	{unix.MSG_FASTOPEN, refused("MSG_FASTOPEN", unix.EOPNOTSUPP, "as with net.ipv4.tcp_fastopen=0; programs use connect")},
}, other: harmless("other flags", "Linux skips them, too")}
