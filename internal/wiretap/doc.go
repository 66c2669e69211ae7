// Package wiretap decodes the Kafka frames between clients and brokers. It records which records a client
// sent, which ones were acknowledged to it, which machine received a record, and which group member
// committed an offset. It works for every client library, because it needs only the frames.
//
// Tap has the methods of bubble.Observer. It is not safe for concurrent use.
//
// # Invariants
//
//   - a record is acknowledged when the success response has arrived at the client's machine; a record of
//     a transaction when the response to its commit has arrived
//   - frames that cannot be decoded are counted and have no other effect
//   - sent records are kept as encoded batches; of a received record only its checksum is kept
//
// Not here: simulated clients, whose frames do not pass a client node; what the brokers do with a
// request (engine/kafka/view); a comparison with what a service did (sim/simtest).
package wiretap
