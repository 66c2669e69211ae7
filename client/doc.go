// Package client has Kafka clients that are state machines on package engine: a Producer, with
// transactions if it has a transactional id; a Consumer of assigned partitions; a Member that gets
// partitions from a group by either protocol; a ShareConsumer; and an Admin. Each has its own Cluster
// (connections, versions, metadata).
//
// The clients run inside a program on any host, simulated or real. A program makes them in Boot and
// calls them inside its events. Callbacks run in later events, never inside the call that caused
// them. Configurations have Kafka's names and defaults.
//
// # Invariants
//
//   - responses of a connection are matched in request order; a mismatch closes it
//   - the leader epoch known for a topic id never decreases
//   - a batch of an idempotent producer that was sent once keeps its sequence number
//     until no batch of its partition is in flight
//   - every message accepted by Send is completed exactly once
//   - a completed message is OK, Fail (certainly without effect) or Info (unknown)
//   - a fetched batch is delivered only if the position is still the one of the request
//
// Not here: what clients do and record (package client/workload).
package client
