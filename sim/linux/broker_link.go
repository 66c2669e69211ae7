package linux

import (
	"net"
	"slices"
	"strconv"

	"trial/engine"
	"trial/sim/linux/clientlink"
)

// Protocol describes one end of a connection to a port of a hosted broker.
type Protocol struct {
	Framing clientlink.Framing
	// Sized says that each message begins with its size. The network then carries whole messages, without their sizes.
	Sized bool
	// Observer may be nil.
	Observer Observer
}

// Observer gets what passes one end of such a connection, within events of its node.
type Observer interface {
	Sent(frame []byte)
	Received(frame []byte)
	// Closed is called when the network or the other side has ended the connection.
	Closed()
}

// brokerLink is the part of a link that only these connections have. As with Trial's own brokers, their frames wait in the node if
// the network takes no more, and they have no moments.
type brokerLink struct {
	Protocol
	frames clientlink.Splitter
}

func (l *link) useProtocol(peer engine.NodeID, addr string, dialed bool) {
	_, digits, _ := net.SplitHostPort(addr)
	port, _ := strconv.ParseUint(digits, 10, 16)
	l.broker = &brokerLink{Protocol: l.n.w.host.Protocol(l.n.id, peer, uint16(port), dialed)}
	l.wire.Framing = l.broker.Framing
}

func (l *link) writeFrames(b []byte) {
	send := func(frame []byte) {
		l.n.do(func() {
			if o := l.broker.Observer; o != nil {
				o.Sent(frame)
			}
			l.wire.Send(clientlink.Message{Data: frame})
		})
	}
	if l.broker.Sized {
		l.broker.frames.Split(b, clientlink.NoLimit, send)
	} else if len(b) > 0 {
		send(slices.Clone(b))
	}
}

// receiveFrame passes a message to the socket at once, so that a full buffer stops the next one.
func (l *link) receiveFrame(m clientlink.Message) {
	if l.peer == (deaf{}) {
		return
	}
	l.wake()
	switch {
	case m.Kind == clientlink.End:
		l.peer.EOF()
	case !l.broker.Sized:
		l.peer.Data(m.Data)
	default:
		if o := l.broker.Observer; o != nil {
			o.Received(m.Data)
		}
		l.peer.Data(clientlink.Sized(m.Data))
	}
}
