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
// docs/reference/kafka.md and weaknesses.md list most of them. These rare ones don't fail a run:
//
//   - After a topic is recreated with fewer partitions, a sticky assignor can fail, and KIP-848 members may be unable
//     to join until the next rebalance. ConsumerConfig.ResetRecreated keeps a consumer from skipping its records.
//   - Unless group.consumer.migration.policy is bidirectional, a group with both protocols can reject members, or
//     leave partitions unassigned (rules V7, V17 and V18).
//   - A KIP-848 pattern subscription that is resolved while one member lacks permission matches no topic until
//     group.consumer.regex.refresh.interval.ms has passed. Switching to a pattern that matches no topic
//     doesn't trigger a rebalance (KAFKA-21409).
//
// Generated plans avoid two more. A group with both protocols can process a record twice if its classic members use a
// cooperative assignor (rule T8), so by default they get an eager one. A static member that restarts with the other
// protocol can convert its group without a rebalance, and leave partitions unassigned (G3, V7), so its subscription
// changes, too.
//
// For consumers, the weaknesses come from Kafka's Metadata.partitionMetadataIfCurrent,
// AbstractStickyAssignor, ConsumerCoordinator.onLeaderElected, UniformHomogeneousAssignmentBuilder,
// GroupMetadataManager.consumerGroupHeartbeat and classicGroupSync, and ConsumerGroup.fromClassicGroup, which ignores
// partitions that a cooperative member has yet to revoke.
//
// Clients return to bootstrap.servers when Java's do (metadata.recovery.strategy=rebootstrap), and then accept metadata
// with lower leader epochs. A consumer then waits for metadata with the leader epoch of its position, where Java's
// would ask the outdated leader and apply auto.offset.reset. After a topic is recreated, metadata replaces a leader
// that a response named (KIP-951), where Java's clients keep the old leader until the new topic reaches its epoch.
//
// Unlike Java's, the producer handles sequence number wraparound, and accepts a lower leader epoch after a topic is
// recreated. With transaction.version 0 or 1, it always gets a new producer epoch after a failed transactional batch.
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
