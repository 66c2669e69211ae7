package simtest

// ClientRack sets client.rack. The consumer then fetches from a replica in its rack (KIP-392), if the brokers have
// Config.Racks and replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector. Unlike Java's, a
// member of a classic group doesn't tell the assignor its rack (KIP-881).
func ClientRack(rack string) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.Consumer.Rack = rack }
}
