package clientlink

import (
	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/cluster/run"
)

// Faults can begin before a request of a client, and before its response. For other protocols than Kafka's, a call stands for the
// request: what a client writes to a connection that it has dialled, up to the next data of the other side.

// Leaving is called between two events, before a client sends a message. A fault may end the node.
func (l *Link) Leaving(m Message) {
	switch {
	case l.Framing == Kafka:
		if l.n.awaitsGiveUp() && wiretap.LeavesGroup(m.Data) {
			l.n.GiveUp()
		}
		run.BeforeRequest(l.n.stage, l.n.name(), m.Data)
	case l.Callee != "" && !l.inCall && m.Kind == Data:
		l.inCall = true
		run.AtCall(l.n.stage, l.n.name(), faults.Before, l.Callee)
	}
}

// Arriving is called between two events, before a client gets data. For a Kafka response, r is the result of TapResponse.
// A fault may end the node.
func (l *Link) Arriving(r Response) {
	switch {
	case l.Framing == Kafka:
		run.AfterResponse(l.n.stage, l.n.name(), string(r.step))
		if r.step == wiretap.Commit && r.Moved { // it confirms a further offset
			l.n.GiveUp()
		}
	case l.inCall:
		l.inCall = false
		run.AtCall(l.n.stage, l.n.name(), faults.After, l.Callee)
	}
}

func (n *Node) name() string { return n.stage.NodeName(n.id) }
