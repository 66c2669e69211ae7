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
// # Listener defaults
//
// These rules also apply to simrun serve, whose flags they name.
//
//   - --listen and --advertise override the first listener of a server.properties file.
//   - If neither listeners nor advertised.listeners has a host, clients get localhost. Controllers get free ports if
//     theirs collide with a broker's.
//   - --user adds SASL to all listeners if none has it, and --tls does the same for TLS.
//   - Nodes talk to each other on the loopback listeners NODES and CONTROLLER, as the user trial-node with a random
//     password. Only that credential has all permissions: a client gains nothing from a token or certificate with that
//     name.
//   - With inter.broker.listener.name, or a controller listener in listeners, nodes use those as in Kafka. If such a
//     listener has no credential for nodes, then --user, --acl, --super-user and --tls override that choice.
//   - With a shared secret, controllers serve only nodes, and the client port serves no followers. The secret is never
//     sent. A broker whose secret differs from that of most voters exits with an error.
//
// # Existing and copied data
//
// After a restart, clients wait up to ten seconds for replicas to catch up. A start without the earlier logins, TLS or
// authorizer fails, also for a copy (--from); its error names the configs that turn them off. One --user is enough to
// keep SASL on, and the other stored users can then log in with SCRAM.
//
// If --data already holds the copy from an earlier start, nothing is copied; the file .copied-from names its source.
// Any other data there is an error. A node started from a server.properties file needs its folder in the source,
// whereas a --peers node without one starts empty.
//
// # Invariants
//
//   - all ports are bound and all directories locked before any node starts, so nothing starts with an invalid
//     configuration
//   - a node that was killed or stopped restarts with the same address and data
//   - no client is served before the declared topics, users, ACLs and quotas exist
//   - a listener that this package adds for traffic between nodes accepts only nodes
//   - a data directory belongs permanently to one cluster and one node
//   - protected data is served without that protection only if a config asks for it
//
// Not here: the event loops (host), the broker (engine/kafka), flags (cmd/simrun).
package serve
