// Package coord (internal) runs coordinators. A coordinator is a state machine for one
// partition of an internal topic, such as __consumer_offsets. Its state results
// when all records of the partition are applied in order. The leader of the partition is the
// coordinator of all groups, or transactional ids, that belong to it.
//
// Invariants:
//
//   - A state machine gets the records of its partition in the order of the log, each once:
//     first the existing ones (loading), then its own, each at the moment when it is appended.
//     So a decision can always use the current state, and need not check for writes in
//     progress.
//   - A record counts for other clients only after it is committed. A response that contains
//     state from another client's write waits with WhenCommitted.
//   - When another broker becomes leader of the partition, the state machine ends. It is not
//     used again, and all waiting requests have got a response.
//
// Not here: the meaning of the records (packages group, txn and share/state), the partition's log and its
// replication (packages plog and replica).
package coord
