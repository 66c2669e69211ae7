// Package serve runs a real Kafka cluster in this process: brokers on consecutive ports,
// controllers on separate loopback ports, data in files. With Config.Peers it runs one node of a
// cluster whose other nodes run elsewhere.
//
// # Invariants
//
//   - all ports are bound and all directories locked before any node starts, so that
//     nothing starts with a wrong configuration
//   - a node that was killed or stopped restarts with the same address and data
//   - with declared topics, users, ACLs or quotas, no client is served before they exist
//   - a listener that this package adds for the nodes accepts only nodes
//   - a data directory belongs permanently to one cluster and one node
//
// Not here: the event loops (host), the broker (engine/kafka), flags
// (cmd/simrun).
package serve
