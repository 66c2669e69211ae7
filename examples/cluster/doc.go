// Package cluster has the tests of docs/start/cluster.md: what acks, the ISR, idempotence, rebalances and the three delivery
// semantics guarantee, and what they do not. A test with WantCode passes because it finds the failure; -v prints it.
//
// offsets_test.go and restore_test.go test two designs for stateful consumers, each with a variant that fails. See
// docs/guide/simulated-clients.md.
package cluster
