//go:build linux && (amd64 || arm64)

package linux

import (
	"fmt"
	"net/netip"
	"slices"
	"syscall"

	"trial/engine"
	"trial/sim/linux/clientlink"
	"trial/sim/linux/supervisor"
)

// Broker is the machine of a node of another engine, in a hosted World. It has no program of its own: its owner decides what runs
// in each incarnation, and what an exit means. The owner embeds it in the engine.Program of the node.
type Broker struct {
	process
	// Computer has the files and the disks.
	Computer *supervisor.Machine

	listens func(port uint16)
}

// BrokerConfig describes a Broker.
type BrokerConfig struct {
	ID engine.NodeID
	// Ports are those with which the node was added to the network.
	Ports []uint16
	// Root, Files and Disks are those of supervisor.MachineConfig.
	Root  *supervisor.Root
	Files map[string][]byte
	Disks []supervisor.Disk
	// Listens is called within an event of the node when a port has been opened.
	Listens func(port uint16)
}

// AddBroker adds the machine of a node that does not run yet.
func (w *World) AddBroker(cfg BrokerConfig) *Broker {
	n, v := &Node{w: w, id: cfg.ID, name: w.cluster.NodeName(cfg.ID)}, w.computers.(*virtual)
	n.machine = &Machine{Node: n, Service: &Service{Name: n.name}, printed: true}
	n.net, w.nodes = clientlink.Hosted(w.live.Stage(), n.id, &w.tap.Stores), append(w.nodes, n)
	var addrs []string
	for _, port := range cfg.Ports {
		addrs = append(addrs, fmt.Sprint(n.name, ":", port))
	}
	n.ports = clientlink.PlannedPorts[clientlink.Acceptor](n.net, addrs...)
	b := &Broker{process: process{n}, listens: cfg.Listens}
	b.Computer = v.NewMachine(supervisor.MachineConfig{Name: n.name, IP: IPOf(n.id), Net: b, Hosts: w.hosts, Root: cfg.Root, Files: cfg.Files,
		Disks: cfg.Disks, Leeway: punctual})
	n.machine.computer = virtualComputer{n.machine, b.Computer}
	return b
}

// Do runs f as an event of the node, unless the node ends first.
func (b *Broker) Do(f func()) { b.do(f) }

// Wake must be called before an event of the cluster changes anything for a process.
func (b *Broker) Wake() { b.w.host.wake() }

// Run starts the program of the machine. exited runs as an event of the node.
func (b *Broker) Run(c supervisor.Command, exited func(supervisor.Status)) error {
	m := b.machine
	b.Wake()
	c.Output = m.print
	c.Exited = func(status supervisor.Status) {
		m.signal = nil
		b.do(func() { exited(status) })
	}
	signal, err := m.computer.start(c)
	if err == nil {
		m.signal = signal
	}
	return err
}

// Signal sends a signal to the program, if it runs.
func (b *Broker) Signal(signal syscall.Signal) {
	if b.machine.Running() {
		b.Wake()
		b.machine.signal(signal)
	}
}

// Lost implements world.GuestProcess. It ends the processes at once, because a fault may change their disks next.
func (b *Broker) Lost() {
	b.Wake()
	b.machine.end()
	b.disconnect()
}

// Hairpin implements supervisor.Hairpin: faults and observers also get the requests of a node to itself.
func (b *Broker) Hairpin() {}

// Dial implements supervisor.Network. The loopback of a broker leads to no other broker.
func (b *Broker) Dial(from, to netip.AddrPort, p supervisor.Peer) supervisor.Conn {
	asked := Endpoint{b.hostAt(to.Addr()), to.Port()}
	switch {
	case slices.Contains(b.w.brokers, asked.Host):
		return b.Connect(fmt.Sprint(asked.Host, ":", asked.Port), p)
	case b.w.route(asked).Host == Cluster:
		return nil
	}
	return b.Node.Dial(from, to, p)
}

// Listen implements supervisor.Network.
func (b *Broker) Listen(port uint16, accept clientlink.Acceptor) {
	b.listen(port, accept, func() { b.listens(port) })
}

// Accept implements engine.Program. Simulated clients send no clientlink.Hello, so the socket gets the connection at once.
func (b *Broker) Accept(id engine.ConnID, listener engine.ListenerID, peer string) engine.ConnHandler {
	port, from := b.ports[listener], peerID(peer)
	if port.Listener == nil {
		return nil
	}
	l := b.newLink(nil)
	l.useProtocol(from, port.Addr(), false)
	handler := l.wire.Accept(id)
	b.Wake()
	l.peer = port.Listener(l, netip.AddrPortFrom(IPOf(from), uint16(20000+id%20000)))
	if l.peer == nil {
		l.forget()
		return nil
	}
	return handler
}

// Local connects the caller to a port of the machine, from one of its other ports. No network carries the connection, so no fault
// reaches it. Its messages begin with their sizes, and received gets each as an event of the node. It returns nil if nothing listens.
func (b *Broker) Local(port, from uint16, received func(frame []byte)) *Local {
	b.Wake()
	c := b.machine.connectLocally(int(port), netip.AddrPortFrom(IPOf(b.id), from))
	if c == nil {
		return nil
	}
	var frames clientlink.Splitter
	c.changed = func() {
		frames.Split(c.in, clientlink.NoLimit, func(frame []byte) { b.do(func() { received(frame) }) })
		c.in = c.in[:0]
	}
	return &Local{c}
}

// Local is a connection of Broker.Local.
type Local struct{ c *localConn }

// IsOpen reports whether the connection exists, and the program has not closed it.
func (l *Local) IsOpen() bool { return l != nil && !l.c.closed }

// Send sends a frame after its size.
func (l *Local) Send(frame []byte) {
	l.c.m.w.host.wake()
	l.c.peer.Data(clientlink.Sized(frame))
}
