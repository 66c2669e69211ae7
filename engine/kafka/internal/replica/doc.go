// Package replica is the replica of a topic partition on one broker: its
// role as leader or follower, leader epoch, in-sync replicas, high watermark, and the
// produce requests that wait for the high watermark. It also contains the fetcher,
// which follows one leader for many partitions.
//
// # Invariants
//
//   - log start offset <= high watermark <= log end offset
//   - on a leader the high watermark never falls within its leader epoch, and it
//     covers only records that every member of the maximal ISR has fetched in that
//     epoch
//   - an acks=all produce succeeds only when the high watermark covers it, and while
//     the maximal ISR has at least the effective min.insync.replicas members
//   - when leadership is lost every waiting produce fails: no later leadership of this
//     replica completes it
//   - at most one AlterPartition is in flight; until its result is known, the maximal
//     ISR contains every replica that would be in the ISR with either result
//   - a new leadership starts, and a follower fetches, only while no append and no
//     truncation of the log is in progress
//   - a leader never truncates
//
// Not here: log files, offsets and epochs (plog), leader elections (control),
// connections, request formats and timeouts of waiting requests (engine/kafka).
package replica
