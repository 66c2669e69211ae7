package linux

import (
	"cmp"
	"net"
	"slices"
	"sync"
	"syscall"

	"trial/sim/linux/supervisor"
)

// gateway connects real sockets with the simulated network, as connections of one node. It has a port on loopback for each
// address that the node's programs know.
type gateway struct {
	r         *realTime
	n         *Node
	addresses map[string]string
	listeners []net.Listener
	bridges   []*bridge
}

func newGateway(r *realTime, n *Node) *gateway {
	g := &gateway{r: r, n: n, addresses: map[string]string{}}
	n.translate = g.address
	return g
}

// address returns the real address for one of the simulation.
func (g *gateway) address(to string) string {
	if g.addresses[to] == "" {
		addr, err := g.open("127.0.0.1:0", func() string { return to })
		g.addresses[to] = addr
		g.r.w.fail(err)
	}
	return g.addresses[to]
}

func (g *gateway) open(at string, to func() string) (addr string, err error) {
	l, err := net.Listen("tcp", at)
	if err != nil {
		return "", err
	}
	g.listeners = append(g.listeners, l)
	g.r.all.Go(func() {
		for {
			socket, err := l.Accept()
			if err != nil {
				return
			}
			b := g.newBridge(socket)
			g.r.post(func() { g.connect(b, to()) })
		}
	})
	return l.Addr().String(), nil
}

// connect joins an accepted socket with an address of the simulation.
func (g *gateway) connect(b *bridge, to string) {
	if g == g.r.shared {
		g = cmp.Or(g.r.gatewayOf(b.socket.RemoteAddr().(*net.TCPAddr).AddrPort()), g)
	}
	if m := g.n.machine; m != nil && !m.Running() {
		b.abort()
		return
	}
	b.g, g.bridges, b.conn = g, append(g.bridges, b), g.n.Connect(to, b)
}

// forward passes a simulated connection to a real port. It returns nil if no program listens there.
func (g *gateway) forward(c supervisor.Conn, to string) supervisor.Peer {
	socket, err := net.Dial("tcp", to)
	if err != nil {
		return nil
	}
	b := g.newBridge(socket)
	g.bridges, b.conn = append(g.bridges, b), c
	b.Opened()
	return b
}

func (g *gateway) disconnect() {
	for _, b := range slices.Clone(g.bridges) {
		b.Ended(errReset)
	}
}

func (g *gateway) close() {
	for _, l := range g.listeners {
		_ = l.Close()
	}
}

// bridge copies between a real socket and a simulated connection. It implements supervisor.Peer.
type bridge struct {
	r      *realTime
	g      *gateway // only for the goroutine of the world
	socket *net.TCPConn
	conn   supervisor.Conn
	over   bool
	held   []func() // steps that wait for flush

	mu    sync.Mutex
	steps []func() // for the writer of the socket
	wake  chan struct{}
}

func (g *gateway) newBridge(socket net.Conn) *bridge {
	b := &bridge{r: g.r, g: g, socket: socket.(*net.TCPConn), wake: make(chan struct{}, 1)}
	done := make(chan struct{})
	g.r.all.Go(func() {
		select {
		case <-g.r.closed:
			b.abort()
		case <-done:
		}
	})
	g.r.all.Go(func() {
		defer close(done)
		b.writeAll()
	})
	return b
}

// writeAll runs the steps in order, up to a nil one.
func (b *bridge) writeAll() {
	defer b.socket.Close()
	for {
		select {
		case <-b.wake:
		case <-b.r.closed:
			return
		}
		b.mu.Lock()
		steps := b.steps
		b.steps = nil
		b.mu.Unlock()
		for _, f := range steps {
			if f == nil {
				return
			}
			f()
		}
	}
}

func (b *bridge) step(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.steps = append(b.steps, f)
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// hold delays a step until the queued work of the world is done. A fault at the moment of a response has then sent its signal.
func (b *bridge) hold(f func()) {
	b.held = append(b.held, f)
	b.r.w.later(b.flush)
}

// flush passes the held steps to the writer, unless the machine is paused: its threads stop only some time after the signal.
func (b *bridge) flush() {
	if m := b.g.n.machine; m != nil && m.paused && !b.over {
		return
	}
	for _, f := range b.held {
		b.step(f)
	}
	b.held = nil
}

func (b *bridge) abort() {
	_, _ = b.socket.SetLinger(0), b.socket.Close()
	b.step(nil)
}

// Opened starts to read the socket.
func (b *bridge) Opened() {
	b.r.all.Go(func() {
		for buffer := make([]byte, 64<<10); ; {
			n, err := b.socket.Read(buffer)
			data := slices.Clone(buffer[:n])
			b.r.post(func() {
				if b.over {
					return
				} else if len(data) > 0 {
					b.conn.Write(data)
				}
				if err != nil { // a socket does not show whether its program has closed only one direction
					b.conn.Close(false)
					b.Ended(0)
				}
			})
			if err != nil {
				return
			}
		}
	})
}

// Data implements supervisor.Peer. The reader notices a failure of the socket.
func (b *bridge) Data(data []byte) { b.hold(func() { _, _ = b.socket.Write(data) }) }

// Drained implements supervisor.Peer.
func (b *bridge) Drained() {}

// EOF implements supervisor.Peer.
func (b *bridge) EOF() { b.hold(func() { _ = b.socket.CloseWrite() }) }

// Ended implements supervisor.Peer.
func (b *bridge) Ended(err syscall.Errno) {
	b.over, b.g.bridges = true, slices.DeleteFunc(b.g.bridges, func(x *bridge) bool { return x == b })
	if err != 0 {
		b.held = nil
		b.abort()
		return
	}
	b.flush()
	b.step(nil)
}
