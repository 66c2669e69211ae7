// Package world (internal) is the simulated Kafka cluster of one run: brokers, clients, networks
// and disks, with the faults and the planned changes of the cluster. It reads the brokers' metadata
// to find the targets of faults, to detect their triggers, and to keep within the fault budget.
//
// # The fault budget
//
// In budget mode a fault corrupts data only if every other broker is healthy, and no other node gets a fault until the
// log is repaired. Enough other in-sync replicas must hold intact copies: min.insync.replicas minus one, or a majority
// of the controllers for the metadata log. If the plan removes voters, no disk is lost and no metadata log is
// corrupted. If the plan changes min.insync.replicas, the budget doesn't rely on eligible leader replicas, because that
// change clears them. A fault on a file kind waits for an operation at which the budget allows it. A power failure may
// overlap a delay or a network partition only with eligible leader replicas and min.insync.replicas of at least 2.
//
// Lossless mode skips a crash while another crashed node isn't back in sync, and skips every fault that destroys synced
// data. An engine that doesn't replicate like Kafka gets the faults of budget mode instead.
//
// # Invariants
//
//   - every injected fault is in the fault log, from which the checkers compute the
//     allowed losses
//   - in budget mode no fault costs a record that was acknowledged with acks=all
//
// Not here: the phases of a run and its result (sim/cluster/run), and the simulator of any program
// (sim).
package world
