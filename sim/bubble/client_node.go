package bubble

import (
	"errors"
	"slices"
	"sync"

	"trial/engine"
	"trial/sim/linux/clientlink"
)

// node is a client node: the simulated program that passes data between the network and the user's
// goroutines. Only the driver runs the world, so all calls come from the driver.
type node struct {
	c     *Cluster
	d     *driver
	name  string
	index int // number of the guest

	mu    sync.Mutex
	taken map[string]*listener // by address

	// Used only by the driver.
	h     engine.Host
	guest *clientlink.Node // see net
	conns []*Conn          // connections that are dialling or open, ordered by number
	ports clientlink.Ports[*listener]
	lost  []arrival // ends of connections that the test function notices at the next Boot
	life  int       // number of starts
	rep   *replica  // what a node of a service runs
}

// net returns the node in the simulated network.
func (n *node) net() *clientlink.Node {
	if n.guest == nil {
		n.guest = clientlink.Client(n.d.live.Stage(), n.index)
	}
	return n.guest
}

// retried counts a dial or a call, between two events.
func (n *node) retried() {
	givesUp := n.net().Retried()
	if givesUp {
		n.net().GiveUp()
	}
}

// Boot starts the node, also after a fault.
func (n *node) Boot(h engine.Host) {
	n.h = h
	n.life++
	n.d.news = append(n.d.news, n.lost...)
	n.lost = nil
	if n.rep != nil {
		n.rep.boot()
	}
}

// Stop requests a clean end of the node's process.
func (n *node) Stop() {
	if n.rep != nil && n.rep.proc != nil {
		n.rep.stop()
		return
	}
	n.leave()
	n.h.Exit(nil)
}

// Lost is called when a fault has killed the node's process, or the node has lost its power.
func (n *node) Lost() {
	n.leave()
	if n.rep != nil {
		n.rep.killed()
	}
}

// SetPaused pauses the goroutines of a service, or lets them continue.
func (n *node) SetPaused(on bool) {
	if n.rep != nil {
		n.rep.pause(on)
	}
}

// leave ends all connections and listeners of the node, because its process has ended or is about to exit.
// Goroutines of the test function continue, but they notice it only when the node runs again.
func (n *node) leave() {
	var ends []arrival
	for _, c := range slices.Clone(n.conns) {
		n.d.forget(c)
		ends = append(ends, arrival{c: c, end: true, err: engine.ErrReset})
	}
	for _, p := range n.ports {
		if p.Listener != nil {
			n.release(p.Listener)
			ends = append(ends, arrival{l: p.Listener, end: true})
			p.Listener = nil
		}
	}
	if n.rep == nil && n.d.broken == nil {
		n.lost = append(n.lost, ends...)
		return
	}
	n.d.news = append(n.d.news, ends...)
}

// line is the clientlink.Receiver of one connection.
type line struct {
	n *node
	c *Conn
}

// Opened reports that the dial has succeeded.
func (l line) Opened() { l.n.d.arrived(arrival{c: l.c, open: true}) }

// Received passes a message to the client. A frame of a broker gets its length prefix again.
func (l line) Received(m clientlink.Message) {
	switch {
	case !l.c.stream:
		l.n.d.arrived(arrival{c: l.c, frame: clientlink.Sized(m.Data)})
	case m.Kind == clientlink.Data:
		l.n.d.arrived(arrival{c: l.c, frame: slices.Clone(m.Data)})
	case m.Kind == clientlink.End:
		l.n.d.arrived(arrival{c: l.c, lastRead: true})
	case m.Kind == clientlink.Hello:
		l.c.remote = addr(m.Data)
		l.n.d.arrived(arrival{c: l.c, l: l.c.listener})
	}
}

// Closed reports the end of the connection and the reason.
func (l line) Closed(err error) {
	if errors.Is(err, engine.ErrBadAddress) && (l.c.stream || l.n.d.isBroker(l.c.to)) {
		err = engine.ErrRefused // the host exists, but nothing listens on this port
	}
	l.n.d.arrived(arrival{c: l.c, end: true, err: err})
}

// order holds the operations that a client requested on one connection at one instant.
type order struct {
	c      *Conn
	dial   bool
	frames []clientlink.Message
	end    bool
}

// carry executes the requested operations as one event of the node.
func (n *node) carry(orders []order) {
	for _, o := range orders {
		c := o.c
		if c.over {
			continue // the connection has ended in the meantime
		}
		if o.dial {
			n.dial(c)
		}
		if len(o.frames) > 0 && !c.spoke {
			c.spoke = true
			c.mu.Lock()
			n.d.live.SetCertificate(n.index, c.link.ID(), c.to, c.certificate)
			c.mu.Unlock()
		}
		for _, f := range o.frames {
			n.d.sawSent(c, f.Data)
			c.link.Send(f)
		}
		if o.end {
			c.link.Close()
			n.d.forget(c)
			continue
		}
		n.d.measure(c)
	}
}

var _ engine.Program = (*node)(nil)
