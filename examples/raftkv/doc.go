// Package raftkv is an example that tests a third-party consensus library with Trial.
// It is a replicated key-value store on an unmodified go.etcd.io/raft/v3, the library
// of etcd and CockroachDB.
//
// The library is a pure state machine (raft.RawNode). The difficult parts are the task
// of its user: what must be on disk before a message is sent, when the log can be
// truncated, which reads need the leader, and how to handle a repeated request. The
// code here does that, and a run tests both. Every server accepts every request. Writes
// and compare-and-swaps go through the log. Each client has a session, so that a retry
// is not executed twice (Ongaro 2014, 6.3). A get requests a read index from the leader
// (6.4) and then reads the local state.
//
//   - server.go: processes raft's output in the required order; election.go: when to
//     start an election
//   - journal.go: log, hard state and snapshots on a disk; peer.go: messages between
//     servers
//   - caller.go, wire.go: client requests; store.go: the state after the log is
//     applied
//   - client.go: clients, whose history package linear checks; facts.go: a checker
//     for the servers
//   - system.go: the description for Trial, in one struct; bugs.go: mistakes that the
//     tests must find
//
// The library takes its random election timeouts from crypto/rand, which follows the seed
// only in tests. So that cmd/raftkv can replay a run too, election.go has its own timeouts.
//
// Not here: membership changes.
package raftkv
