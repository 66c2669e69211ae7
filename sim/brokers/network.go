//go:build linux && (amd64 || arm64)

package brokers

import (
	"slices"

	"trial/engine"
	"trial/sim/brokers/internal/observe"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
	"trial/sim/linux"
	"trial/sim/linux/clientlink"
)

// protocol is linux.Hosting.Protocol. Without Kafka's controllers, nodes may use all ports but that for clients in their own way.
func (b *brokers) protocol(self, peer engine.NodeID, port uint16, dialed bool) linux.Protocol {
	clientPort, controllerPort := plan.Ports(b.w.Plan.Engine)
	ofService := world.IsService(self) || world.IsService(peer)
	ofClient := peer >= world.FirstClientID && !ofService
	if port != clientPort && !ofClient && b.w.Plan.Engine.Metadata == plan.FromRequests {
		return linux.Protocol{Framing: clientlink.Marked}
	}
	isKafka := port == clientPort || port == controllerPort
	p := linux.Protocol{Framing: clientlink.Marked, Sized: isKafka || port == zooKeeperPort}
	if isKafka || ofClient { // simulated clients of ZooKeeper send plain frames, too
		p.Framing = clientlink.Kafka
	}
	if !ofService {
		p.Observer = &link{n: b.nodes[self-1], peer: peer, port: port, isKafka: isKafka, dialed: dialed, seen: b.seen.Conn(int32(self), int32(peer), dialed)}
	}
	return p
}

// link reports the frames at one end of a connection to the observer. It implements linux.Observer.
type link struct {
	n               *node
	peer            engine.NodeID
	port            uint16
	isKafka, dialed bool
	greeted         bool // a leader of ZooKeeper has written to this follower
	seen            *observe.Conn
	unanswered      [][]byte // requests of a client
}

// Sent implements linux.Observer.
func (l *link) Sent(frame []byte) { l.observe(frame, l.dialed) }

// Received implements linux.Observer.
func (l *link) Received(frame []byte) { l.observe(frame, !l.dialed) }

// Closed implements linux.Observer.
func (l *link) Closed() {
	for _, request := range l.unanswered {
		l.n.b.w.ReportLate(l.n.node(), l.peer, request)
	}
}

// mostUnanswered is more than any client has in flight. Requests with acks=0 never get a response.
const mostUnanswered = 64

func (l *link) observe(frame []byte, isRequest bool) {
	switch {
	case l.isKafka && isRequest:
		l.seen.Request(frame)
		if !l.dialed && len(frame) >= 8 {
			l.unanswered = append(l.unanswered[max(len(l.unanswered)-mostUnanswered, 0):], frame)
		}
	case l.isKafka:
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
