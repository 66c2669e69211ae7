package simtest_test

import (
	"testing"

	"trial/client"
	"trial/sim/simtest"
)

// A test with its own partitioner and its own assignor.
func ExampleAssignor() {
	byLength := client.PartitionerFunc(func(topic string, key, value []byte, n int32) int32 { return int32(len(key)) % n })
	inTurn := func(members []client.Subscriber, partitions []client.TopicPartition) map[string][]client.TopicPartition {
		given := map[string][]client.TopicPartition{}
		for i, p := range partitions {
			id := members[i%len(members)].ID
			given[id] = append(given[id], p)
		}
		return given
	}
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Seeds: 1}, func(c *simtest.Cluster) {
		shop := c.Producer("shop", func(cfg *client.ProducerConfig) { cfg.Partitioner = byLength })
		billing := c.GroupConsumer("billing-1", "billing", "orders", simtest.Earliest, simtest.Assignor(inTurn))
		c.GroupConsumer("billing-2", "billing", "orders", simtest.Earliest, simtest.Assignor(inTurn))
		order := shop.Send("orders", "ab", "an order")
		c.Await(shop.Settled(), billing.GroupStable(), billing.HasAllOf(shop))
		c.Check(order.Partition() == 2, "the order is in partition %d", order.Partition())
	})
}

// t is the test in which an example runs.
var t *testing.T

func TestTheExampleOfAnAssignor(test *testing.T) {
	t = test
	ExampleAssignor()
}
