package simtest

import "trial/client"

// Assignor is a group consumer option that installs a custom partition assignor. Every member of the group must use it,
// with the classic protocol. Rebalances are eager unless GroupConfig.Cooperative is set. This round-robin assignor
// assumes that all members subscribe to the same topics:
//
//	simtest.Assignor(func(members []client.Subscriber, partitions []client.TopicPartition) map[string][]client.TopicPartition {
//		given := map[string][]client.TopicPartition{}
//		for i, p := range partitions {
//			id := members[i%len(members)].ID
//			given[id] = append(given[id], p)
//		}
//		return given
//	})
//
// The test fails immediately if f panics, omits a partition (rule G3), assigns one twice (G2), or assigns one that
// doesn't exist or that the member didn't subscribe to (G1). f must not block or depend on map iteration order. In Live
// it must not call the cluster or its clients, except to report a failure.
func Assignor(f client.AssignFunc) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.Assign = f }
}
