// Package state stores what share groups have done with the records of their partitions
// (KIP-932). It has the share coordinator, which is the state machine of a partition of
// __share_group_state, and the client with which leaders and group coordinators reach it.
//
// # Invariants
//
//   - a result is returned only when all records that it depends on are committed
//   - only Initialize sets the state epoch or lowers the start offset; only Read raises the leader epoch
//   - the order of writes does not matter, and a repeated write changes nothing
//   - the log keeps the newest snapshot of each key, and everything after it
//
// Not here: locks and deliveries (package share), the members of a group (package group).
package state
