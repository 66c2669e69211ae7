// Package result observes everything that the services of a run produced, for the guarantees same-result, sum, count,
// always and judge. It reads topics and databases, and makes the fault-free reference runs.
//
// # What a result contains
//
//   - The topics that services write, as a read_committed consumer sees them, without headers and without the internal
//     topics of Streams and Connect. For a compacted topic, or one whose intermediate values vary, as running totals
//     do, only each key's last value counts.
//   - The targets and bodies of calls to the mock API.
//   - Database rows, in any order. A table is named after its service, as in db.shop.orders, and users may omit the
//     leading parts. Redis keys with the same first word form a table, so cart:7 is in redis.cart.
//
// Trial recognizes a database by its process, and runs its client with sh on the same machine. It skips PostgreSQL's
// unlogged and extension tables, Redis keys that expire or have module types, and SQLite files outside volumes. An
// unreadable database is a coverage gap. So is a service with one database per instance, or a well-known store that
// Trial can't read, such as Cassandra, Elasticsearch or MinIO.
//
// # How results are compared
//
// After a run with faults, a fault-free run gets the same inputs, except those that were definitely rejected. An input
// with an unknown outcome, such as an unanswered request, may have all, some or none of its outputs. Its rows, and the
// sums that it would change, are then skipped, and the round counts as partly checked.
//
// Three fault-free runs with different seeds, speeds and orders reveal the values that vary anyway, and these are
// ignored. So are clock times and sequence ids, although their rows are still counted. An id, time or version that
// comes from the input is compared. Fault-free runs can't show whether a field such as attempts may change, so a
// difference in only such a field is a coverage gap. Random amounts from a workload command vary with the seed; derive
// them from $TRIAL_N to have their sums compared. After a rollout under load, only what both releases write alike is
// compared.
//
// A difference counts only if it outlasts the clients' timeouts, and three more fault-free runs agree on it. If the
// reference run itself fails or stalls, the pass has a coverage gap.
//
// A judge runs many times, on the user's computer, in the directory of trial.yaml. The kind of each line is input,
// record, call or row. If the judge itself fails, the run has no verdict.
//
// Not here: how results are judged (checker, compare), and how a reference run gets its world (runner).
package result
