package bubble

import (
	"net"
	"slices"
	"strings"

	"trial/engine"
	"trial/sim/linux/clientlink"
)

// maxSegment is the largest number of bytes in a segment.
const maxSegment = 64 << 10

// streamConn is a connection between client nodes. In contrast to a broker, the other end can continue
// to send after CloseWrite.
type streamConn struct{ *Conn }

// CloseWrite ends one direction: the peer reads EOF after the data written so far.
func (s streamConn) CloseWrite() error {
	c := s.Conn
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return c.fail("close", net.ErrClosed)
	}
	if !c.writeEnded && c.gone == nil {
		c.writeEnded = true
		c.frames = append(c.frames, clientlink.Message{Kind: clientlink.End})
		c.n.d.box.ring(c)
	}
	return nil
}

// user returns the connection as its client gets it.
func (c *Conn) user() net.Conn {
	if c.stream {
		return streamConn{c}
	}
	if a := c.n.c.authority.Load(); a != nil {
		return &tlsConn{Conn: c, authority: a}
	}
	return c
}

// segment adds bytes to the current segment, up to its end, and returns their number.
func (c *Conn) segment(p []byte) int {
	last := len(c.frames) - 1
	if last < 0 || c.frames[last].Kind != clientlink.Data || len(c.frames[last].Data) >= maxSegment {
		c.frames = append(c.frames, clientlink.Message{Kind: clientlink.Data})
		last++
	}
	n := min(len(p), maxSegment-len(c.frames[last].Data))
	c.frames[last].Data = append(c.frames[last].Data, p[:n]...)
	c.pending += n
	c.n.d.box.ring(c)
	return n
}

// dial connects to a broker or to another client node.
func (n *node) dial(c *Conn) {
	to, peer := n.d.resolve(n, c.to)
	host, _, _ := net.SplitHostPort(to)
	if peer == nil && !slices.Contains(n.c.hosts(programSubnet), host) {
		c.link = n.net().NewLink(clientlink.Kafka, line{n, c})
		c.link.Dial(to)
		return
	}
	c.mu.Lock()
	c.stream = true
	c.mu.Unlock()
	if peer != nil {
		peer.ports.At(peer.net(), to) // an address that no program has opened yet refuses connections
	}
	c.link = n.net().NewLink(clientlink.Segments, line{n, c})
	if peer != n {
		c.link.Callee = host
	}
	c.link.Dial(to)
	c.link.Send(clientlink.Message{Kind: clientlink.Hello, Data: []byte(c.local)})
}

// loopback is the host name of a node's own listeners that other nodes cannot reach.
const loopback = "localhost"

// resolve returns the address of a dial in the simulated network, and the client node that it belongs to,
// if it is not a broker's.
func (d *driver) resolve(from *node, to string) (string, *node) {
	host, port, err := net.SplitHostPort(to)
	if err != nil {
		return to, nil
	}
	if isLoopback(host) {
		return from.loopback(port), from
	}
	for _, n := range d.nodes {
		if n.name == host {
			return to, n
		}
	}
	return to, nil
}

// isBroker reports whether an address has the host name of a broker.
func (d *driver) isBroker(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return slices.ContainsFunc(d.live.Addrs(), func(b string) bool { return strings.HasPrefix(b, host+":") })
}

func (n *node) loopback(port string) string { return loopback + "." + n.name + ":" + port }

func isLoopback(host string) bool { return host == loopback || host == "127.0.0.1" || host == "::1" }

// Accept takes a connection from another client node. Its listener gets it with the first segment.
func (n *node) Accept(id engine.ConnID, lid engine.ListenerID, _ string) engine.ConnHandler {
	l := n.ports[lid].Listener
	if l == nil {
		return nil
	}
	c := newConn(l.m, "", 0)
	c.stream, c.listener, c.local = true, l, l.addr
	c.wantDial = false
	close(c.opened)
	n.d.dials++
	c.num = n.d.dials
	n.conns = append(n.conns, c)
	c.link = n.net().NewLink(clientlink.Segments, line{n, c})
	return c.link.Accept(id)
}
