//go:build linux && (amd64 || arm64)

package supervisor

import (
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// frozen is what a machine keeps from Freeze.
type frozen struct {
	lastID     int       // threads and processes after it are new
	lastSocket uint64    // sockets after it are new
	midway     []*thread // were at work, and may hold locks
	signaller  int       // the process that has last sent a signal to an old one
	reached    bool      // it has got a connection, or a request on an old one
}

// Freeze ends the run, and keeps its state for Visit and Stacks. It takes away all that would wake a thread: its timers, and
// the events of its connections. So a thread continues only if a new process wakes it, as a client wakes its server.
func (s *Supervisor) Freeze() {
	s.cfg.Trace = nil
	for _, m := range s.machines {
		m.freeze()
	}
	for len(s.timers.heap) > 0 {
		s.timers.stop(s.timers.heap[0])
	}
}

func (m *Machine) freeze() {
	m.Pause(false)
	m.frozen, m.stall = &frozen{lastID: m.firstID() + m.lastID - 1, lastSocket: m.lastSocket}, stall{}
	for _, p := range m.processes {
		p.exited = nil
		for _, t := range p.threads {
			if t.isMidway() {
				m.frozen.midway = append(m.frozen.midway, t)
			}
			t.stalled = 0
			t.park(never)
		}
	}
	for _, sockets := range m.ports { // unordered: each socket is changed alone
		for _, s := range sockets {
			if s.conn != nil {
				s.conn = &frozenConn{s: s, conn: s.conn, unsent: s.conn.Unsent()}
			}
		}
	}
}

// isMidway reports whether a thread would continue although nothing wakes it and no timeout expires.
func (t *thread) isMidway() bool {
	return !t.gone && (t.isReady || !t.inCall || t.stalled > t.s.now || t.nr == unix.SYS_FSYNC || t.nr == unix.SYS_FDATASYNC)
}

// thaw lets the threads continue that were at work. It reports whether there were any.
func (m *Machine) thaw() bool {
	midway := m.frozen.midway
	m.frozen.midway = nil
	for _, t := range midway {
		t.wake()
	}
	return len(midway) > 0
}

// noteSignal is called for each signal to a process.
func (p *Process) noteSignal(info siginfo) {
	if f := p.m.frozen; f != nil && p.id <= f.lastID && info.code == sentByKill {
		f.signaller = int(info.pid)
	}
}

// OfFrozenProgram implements Freezable.
func (s *socket) OfFrozenProgram() bool {
	f := s.m.frozen
	return f != nil && slices.ContainsFunc(s.m.processes, func(p *Process) bool { return p.id == s.owner && p.session <= f.lastID })
}

// findSocket returns a TCP socket of any machine with a local and a remote port for which is returns true, or nil. Addresses do
// not tell, because localhost reaches other machines, too.
func (s *Supervisor) findSocket(local, remote uint16, is func(*socket) bool) *socket {
	for _, m := range s.machines {
		for _, x := range m.ports[portKey{unix.SOCK_STREAM, local}] {
			if x.remote.Port() == remote && is(x) {
				return x
			}
		}
	}
	return nil
}

// isLate reports whether an incoming connection was on its way at Freeze.
func (m *Machine) isLate(port uint16, from netip.AddrPort) bool {
	return m.frozen != nil && m.s.findSocket(from.Port(), port, func(x *socket) bool { return x.serial > x.m.frozen.lastSocket }) == nil
}

// frozenConn is a connection from before Freeze. Nothing passes it until its client writes: a service that a visitor has asked
// may need its pool of connections to a database. Connections to brokers stay frozen.
type frozenConn struct {
	s      *socket
	conn   Conn
	unsent int
	held   []func() // the calls in both directions
}

// hold keeps an event of a frozen connection for later.
func (s *socket) hold(event func()) {
	c := s.conn.(*frozenConn)
	c.held = append(c.held, event)
}

func (s *socket) isFrozen() bool {
	_, ok := s.conn.(*frozenConn)
	return ok
}

// server returns the other end of a connection that this end has dialled, or nil.
func (c *frozenConn) server() *frozenConn {
	s := c.s
	leadsTo := func(from, to *socket) bool {
		return from.remote.Addr().IsLoopback() || from.remote.Addr() == to.m.cfg.IP
	}
	other := s.m.s.findSocket(s.remote.Port(), s.local.Port(), func(x *socket) bool {
		return x.isFrozen() && x.m.listensAt(x.local.Port()) && leadsTo(s, x) && leadsTo(x, s)
	})
	if other == nil {
		return nil
	}
	return other.conn.(*frozenConn)
}

func (c *frozenConn) thaw() {
	c.s.conn = c.conn
	for _, f := range c.held {
		f()
	}
}

// Write implements Conn.
func (c *frozenConn) Write(b []byte) {
	b = slices.Clone(b)
	c.held, c.unsent = append(c.held, func() { c.conn.Write(b) }), c.unsent+len(b)
	if server := c.server(); server != nil {
		server.s.m.frozen.reached = true
		server.thaw()
		c.thaw()
	}
}

// Unsent implements Conn.
func (c *frozenConn) Unsent() int { return c.unsent }

// SetReading implements Conn.
func (c *frozenConn) SetReading(on bool) { c.held = append(c.held, func() { c.conn.SetReading(on) }) }

// CloseWrite implements Conn.
func (c *frozenConn) CloseWrite() { c.held = append(c.held, c.conn.CloseWrite) }

// Close implements Conn.
func (c *frozenConn) Close(bool) {}
