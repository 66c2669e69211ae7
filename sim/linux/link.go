package linux

import (
	"slices"
	"syscall"

	"trial/engine"
	"trial/sim/linux/clientlink"
	"trial/sim/linux/supervisor"
)

const errReset = syscall.ECONNRESET

// link queues the work between a socket and its clientlink.Link. It implements supervisor.Conn and clientlink.Receiver.
type link struct {
	n       *Node
	number  int
	wire    *clientlink.Link
	peer    supervisor.Peer                       // nil until an accepted connection has got its clientlink.Hello
	port    *clientlink.Port[clientlink.Acceptor] // of an accepted connection
	kafka   *kafkaLink                            // nil between guests
	broker  *brokerLink                           // in place of kafka in a hosted world
	watcher Watcher                               // may be nil
	awaited []awaited                             // the oldest first
	proxy   proxy
	over    bool
	queued  int // bytes that the cluster has not got yet
	unsent  int // at the last check; -1 if the link is not in World.sending
}

// firstLink is above the numbers that sim/bubble gives to the tap.
const firstLink = 1 << 30

func (n *Node) newLink(p supervisor.Peer) *link {
	n.w.links++
	l := &link{n: n, number: firstLink + n.w.links, peer: p, unsent: -1}
	l.wire = n.net.NewLink(clientlink.Segments, l)
	n.links = append(n.links, l)
	return l
}

func (l *link) forget() {
	l.over = true
	if l.kafka != nil {
		l.kafka.close(l)
	}
	l.n.links = slices.DeleteFunc(l.n.links, func(x *link) bool { return x == l })
}

func (l *link) send(m clientlink.Message) {
	l.queued += l.wire.Framing.Size(m)
	l.n.later(func() {
		alive := l.n.survives(func() { l.wire.Leaving(m) })
		if alive {
			l.n.w.cluster.Call(l.n.id, func(engine.Host) { l.transmit(m) })
		}
	})
	if l.unsent < 0 {
		l.n.w.sending = append(l.n.w.sending, l)
	}
	l.unsent = l.Unsent()
}

func (l *link) transmit(m clientlink.Message) {
	l.queued -= l.wire.Framing.Size(m)
	if l.kafka != nil && !l.over {
		l.n.w.tap.Sent(l.n.w.clusterTime(), l.number, m.Data)
	}
	l.wire.Send(m)
}

// drained tells the peer if the other side has read. It reports whether all data has been read.
func (l *link) drained() bool {
	n := l.Unsent()
	if n < l.unsent && !l.over {
		l.peer.Drained()
	}
	l.unsent = n
	if n > 0 && !l.over {
		return false
	}
	l.unsent = -1
	return true
}

// Write implements supervisor.Conn.
func (l *link) Write(b []byte) {
	switch {
	case l.broker != nil:
		l.writeFrames(b)
	case l.over:
	case l.kafka != nil:
		l.writeKafka(b)
	default:
		refused := l.refusesResponse(b)
		if refused {
			return
		}
		if l.watcher != nil {
			l.watcher.Sent(l.n.w.Now(), b)
		}
		l.writesCall(b)
		l.send(clientlink.Message{Data: slices.Clone(b)})
	}
}

// Unsent implements supervisor.Conn.
func (l *link) Unsent() int {
	if l.over || l.broker != nil {
		return 0
	}
	return l.queued + l.wire.Unsent()
}

// Probe implements supervisor.Prober.
func (l *link) Probe() (p supervisor.Probe) {
	if !l.over {
		p = l.wire.Probe()
	}
	return p
}

// IsChatty implements supervisor.Chatty.
func (l *link) IsChatty() bool { return l.kafka != nil }

// SetReading implements supervisor.Conn.
func (l *link) SetReading(on bool) {
	if l.broker != nil {
		l.n.w.cluster.Call(l.n.id, func(engine.Host) { l.wire.SetReading(on) })
		return
	}
	l.n.later(func() { l.wire.SetReading(on) })
}

// CloseWrite implements supervisor.Conn.
func (l *link) CloseWrite() {
	switch {
	case l.kafka != nil:
		l.kafka.ending = true
		l.n.later(l.release)
		l.n.later(l.endIfAnswered)
	case l.wire.Framing != clientlink.Kafka: // Kafka's brokers close the whole socket next
		l.send(clientlink.Message{Kind: clientlink.End})
	}
}

// Close implements supervisor.Conn.
func (l *link) Close(reset bool) {
	if l.over && l.broker == nil {
		return
	}
	l.closedByProgram()
	l.awaited = nil
	if reset && l.wire.Framing == clientlink.Segments {
		l.send(clientlink.Message{Kind: clientlink.Reset})
	}
	l.peer = deaf{}
	l.n.do(func() {
		l.forget()
		l.wire.Close()
	})
}

// end closes the connection, and tells the peer.
func (l *link) end(err syscall.Errno) {
	l.passKept()
	peer := l.peer
	l.awaited = nil
	l.Close(false)
	peer.Ended(err)
}

// deaf is the peer of a connection that was closed.
type deaf struct{}

func (deaf) Opened() {}

// Data implements supervisor.Peer.
func (deaf) Data([]byte) {}

// Drained implements supervisor.Peer.
func (deaf) Drained() {}

// EOF implements supervisor.Peer.
func (deaf) EOF() {}

// Ended implements supervisor.Peer.
func (deaf) Ended(syscall.Errno) {}

// wake lets a hosted program run next, unless it has closed the connection.
func (l *link) wake() {
	if h := l.n.w.host; h != nil && l.peer != (deaf{}) {
		h.wake()
	}
}

// Opened implements clientlink.Receiver.
func (l *link) Opened() {
	if l.kafka != nil {
		l.n.w.openedKafka(l)
	}
	l.wake()
	l.n.later(func() {
		l.awaited = nil
		l.peer.Opened()
	})
}

// Received implements clientlink.Receiver.
func (l *link) Received(m clientlink.Message) {
	m.Data = slices.Clone(m.Data)
	switch {
	case l.broker != nil:
		l.receiveFrame(m)
	case l.kafka != nil:
		l.response(m.Data)
	default:
		l.n.later(func() { l.segment(m) })
	}
}

func (l *link) segment(m clientlink.Message) {
	switch m.Kind {
	case clientlink.Hello:
		if accept := l.port.Listener; accept != nil {
			l.peer = accept(l, l.n.w.source(string(m.Data)))
		}
		if l.peer == nil {
			l.peer = deaf{}
			l.Close(true)
		}
	case clientlink.Data:
		refused := l.refusesCall(m.Data)
		if refused {
			return
		}
		l.awaited = nil
		alive := l.n.survives(func() { l.wire.Arriving(clientlink.Response{}) })
		if alive {
			l.peer.Data(m.Data)
		}
	case clientlink.End:
		l.peer.EOF()
	case clientlink.Reset:
		l.end(errReset)
	}
}

// Closed implements clientlink.Receiver.
func (l *link) Closed(err error) {
	if l.broker != nil && l.broker.Observer != nil {
		l.broker.Observer.Closed()
	}
	l.wake()
	l.n.later(func() {
		l.release()
		l.forget()
		if l.peer != nil {
			l.peer.Ended(l.wire.Errno(err))
		}
	})
}
