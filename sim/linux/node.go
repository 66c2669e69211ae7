package linux

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/world"
	"trial/sim/linux/clientlink"
	"trial/sim/linux/supervisor"
)

// Node is a guest of the cluster with TCP connections. A node without programs serves the caller's own clients and servers.
type Node struct {
	// OnRefuse, if it is not nil, makes the server of the node respond with errors; see faults.Refuser.
	OnRefuse func(class, errorName string) (end func())
	// DatagramPeers has the nodes to which it has sent UDP datagrams.
	DatagramPeers []string
	logins

	w          *World
	name       string
	id         engine.NodeID
	net        *clientlink.Node
	h          engine.Host
	life       int // work that was queued in an earlier life is dropped
	ports      clientlink.Ports[clientlink.Acceptor]
	listenedAt time.Duration // when it has last opened a port
	links      []*link
	machine    *Machine // nil without programs
	task       Task     // the latest one of a Client
	// translate changes the address of a broker in responses. It is nil if clients can use the addresses of the simulation.
	translate func(addr string) string
}

// AddNode adds a node without programs.
func (w *World) AddNode(name string) (*Node, error) {
	n := &Node{w: w, name: name}
	return n, w.add(n, false)
}

func (w *World) add(n *Node, service bool) error {
	if w.host != nil {
		n.id = w.cluster.StartService(n.name, process{n})
		n.net, w.nodes = clientlink.Hosted(w.live.Stage(), n.id, &w.tap.Stores), append(w.nodes, n)
		return nil
	}
	number, err := w.live.AddGuest(world.Guest{Name: n.name, Program: process{n}, Service: service})
	if err == nil {
		n.id, n.net = world.GuestID(number), clientlink.Client(w.live.Stage(), number)
		w.nodes = append(w.nodes, n)
	}
	return err
}

// Name returns the name of the node, which is also its host name.
func (n *Node) Name() string { return n.name }

// do runs f as an event of the node, when the cluster has reached the present.
func (n *Node) do(f func()) {
	n.later(func() { n.w.cluster.Call(n.id, func(engine.Host) { f() }) })
}

// later runs f in the next sync, unless the node has ended by then.
func (n *Node) later(f func()) {
	life := n.life
	n.w.later(func() {
		if n.life == life {
			f()
		}
	})
}

// survives runs a moment of the node. It returns false if a fault has ended the node there.
func (n *Node) survives(moment func()) bool {
	life := n.life
	moment()
	return n.life == life
}

// disconnect forgets all connections, because the node has ended.
func (n *Node) disconnect() {
	n.life++
	for _, l := range slices.Clone(n.links) {
		l.forget()
	}
}

// process is the node as the cluster sees it.
type process struct{ *Node }

func (g process) Boot(h engine.Host) {
	g.h = h
	for _, p := range g.ports {
		if p.Listener != nil {
			p.Open()
		}
	}
	if g.machine != nil {
		g.later(g.machine.boot)
	}
}

func (g process) Stop() {
	if g.machine != nil {
		g.later(g.machine.stop)
	} else {
		g.Lost()
		g.h.Exit(nil)
	}
}

// Lost implements world.GuestProcess.
func (g process) Lost() {
	links := slices.Clone(g.links)
	g.disconnect()
	if g.machine != nil {
		g.w.later(g.machine.killed)
		return
	}
	for _, l := range links {
		if l.peer != nil {
			g.w.later(func() { l.peer.Ended(errReset) })
		}
	}
}

// SetPaused implements world.GuestProcess.
func (g process) SetPaused(on bool) {
	if g.machine != nil {
		g.later(func() { g.machine.pause(on) })
	}
}

// Stall implements world.GuestThreads.
func (g process) Stall(calls int, d clock.Duration, began func(thread string)) bool {
	if _, inRealTime := g.w.computers.(*realTime); inRealTime || g.machine == nil {
		return false
	}
	g.later(func() { g.machine.stall(calls, time.Duration(d), began) })
	return true
}

// Refuse implements world.GuestServer.
func (g process) Refuse(class, errorName string) (end func()) {
	if g.OnRefuse == nil {
		return nil
	}
	return g.OnRefuse(class, errorName)
}

func (g process) Accept(id engine.ConnID, listener engine.ListenerID, peer string) engine.ConnHandler {
	l := g.newLink(nil)
	l.port = g.ports[listener]
	// The address in its clientlink.Hello does not name a client that has dialled localhost.
	l.proxy.client = g.w.cluster.NodeName(peerID(peer))
	return l.wire.Accept(id)
}

// peerID returns the node that the network names as the peer of an accepted connection.
func peerID(peer string) engine.NodeID {
	id, _ := strconv.ParseInt(strings.TrimPrefix(peer, "n"), 10, 32)
	return engine.NodeID(id)
}

// Listen opens a port, or closes it if accept is nil.
func (n *Node) Listen(number uint16, accept clientlink.Acceptor) { n.listen(number, accept, func() {}) }

func (n *Node) listen(number uint16, accept clientlink.Acceptor, opened func()) {
	p := n.ports.At(n.net, fmt.Sprint(n.name, ":", number))
	p.Listener = accept
	if accept == nil {
		n.do(p.Close)
		return
	}
	n.listenedAt = n.w.Now()
	n.do(func() {
		p.Open()
		opened()
	})
}

// Path implements supervisor.Router.
func (n *Node) Path(to netip.Addr) supervisor.Path {
	host := n.w.Host(to)
	if to == anyBroker {
		host, _, _ = net.SplitHostPort(n.w.runningBroker())
	} else if host == "" {
		return supervisor.Path{}
	}
	if !slices.Contains(n.DatagramPeers, host) {
		n.DatagramPeers = append(n.DatagramPeers, host)
	}
	return n.net.Path(n.w.live.Stage().NodeID(host))
}

// firstPort is the first port of connections that a node dials.
const firstPort = 40000

// Forward is Connect for a client that the other side takes for one on its own loopback, as with kubectl port-forward.
func (n *Node) Forward(to string, p supervisor.Peer) supervisor.Conn {
	return n.connect(fmt.Sprint("localhost:", firstPort+n.w.links%20000), to, p)
}

// Connect starts a connection to host:port.
func (n *Node) Connect(to string, p supervisor.Peer) supervisor.Conn {
	return n.connect(fmt.Sprint(n.name, ":", firstPort+n.w.links%20000), to, p)
}

func (n *Node) connect(from, to string, p supervisor.Peer) *link {
	l := n.newLink(p)
	host, _, _ := net.SplitHostPort(to)
	toBroker := slices.Contains(n.w.brokers, host)
	if socket, ok := p.(supervisor.Freezable); ok && toBroker && socket.OfFrozenProgram() {
		l.forget() // the attempt gets no response
		return l
	}
	l.await(host)
	n.retried()
	n.do(func() { l.wire.Dial(to) })
	if toBroker && n.w.host != nil {
		l.useProtocol(n.w.cluster.NodeID(host), to, true)
	} else if toBroker {
		l.wire.Framing, l.kafka = clientlink.Kafka, &kafkaLink{broker: to}
	} else {
		l.wire.Callee = host
		l.beginWatch()
		l.send(clientlink.Message{Kind: clientlink.Hello, Data: []byte(from)})
	}
	return l
}

// source returns the address in a clientlink.Hello.
func (w *World) source(hello string) netip.AddrPort {
	host, port, _ := net.SplitHostPort(hello)
	number, _ := strconv.ParseUint(port, 10, 16)
	ip := netip.AddrFrom4([4]byte{127, 0, 0, 1})
	if slices.Contains(w.hostNames(), host) {
		ip = w.ip(host)
	}
	return netip.AddrPortFrom(ip, uint16(number))
}
