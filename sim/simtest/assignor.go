package simtest

import "trial/client"

// Assignor returns a change for GroupConsumer that gives it your own assignor. All members of the group need it, and the
// classic protocol. They revoke all partitions before each rebalance, unless GroupConfig.Cooperative is set. This one
// is for members with the same topics:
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
// The test fails at once if f leaves out a partition, assigns one twice, invents one, or gives one to a member that has
// not subscribed to its topic. f must not wait, and its result must not depend on the order of a map.
func Assignor(f client.AssignFunc) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.Assign = f }
}
