// Package group (internal) is the coordinator of the groups in one partition of
// __consumer_offsets, as in Apache Kafka 4.4. It manages the members of groups, their
// assignments, and committed offsets. A Coordinator is a coord.StateMachine. Its input are
// requests, responses and timers, and it does no I/O.
//
// There are four kinds of groups (kinds.go). In a classic group a member computes the assignment. Consumer, share and
// streams groups are managed: the coordinator computes it. They share their members and epochs (roster.go), the way from
// a request to records (edit.go), and timeouts (member_timers.go). The files of a managed kind begin with its name, and use
// nothing from those of another kind.
//
// # Invariants
//
//   - the offsets, and the state of a classic group after a restart, result from applying all
//     records of the log; while a classic group rebalances, its state in memory is newer than
//     its record
//   - a response that depends on a record waits until that is committed: no offset or
//     assignment that a client has received can be lost
//   - an error that Kafka's coordinator returns as a result waits for earlier records, too; one that it throws doesn't
//   - each request gets exactly one response, also if the coordinator moves to another broker
//   - members are in the iteration order of Kafka's hash tables, and groups are sorted by name:
//     no order depends on a Go map
//
// Not here: loading the log and appending to it, the assignment of groups to brokers,
// authorization, and the check of producer epochs (engine/kafka).
package group
