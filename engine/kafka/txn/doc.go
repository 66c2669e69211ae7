// Package txn (internal) is the transaction coordinator of one partition of __transaction_state. It
// assigns producer ids and epochs, stores the partitions of each transaction, and writes the commit or
// abort markers to all of them.
//
// # Invariants
//
//   - the state results from applying the partition's log. Other state is kept in memory only so that a
//     producer can repeat a request whose response it did not receive
//   - each transactional id has at most one uncommitted change. Until it is committed, and until the
//     markers of a prepared transaction are written, other requests that would change the id get
//     CONCURRENT_TRANSACTIONS
//   - a change is visible in responses and markers only after it is committed
//   - a producer epoch that was assigned to a producer is never assigned to another one
//
// Unless Settings.Repaired is set, two weaknesses of Kafka break them: a new coordinator trusts all records in its log, and a
// write that times out is forgotten although its record stays there.
//
// Not here: electing the leader of the partition and loading its log (engine/kafka), writing and
// replicating records (packages coord, plog, replica), appending markers to a partition.
package txn
