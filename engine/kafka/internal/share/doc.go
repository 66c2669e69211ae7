// Package share serves share consumers at the leader of a partition (KIP-932): share sessions,
// acquisition locks, acknowledgements and dead letters. A window has the states of the records in flight, and
// does no input or output. A partition connects it to the log, the clock and the share coordinator.
//
// # Invariants
//
//   - each offset between the start and the end of a window has exactly one state
//   - an acknowledgement takes effect when it is stored; until then its records stay acquired, and their locks
//     do not expire
//   - the start offset passes only records that are final or no longer in the log
//   - records are acquired in the event that sends them
//
// Not here: the stored state (package state), members and assignments (package group), ACLs and quotas. As in
// Kafka a leader does not check that a consumer is a member of its group.
package share
