package bubble

import (
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"

	"trial/engine"
	"trial/sim/linux/clientlink"
)

// listener accepts connections from client nodes.
type listener struct {
	m    *Machine
	addr addr
	// addrs are the names of addr in the simulated network, see resolve.
	addrs []string

	mu      sync.Mutex
	change  sync.Cond
	backlog []*Conn // established, and Accept has not returned them yet
	ended   error   // why Accept fails
}

// Listen opens a port of the machine, so that other client nodes can connect to it, for example an HTTP or
// a gRPC server. address is ":8080", "payments-1:8080" with the machine's own name, or "localhost:8080",
// which only the machine itself can reach. Port 0 chooses a free port. The listener ends with the
// machine's process. The simulated network gives these connections latency, back pressure and faults as it
// does for those to brokers.
func (m *Machine) Listen(network, address string) (net.Listener, error) {
	fail := func(err error) (net.Listener, error) {
		if no, ok := err.(syscall.Errno); ok {
			err = os.NewSyscallError("bind", no)
		}
		return nil, &net.OpError{Op: "listen", Net: network, Addr: addr(address), Err: err}
	}
	if !isTCP(network) {
		return fail(net.UnknownNetworkError(network))
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return fail(err)
	}
	l := &listener{m: m}
	l.change.L = &l.mu
	if no := m.n.claim(l, host, port); no != 0 {
		return fail(no)
	}
	m.n.d.box.post(func() { m.n.open(l) })
	return l, nil
}

// claim gives a listener its addresses. It does not wait for the driver, because servers call Listen and
// Close while they hold a lock.
func (n *node) claim(l *listener, host, port string) syscall.Errno {
	own := host == "" || host == "0.0.0.0" || host == "::" || host == n.name
	if !own && !isLoopback(host) {
		return syscall.EADDRNOTAVAIL
	}
	if l.m.p != nil && l.m.p.cutOff.Load() {
		return syscall.ENETDOWN
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if port == "0" || port == "" {
		port = n.freePort()
	}
	l.addrs, l.addr = []string{n.loopback(port)}, addr(loopback+":"+port)
	if own {
		l.addrs, l.addr = append(l.addrs, n.name+":"+port), addr(n.name+":"+port)
	}
	for _, a := range l.addrs {
		if n.taken[a] != nil {
			return syscall.EADDRINUSE
		}
	}
	for _, a := range l.addrs {
		n.taken[a] = l
	}
	return 0
}

// freePort returns a port number that no listener uses.
func (n *node) freePort() string {
	for k := 30_000; ; k++ {
		port := strconv.Itoa(k)
		if n.taken[n.name+":"+port] == nil && n.taken[n.loopback(port)] == nil {
			return port
		}
	}
}

// release makes the addresses of a listener free.
func (n *node) release(l *listener) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, a := range l.addrs {
		if n.taken[a] == l {
			delete(n.taken, a)
		}
	}
}

// open opens the addresses of a listener in the simulated network. Only the driver calls it.
func (n *node) open(l *listener) {
	n.mu.Lock()
	var ports []*clientlink.Port[*listener]
	for _, a := range l.addrs {
		if n.taken[a] == l { // it has not been closed in the meantime
			p := n.ports.At(n.net(), a)
			p.Listener = l
			ports = append(ports, p)
		}
	}
	n.mu.Unlock()
	if n.d.broken != nil || !n.d.live.Call(n.index, func(engine.Host) {
		for _, p := range ports {
			p.Open()
		}
	}) {
		n.d.arrived(arrival{l: l, end: true})
	}
}

// Accept returns the next connection.
func (l *listener) Accept() (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		if l.ended != nil {
			return nil, l.fail("accept", l.ended)
		}
		if len(l.backlog) > 0 {
			c := l.backlog[0]
			l.backlog = l.backlog[1:]
			return c.user(), nil
		}
		l.change.Wait()
	}
}

// Close makes the machine refuse new connections. Connections that Accept has returned stay open.
func (l *listener) Close() error {
	if !l.end(net.ErrClosed) {
		return l.fail("close", net.ErrClosed)
	}
	l.m.n.release(l)
	l.m.n.d.box.post(func() {
		for _, p := range l.m.n.ports {
			if p.Listener == l {
				p.Listener = nil
				p.Close()
			}
		}
	})
	return nil
}

// Addr returns the address under which other machines reach the listener.
func (l *listener) Addr() net.Addr { return l.addr }

// end makes Accept fail and closes the connections that it has not returned. It returns false if the
// listener has ended already.
func (l *listener) end(why error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended != nil {
		return false
	}
	l.ended = why
	for _, c := range l.backlog {
		_ = c.Close()
	}
	l.backlog = nil
	l.change.Broadcast()
	return true
}

// hear applies an event of the network to the listener: a connection, or the end of the node's process.
func (l *listener) hear(a arrival) {
	if a.end {
		l.end(net.ErrClosed) // servers would try again after a reset
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended != nil {
		_ = a.c.Close()
		return
	}
	l.backlog = append(l.backlog, a.c)
	l.change.Signal()
}

func (l *listener) fail(op string, err error) error {
	if no, ok := err.(syscall.Errno); ok {
		err = os.NewSyscallError(op, no)
	}
	return &net.OpError{Op: op, Net: "tcp", Addr: l.addr, Err: err}
}

var _ net.Listener = (*listener)(nil)
