package simtest

import (
	"trial/sim/cluster/plan"
)

// ClientRack sets client.rack. The consumer then fetches from a replica in its rack (KIP-392), if the brokers have
// Config.Racks and replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector. Unlike Java's, a
// member of a classic group doesn't tell the assignor its rack (KIP-881).
func ClientRack(rack string) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.Consumer.Rack = rack }
}

// setRacks gives the brokers of a plan the racks of the config, in place of those that the seed has chosen.
func (c Config) setRacks(p *plan.Plan) {
	if len(c.Racks) == 0 {
		return
	}
	var nodes []plan.Node
	for i := range p.Brokers {
		n := p.Node(i + 1)
		n.Rack, n.Zone = c.Racks[int(i)%len(c.Racks)], ""
		nodes = append(nodes, n)
	}
	p.Nodes = nodes
}
