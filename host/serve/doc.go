// Package serve runs a Kafka-compatible cluster inside this process, on real sockets and files. It is the library
// behind "simrun serve", and suits integration tests:
//
//	c := serve.StartTest(t, serve.Config{Brokers: 3, Topics: []serve.Topic{{Name: "orders", Partitions: 12, Replicas: 3}}})
//	client, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...))
//
// Outside a test, or in TestMain, use [Start] and [Cluster.Stop]. [Cluster.Kill] and [Cluster.StartNode] crash and
// restart a broker, [Cluster.Inject] runs a fault schedule, and [Cluster.Fail] injects errors into requests.
//
// Brokers listen on consecutive ports, or on free ones by default, and controllers on separate loopback ports. With
// Config.Peers, the process runs one node of a cluster whose other nodes run elsewhere.
//
// # Invariants
//
//   - all ports are bound and all directories locked before any node starts, so nothing starts with an invalid
//     configuration
//   - a node that was killed or stopped restarts with the same address and data
//   - no client is served before the declared topics, users, ACLs and quotas exist
//   - a listener that this package adds for traffic between nodes accepts only nodes
//   - a data directory belongs permanently to one cluster and one node
//
// Not here: the event loops (host), the broker (engine/kafka), flags (cmd/simrun).
package serve
