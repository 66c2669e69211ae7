package clientlink

import (
	"time"

	"trial/checks/wiretap"
	"trial/engine"
	"trial/sim"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/linux/supervisor"
)

// Node is a node of the simulated network, in all its lives.
type Node struct {
	w     *sim.World
	id    engine.NodeID
	stage *run.Stage
	// stores is nil for a client, whose statements go to the tap of the run.
	stores  *wiretap.Stores
	retries int // see Retried
}

// Client returns the guest of a Live run with a number.
func Client(s *run.Stage, number int) *Node {
	return &Node{w: run.NetworkOf(s), id: world.GuestID(number), stage: s}
}

// Hosted returns a broker or a service of another engine. stores gets its statements.
func Hosted(s *run.Stage, id engine.NodeID, stores *wiretap.Stores) *Node {
	return &Node{w: run.NetworkOf(s), id: id, stage: s, stores: stores}
}

func (n *Node) host() engine.Host { return n.w.Host(n.id) }

// Path returns what becomes of a datagram to another node.
func (n *Node) Path(to engine.NodeID) supervisor.Path {
	latency, out := sim.Passes(n.w, n.id, to)
	_, back := sim.Passes(n.w, to, n.id)
	return supervisor.Path{Known: true, Out: out, Back: back, Latency: time.Duration(latency)}
}
