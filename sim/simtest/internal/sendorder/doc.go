// Package sendorder checks that a topic has the records of each producer and key in the order in which they were sent.
//
// Not here: the documented rules, and reading the topic (simtest's Cluster.InSendOrder).
package sendorder
