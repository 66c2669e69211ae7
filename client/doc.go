// Package client provides Trial's own Kafka clients: a [Producer] (transactional if it has a transactional id), a
// [Consumer] for assigned partitions, a consumer group [Member] for either protocol, a [ShareConsumer] and an [Admin].
// Their configs use Kafka's names and defaults. Tests written with package simtest need only those config types,
// such as [ProducerConfig], with the errors and [UnsecuredToken]. The clients themselves are internal, and may change.
//
// The clients are event-driven state machines that run inside an engine.Program, on a simulated or real host. Create
// them in Boot, and call them only from the program's events:
//
//	func (a *app) Boot(h engine.Host) {
//		p, err := client.NewProducer(h, client.DefaultProducerConfig("n1:9092"))
//		...
//		err = p.Send(&client.Message{Topic: "orders", Partition: client.AnyPartition, Value: []byte("order 1"), Done: a.sent})
//	}
//
// Callbacks run in later events, never inside the call that caused them. Each client keeps its own connections, API
// versions and metadata in a [Cluster].
//
// # Weaknesses shared with the Java clients
//
// docs/reference/kafka.md lists them. For consumers they come from Kafka's Metadata.partitionMetadataIfCurrent,
// AbstractStickyAssignor, ConsumerCoordinator.onLeaderElected, UniformHomogeneousAssignmentBuilder,
// GroupMetadataManager.consumerGroupHeartbeat and classicGroupSync, and ConsumerGroup.fromClassicGroup, which ignores
// partitions that a cooperative member has yet to revoke.
//
// Clients return to bootstrap.servers when Java's do (metadata.recovery.strategy=rebootstrap), and then accept metadata
// with lower leader epochs. A consumer then waits for metadata with the leader epoch of its position, where Java's
// would ask the outdated leader and apply auto.offset.reset. After a topic is recreated, metadata replaces a leader
// that a response named (KIP-951), where Java's clients keep the old leader until the new topic reaches its epoch.
//
// Producers with one transactional.id must use the same transaction version. Otherwise the coordinator may mistake a
// fenced producer's abort for a retry, and respond with its successor's epoch.
//
// # Invariants
//
//   - a connection's responses are matched in request order; a mismatch closes it
//   - the leader epoch known for a topic id never decreases
//   - once an idempotent producer has sent a batch, the batch keeps its sequence number until no batch for its
//     partition is in flight
//   - every message accepted by Send is completed exactly once
//   - a completed message is OK, Fail (certainly not written) or Info (unknown outcome)
//   - a fetched batch is delivered only if the position hasn't changed since the request
//
// Not here: generated workloads and their histories (package client/workload).
package client
