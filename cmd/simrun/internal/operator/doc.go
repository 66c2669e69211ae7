// Package operator does the work of Strimzi's operators for simrun serve. Apply turns the cluster of the files into a
// serve.Config. When the brokers run, Reconcile removes what the files no longer have, and WriteSecrets writes the
// files with which clients connect.
//
// # Invariants
//
//   - passwords and certificates stay the same from one start to the next
//   - users, ACLs and quotas that clients have set stay
//
// Not here: reading the files (sim/strimzi), and running the brokers (host/serve).
package operator
