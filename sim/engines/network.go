//go:build linux && (amd64 || arm64)

package engines

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"trial/engine"
	"trial/sim/cluster/world"
	"trial/sim/engines/observe"
	"trial/sim/guest"
	"trial/sim/program/supervisor"
)

// addr returns the address of a port in the simulated network.
func (n *node) addr(port uint16) string { return fmt.Sprint(n.name, ":", port) }

// listener is what listens at a port.
type listener struct {
	port   uint16
	accept guest.Acceptor // nil if it is closed
}

// Listen implements supervisor.Network.
func (n *node) Listen(number uint16, accept guest.Acceptor) {
	p := n.ports.At(n.net, n.addr(number))
	p.Listener = listener{number, accept}
	n.post(func() {
		if accept == nil {
			p.Close()
			return
		}
		p.Open()
		if own := int(number) == n.values.Port || number == controllerPort && !n.values.Broker; own && n.role.ready == nil && !n.ready {
			n.setReady()
		}
	})
}

// Hairpin implements supervisor.Hairpin: faults and the observer also get the requests of a node to itself.
func (n *node) Hairpin() {}

// Dial implements supervisor.Network.
func (n *node) Dial(_, to netip.AddrPort, p supervisor.Peer) supervisor.Conn {
	i := slices.IndexFunc(n.b.nodes, func(x *node) bool { return ipOf(x.id) == to.Addr() })
	if i < 0 {
		return nil
	}
	l := n.newLink(n.b.nodes[i].id, to.Port(), true)
	l.socket = p
	n.post(func() { l.wire.Dial(n.b.nodes[i].addr(to.Port())) })
	return l
}

// Path implements supervisor.Router.
func (n *node) Path(to netip.Addr) supervisor.Path {
	i := slices.IndexFunc(n.b.nodes, func(x *node) bool { return ipOf(x.id) == to })
	if i < 0 {
		return supervisor.Path{}
	}
	return n.net.Path(n.b.nodes[i].node())
}

// Accept implements engine.Program.
func (n *node) Accept(id engine.ConnID, port engine.ListenerID, peer string) engine.ConnHandler {
	p := n.ports[port].Listener
	if p.accept == nil {
		return nil
	}
	from, _ := strconv.ParseInt(strings.TrimPrefix(peer, "n"), 10, 32)
	l := n.newLink(int32(from), p.port, false)
	handler := l.wire.Accept(id)
	n.b.wake()
	l.socket = p.accept(l, netip.AddrPortFrom(ipOf(l.peer), uint16(20000+id%20000)))
	if l.socket == nil {
		return nil
	}
	return handler
}

// link connects a socket to its guest.Link, and reports their frames to the observer.
// It implements supervisor.Conn and guest.Receiver.
type link struct {
	n          *node
	wire       *guest.Link
	peer       int32
	port       uint16
	dialed     bool
	greeted    bool            // a leader of ZooKeeper has written to this follower
	socket     supervisor.Peer // nil after the end
	seen       *observe.Conn
	written    guest.Splitter
	unanswered [][]byte // requests of a client
}

func (n *node) newLink(peer int32, port uint16, dialed bool) *link {
	l := &link{n: n, peer: peer, port: port, dialed: dialed, seen: n.b.seen.Conn(n.id, peer, dialed)}
	framing := guest.Marked
	if l.isKafka() || engine.NodeID(peer) >= world.FirstClientID { // simulated clients of ZooKeeper send plain frames, too
		framing = guest.Kafka
	}
	l.wire = n.net.NewLink(framing, l)
	return l
}

func (l *link) isKafka() bool { return l.port == clientPort || l.port == controllerPort }

// isSized reports whether the messages of the connection begin with their size.
func (l *link) isSized() bool { return l.isKafka() || l.port == zooKeeperPort }

// Write implements supervisor.Conn.
func (l *link) Write(b []byte) {
	if l.isSized() {
		l.written.Split(b, guest.NoLimit, l.send)
	} else if len(b) > 0 {
		l.send(slices.Clone(b))
	}
}

func (l *link) send(frame []byte) {
	l.n.post(func() {
		l.observe(frame, l.dialed)
		l.wire.Send(guest.Message{Data: frame})
	})
}

// mostUnanswered is more than any client has in flight. Requests with acks=0 never get a response.
const mostUnanswered = 64

func (l *link) observe(frame []byte, isRequest bool) {
	switch {
	case l.isKafka() && isRequest:
		l.seen.Request(frame)
		if !l.dialed && len(frame) >= 8 {
			l.unanswered = append(l.unanswered[max(len(l.unanswered)-mostUnanswered, 0):], frame)
		}
	case l.isKafka():
		l.seen.Response(frame)
		l.unanswered = l.unanswered[1+slices.IndexFunc(l.unanswered, func(request []byte) bool { return len(frame) >= 4 && slices.Equal(request[4:8], frame[:4]) }):]
	case l.port == zooKeeperPort && l.dialed && isRequest:
		l.seen.ZooKeeperRequest(frame)
	case l.port == zooKeeperPort && l.dialed:
		l.seen.ZooKeeperResponse(frame)
	case l.port == quorumPort && !l.dialed && !l.greeted:
		l.greeted = true
		l.n.b.seen.FirstQuorumPacket(l.n.id, frame)
	}
}

// Unsent implements supervisor.Conn. As with Trial's own brokers, frames wait in the host if the network takes no more.
func (l *link) Unsent() int { return 0 }

// Probe implements supervisor.Prober.
func (l *link) Probe() supervisor.Probe { return l.wire.Probe() }

// SetReading implements supervisor.Conn.
func (l *link) SetReading(on bool) { l.n.post(func() { l.wire.SetReading(on) }) }

// CloseWrite implements supervisor.Conn. Kafka's brokers close the whole socket next.
func (l *link) CloseWrite() {
	if l.wire.Framing != guest.Kafka {
		l.n.post(func() { l.wire.Send(guest.Message{Kind: guest.End}) })
	}
}

// Close implements supervisor.Conn.
func (l *link) Close(bool) {
	l.socket = nil
	l.n.post(l.wire.Close)
}

// Opened implements guest.Receiver.
func (l *link) Opened() {
	if l.socket != nil {
		l.n.b.wake()
		l.socket.Opened()
	}
}

// Received implements guest.Receiver.
func (l *link) Received(m guest.Message) {
	if l.socket == nil {
		return
	}
	l.n.b.wake()
	switch {
	case m.Kind == guest.End:
		l.socket.EOF()
	case l.isSized():
		l.observe(slices.Clone(m.Data), !l.dialed)
		l.socket.Data(guest.Sized(m.Data))
	default:
		l.socket.Data(slices.Clone(m.Data))
	}
}

// Closed implements guest.Receiver.
func (l *link) Closed(err error) {
	for _, request := range l.unanswered {
		l.n.b.w.ReportLate(l.n.node(), engine.NodeID(l.peer), request)
	}
	if socket := l.socket; socket != nil {
		l.socket = nil
		l.n.b.wake()
		socket.Ended(l.wire.Errno(err))
	}
}
