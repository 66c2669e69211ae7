// Package session contains the fetch sessions of a broker (KIP-227,
// FetchSession.scala in Kafka). With a session a client sends only changes of its partition
// list, and the broker sends only partitions that have changed.
//
// # Invariants
//
//   - a cache never has more sessions than slots, and they never use more than maxBytes
//   - a session accepts a request only with the epoch after that of the previous request
//   - a session contains the partitions that its client fetches now, without those that the
//     client has removed
//
// Not here: requests, responses and reading (engine/kafka), the client side (internal/kafka/wire).
package session
