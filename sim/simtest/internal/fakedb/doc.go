// Package fakedb is the database behind simtest's Cluster.Transaction: a string key-value store with serializable transactions and no
// locks. It logs them as package wiretap logs the statements of real databases, so that a report can follow a record through it.
//
// Not here: the time that a call takes, and its injection points (sim/simtest).
package fakedb
