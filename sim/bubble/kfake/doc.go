// Package kfake is a drop-in replacement for github.com/twmb/franz-go/pkg/kfake, backed by Trial's brokers. The names
// and signatures match, so most tests only need a new import path:
//
//	c, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(1, "orders"))
//	...
//	defer c.Close()
//	cl, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...))
//
// Normally the brokers run in this process on real sockets (host/serve). Inside a testing/synctest bubble, the cluster
// is simulated (sim/bubble) and uses the bubble's clock. [Cluster.Simulation] can then inject faults;
// docs/reference/go.md shows an example.
//
// Clients connect to this package's listeners, which pass each request to a control function or to the broker. As in
// the original, clients see broker ids 0, 1 and 2; faults call the same brokers n1, n2 and n3.
//
// # Differences from franz-go's kfake
//
//   - Configs and data files are Kafka's. An invalid config is an error, and so is DataDir inside a bubble.
//   - Requests that Kafka rejects are rejected, such as a consumer's first heartbeat without a member id.
//   - SASL, ACLs, BlackholeProduce, SyntheticFetch, Compact and ApplyRetention are unsupported. The error says what to
//     do instead.
//   - MoveTopicPartition, ShufflePartitionLeaders and RehashCoordinators perform real reassignments and elections, and
//     return once all brokers know the result. Leader epochs increase even if the leader stays the same. A single
//     broker restarts to achieve that, which closes its connections.
//   - SetFollowers changes the replica set, and all replicas serve consumers.
//   - RemoveNode moves the broker's replicas and quorum role to the other brokers; other leaders don't move. AddNode
//     can only bring back a removed broker.
//   - TopicInfo, GroupInfo and similar methods use Kafka's protocol, which exposes neither commit times nor classic
//     group generations.
//   - Share groups follow Kafka. The first member gets its partitions with its second heartbeat, which franz-go sends
//     after a second. Lock durations below a second are raised to a second. Delivery and lock limits must be within
//     Kafka's ranges.
//   - A request takes a few tenths of a millisecond. synctest.Wait waits until your code blocks, not until the brokers
//     respond. A mutex that a client holds during a request can stop virtual time under go test, but not under go tool
//     simtest.
//   - Transaction markers take up an offset, and CONCURRENT_TRANSACTIONS can occur. Clients retry that error; raw
//     requests don't.
//   - retention.ms defaults to -1. If you set a retention, whole segments are deleted every
//     log.retention.check.interval.ms.
//
// Not here: the brokers and their faults (see [Cluster.Simulation]).
package kfake
