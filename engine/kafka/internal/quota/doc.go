// Package quota measures what clients use, and computes for how long a client that exceeds its
// quota is throttled.
//
// # Invariants
//
//   - throttle times are equal to those of Kafka, to the millisecond; testdata/throttle.txt has its results
//   - products of floating-point numbers are rounded before they are added, so that all processors compute the same
//
// Not here: the quotas in the metadata (control), and the pause of a connection (kafka).
package quota
