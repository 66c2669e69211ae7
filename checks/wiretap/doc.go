// Package wiretap (internal) reads the Kafka frames between clients and brokers. Pairs finds the request of each response, for every
// reader of frames. Tap writes the history of external clients: which records a client sent, which ones were
// acknowledged to it, which machine received a record, and which group member committed an offset. It works for every
// client library, because it needs only the frames. Shares writes the history of share groups. Stores reads the statements
// that clients send to PostgreSQL, MySQL and Redis, and can make one fail. None is safe for concurrent use.
//
// # Invariants
//
//   - a record is acknowledged when the success response has arrived at the client's machine; a record of
//     a transaction when the response to its commit has arrived
//   - frames that cannot be decoded are counted and have no other effect
//
// Not here: the history of simulated clients, which write it themselves; what the brokers do with a request
// (engine/kafka/view); rules (checks); a comparison with what a service did (sim/simtest).
package wiretap
