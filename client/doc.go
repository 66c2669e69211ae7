// Package client provides Trial's own Kafka clients: a [Producer] (transactional if it has a transactional id), a
// [Consumer] for assigned partitions, a consumer group [Member] for either protocol, a [ShareConsumer] and an [Admin].
// Their configs use Kafka's names and defaults. Tests written with package simtest need only those config types.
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
