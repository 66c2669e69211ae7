package clientlink

import (
	"net/netip"

	"trial/engine"
	"trial/sim/linux/supervisor"
)

// Port is an address of a node. L is what takes its connections.
type Port[L any] struct {
	Listener L // zero while nothing listens

	n    *Node
	addr string
	id   engine.ListenerID
}

// Acceptor is the listener of a program; see supervisor.Network.
type Acceptor = func(c supervisor.Conn, from netip.AddrPort) supervisor.Peer

// Addr returns the address of the port, as host:port.
func (p *Port[L]) Addr() string { return p.addr }

// Open lets the port take connections until its node ends. It needs an event of the node.
func (p *Port[L]) Open() { p.n.host().Listen(p.id) }

// Close makes the port refuse new connections.
func (p *Port[L]) Close() { p.n.w.CloseListener(p.n.id, p.id) }

// Ports are the ports of a node, by engine.ListenerID.
type Ports[L any] []*Port[L]

// PlannedPorts returns the ports for the addresses with which a node was added to the network.
func PlannedPorts[L any](n *Node, addrs ...string) (ports Ports[L]) {
	for id, addr := range addrs {
		ports = append(ports, &Port[L]{n: n, addr: addr, id: engine.ListenerID(id)})
	}
	return ports
}

// At returns the port with an address. It adds a new address to the network, as a closed port.
func (ps *Ports[L]) At(n *Node, addr string) *Port[L] {
	p := ps.find(addr)
	if p == nil {
		p = &Port[L]{n: n, addr: addr, id: n.w.AddListener(n.id, addr)}
		*ps = append(*ps, p)
	}
	return p
}

// Listener returns what listens at an address, or zero.
func (ps Ports[L]) Listener(addr string) (none L) {
	if p := ps.find(addr); p != nil {
		return p.Listener
	}
	return none
}

func (ps Ports[L]) find(addr string) *Port[L] {
	for _, p := range ps {
		if p.addr == addr {
			return p
		}
	}
	return nil
}
