//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"net/netip"

	"golang.org/x/sys/unix"
)

const (
	mostControl = 128 << 10 // net.core.optmem_max
	mostRights  = 253       // SCM_MAX_FD
	defaultHops = 64
)

// loadControl reads the control messages of sendmsg into m. It returns the descriptors of SCM_RIGHTS.
func (t *thread) loadControl(s *socket, m *message, at, size uint64) (fds []int, no unix.Errno) {
	if size == 0 {
		return nil, 0
	} else if size >= mostControl {
		return nil, unix.ENOBUFS
	}
	b := t.load(t.required(at), int(size))
	no = when(t.faulted, unix.EFAULT)
	for no == 0 && len(b) >= unix.SizeofCmsghdr {
		n, level, kind := le.Uint64(b), int(int32(le.Uint32(b[8:]))), int(int32(le.Uint32(b[12:])))
		if n < unix.SizeofCmsghdr || n > uint64(len(b)) {
			return nil, unix.EINVAL
		}
		data := b[unix.SizeofCmsghdr:n]
		b = b[min(unix.CmsgSpace(len(data)), len(b)):]
		switch {
		case level == unix.SOL_SOCKET && kind == unix.SCM_RIGHTS && s.family == unix.AF_UNIX:
			fds, no = t.appendRights(fds, data)
		case level == unix.SOL_SOCKET && kind == unix.SCM_CREDENTIALS && s.family == unix.AF_UNIX:
			no = t.checkCredentials(data)
		case level == unix.SOL_SOCKET && (kind == unix.SCM_RIGHTS || kind == unix.SCM_CREDENTIALS): // Linux skips them, too
		case level == unix.SOL_SOCKET && s.family == unix.AF_UNIX:
			no = unix.EINVAL
		case level == unix.SOL_SOCKET, s.isUDP() && (level == unix.SOL_IP || level == unix.SOL_IPV6 || level == unix.SOL_UDP):
			no = t.setHeader(m, optionKey{level, kind}, data)
		}
	}
	return fds, no
}

func (t *thread) appendRights(fds []int, data []byte) ([]int, unix.Errno) {
	if len(fds)+len(data)/4 > mostRights {
		return nil, unix.EINVAL
	}
	for ; len(data) >= 4; data = data[4:] {
		fd := int(int32(le.Uint32(data)))
		if t.p.files[fd] == nil {
			return nil, unix.EBADF
		}
		fds = append(fds, fd)
	}
	return fds, 0
}

// checkCredentials allows a process to name only itself.
func (t *thread) checkCredentials(data []byte) unix.Errno {
	if len(data) != unix.SizeofUcred {
		return unix.EINVAL
	}
	return when(string(data) != string(t.p.m.credentials(t.p.id)), unix.EPERM)
}

func (m *Machine) credentials(process int) []byte {
	a := m.firstAccount()
	if t := m.thread(process); t != nil {
		a = t.p.account
	}
	return bytesOf(&unix.Ucred{Pid: int32(process), Uid: a.uid(), Gid: a.gid()})
}

// setHeader applies a control message to the header of a datagram.
func (t *thread) setHeader(m *message, key optionKey, data []byte) unix.Errno {
	number := func(to *int, least int) unix.Errno {
		if len(data) == 1 && key.name == unix.IP_TOS {
			data = []byte{data[0], 0, 0, 0}
		} else if len(data) != 4 {
			return unix.EINVAL
		}
		*to = int(int32(le.Uint32(data)))
		return when(*to < least || *to > 255, unix.EINVAL)
	}
	source := func(size, at, n int) unix.Errno {
		if len(data) < size {
			return unix.EINVAL
		}
		ip, _ := netip.AddrFromSlice(data[at : at+n])
		ip = ip.Unmap()
		if !ip.IsUnspecified() {
			m.from = netip.AddrPortFrom(ip, 0)
		}
		return when(!t.p.m.isOwn(ip) || m.from.IsValid() && ip.Is4() != m.to.Addr().Is4(), unix.EINVAL)
	}
	switch key {
	case optionKey{unix.SOL_IP, unix.IP_TTL}:
		return number(&m.hops, 1)
	case optionKey{unix.SOL_IP, unix.IP_TOS}:
		return number(&m.class, 0)
	case optionKey{unix.SOL_IPV6, unix.IPV6_HOPLIMIT}:
		return number(&m.hops, -1)
	case optionKey{unix.SOL_IPV6, unix.IPV6_TCLASS}:
		return number(&m.class, -1)
	case optionKey{unix.SOL_IP, unix.IP_PKTINFO}:
		return source(unix.SizeofInet4Pktinfo, 4, 4)
	case optionKey{unix.SOL_IPV6, unix.IPV6_PKTINFO}:
		return source(unix.SizeofInet6Pktinfo, 0, 16)
	}
	t.noteRefusal(fmt.Sprintf("sendmsg with a control message of level %d and type %d", key.level, key.name), false)
	return unix.EINVAL
}

// completeHeader gives a datagram the options of its socket where it has none of its own.
func (s *socket) completeHeader(m *message) {
	hops, class := s.value(unix.SOL_IP, unix.IP_TTL), s.value(unix.SOL_IP, unix.IP_TOS)
	if m.to.Addr().Is6() {
		hops, class = s.value(unix.SOL_IPV6, unix.IPV6_UNICAST_HOPS), s.value(unix.SOL_IPV6, unix.IPV6_TCLASS)
	}
	if m.hops < 0 {
		m.hops = hops
	}
	if m.class < 0 {
		m.class = class
	}
}

// ancillary collects the control messages of recvmsg.
type ancillary struct {
	bytes     []byte
	room      int
	truncated bool
}

// add appends as much of a message as fits.
func (c *ancillary) add(level, kind int, data []byte) {
	free := c.room - len(c.bytes)
	c.truncated = c.truncated || free < unix.CmsgLen(len(data))
	if free < unix.SizeofCmsghdr {
		return
	}
	b := make([]byte, min(unix.CmsgSpace(len(data)), free))
	copy(b, bytesOf(&unix.Cmsghdr{Len: uint64(min(unix.CmsgLen(len(data)), free)), Level: int32(level), Type: int32(kind)}))
	copy(b[unix.SizeofCmsghdr:], data)
	c.bytes = append(c.bytes, b...)
}

// describe adds the control messages that the options of the socket ask for.
func (s *socket) describe(c *ancillary, m *message) {
	add := func(level, option, kind int, data []byte) {
		if s.isOn(level, option) {
			c.add(level, kind, data)
		}
	}
	if at := uint64(s.m.offset(unix.CLOCK_REALTIME) + m.at); s.kind != unix.SOCK_STREAM || s.isTCP() {
		seconds, nanoseconds := at/uint64(second), at%uint64(second)
		add(unix.SOL_SOCKET, unix.SO_TIMESTAMP, unix.SCM_TIMESTAMP, words(seconds, nanoseconds/uint64(micro)))
		add(unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, unix.SCM_TIMESTAMPNS, words(seconds, nanoseconds))
	}
	switch {
	case s.family == unix.AF_UNIX:
		add(unix.SOL_SOCKET, unix.SO_PASSCRED, unix.SCM_CREDENTIALS, s.m.credentials(m.sender))
	case s.isTCP():
		add(unix.SOL_TCP, unix.TCP_INQ, unix.TCP_CM_INQ, intBytes(max(s.buffered, when(s.finished, 1))))
	case s.isUDP():
		to, index := m.to.Addr(), int32(2-when(m.to.Addr().IsLoopback(), 1))
		add(unix.SOL_IPV6, unix.IPV6_RECVPKTINFO, unix.IPV6_PKTINFO, bytesOf(&unix.Inet6Pktinfo{Addr: to.As16(), Ifindex: uint32(index)}))
		if to.Is6() {
			add(unix.SOL_IPV6, unix.IPV6_RECVHOPLIMIT, unix.IPV6_HOPLIMIT, intBytes(m.hops))
			add(unix.SOL_IPV6, unix.IPV6_RECVTCLASS, unix.IPV6_TCLASS, intBytes(m.class))
			add(unix.SOL_IPV6, unix.IPV6_RECVORIGDSTADDR, unix.IPV6_ORIGDSTADDR, encodeAddress(unix.AF_INET6, m.to))
			return
		}
		add(unix.SOL_IP, unix.IP_PKTINFO, unix.IP_PKTINFO, bytesOf(&unix.Inet4Pktinfo{Ifindex: index, Spec_dst: to.As4(), Addr: to.As4()}))
		add(unix.SOL_IP, unix.IP_RECVTTL, unix.IP_TTL, intBytes(m.hops))
		add(unix.SOL_IP, unix.IP_RECVTOS, unix.IP_TOS, []byte{byte(m.class)})
		add(unix.SOL_IP, unix.IP_RECVORIGDSTADDR, unix.IP_ORIGDSTADDR, encodeAddress(unix.AF_INET, m.to))
	}
}

// passAll takes a reference to each of these open files.
func (t *thread) passAll(fds []int) (rights []passedFile) {
	for _, fd := range fds {
		rights = append(rights, t.pass(fd))
	}
	return rights
}

func releaseRights(rights []passedFile) {
	for _, r := range rights {
		r.f.unref()
	}
}

// receiveRights opens as many of the passed files as fit, and releases all.
func (t *thread) receiveRights(c *ancillary, rights []passedFile, flags uint64) {
	var fds []byte
	for _, r := range rights[:min(len(rights), max(c.room-len(c.bytes)-unix.SizeofCmsghdr, 0)/4)] {
		fd := t.receive(r, flags)
		if fd < 0 {
			break
		}
		fds = le.AppendUint32(fds, uint32(fd))
	}
	if fds != nil {
		c.add(unix.SOL_SOCKET, unix.SCM_RIGHTS, fds)
	}
	c.truncated = c.truncated || len(fds)/4 < len(rights)
	releaseRights(rights)
}
