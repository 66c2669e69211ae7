// Package inprocess (internal) runs any engine.Program that speaks Kafka's protocol as the brokers of a simulated cluster.
//
// # Invariants
//
//   - the run knows these brokers only by their frames and their disks, as it knows Apache Kafka; their own facts are dropped
//   - it starts no process, so it works on every system
//
// Not here: brokers that are processes (sim/brokers), what frames and writes mean (sim/brokers/internal/observe).
package inprocess

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka"
	"trial/sim"
	"trial/sim/brokers/internal/observe"
	"trial/sim/cluster/world"
)

// Driver makes the program for one start of a node. It gets the config that Trial's own broker would get, and those of all
// nodes.
type Driver func(own kafka.Config, all []kafka.Config) engine.Program

// Attach implements world.Driver.
func (d Driver) Attach(w *world.Cluster) (world.Brokers, error) {
	b := &brokers{w: w, make: d}
	b.seen = observe.New(w.Plan, w.Disks(), w.EmitFor)
	for id := range w.Plan.Brokers {
		b.nodes = append(b.nodes, &node{b: b, id: id + 1})
	}
	return b, nil
}

// brokers are the nodes of one run. They implement world.Brokers and world.FrameReader.
type brokers struct {
	w     *world.Cluster
	make  Driver
	seen  *observe.Observer
	nodes []*node
}

func (b *brokers) Node(id int32) world.BrokerProcess { return b.nodes[id-1] }
func (b *brokers) HasOpenTransaction() bool          { return b.seen.HasOpenTransaction() }
func (b *brokers) Healed()                           {}
func (b *brokers) FlushMappings()                    {}
func (b *brokers) Suspects() []string                { return nil }

func (b *brokers) Close() (r world.EngineReport) {
	if b.seen.Err() != nil {
		r.Notes = []string{"the run could not follow the metadata to the end"}
	}
	return r
}

func (b *brokers) Sent(f sim.Frame)     { b.observe(f.From, f.To, !f.Response, f) }
func (b *brokers) Received(f sim.Frame) { b.observe(f.To, f.From, f.Response, f) }

// observe shows a frame to the observer of one end of its connection.
func (b *brokers) observe(at, peer engine.NodeID, dialed bool, f sim.Frame) {
	if int(at) > len(b.nodes) || b.nodes[at-1].conns == nil {
		return
	}
	n, id := b.nodes[at-1], f.Accepted
	if dialed {
		id = f.Conn
	}
	if n.conns[id] == nil {
		n.conns[id] = b.seen.Conn(n.id, int32(peer), dialed)
	}
	if f.Response {
		n.conns[id].Response(f.Data)
	} else {
		n.conns[id].Request(slices.Clone(f.Data)) // it is kept until the response
	}
	if err := b.seen.Err(); err != nil && !b.w.MayHaveLostMetadata() {
		b.fail("the run cannot follow the engine: " + err.Error())
	}
}

// fail ends the run without a verdict.
func (b *brokers) fail(reason string) {
	b.w.Fail(sim.Violation{Rule: world.EngineRule, Node: world.SetupID, Reason: reason})
}
