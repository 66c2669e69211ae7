package world

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/view"
)

// Committed is the newest committed state of partitions and brokers. Every node reports a change when it applies it, and
// again after a restart. Only the first report is new. The zero value is ready to use.
type Committed struct {
	Partitions []view.PartitionRegistered // in the order of their creation, with those of deleted topics

	index   map[partitionKey]int // in Partitions
	brokers map[int32]view.BrokerRegistered
}

type partitionKey struct {
	topic     view.TopicID
	partition int32
}

// Add reports whether a fact is a new change of a partition or a broker. was is the fact of its previous change, or nil.
func (c *Committed) Add(fact engine.Fact) (was engine.Fact, isNew bool) {
	if c.index == nil {
		c.index, c.brokers = map[partitionKey]int{}, map[int32]view.BrokerRegistered{}
	}
	switch f := fact.(type) {
	case view.PartitionRegistered:
		i, known := c.index[partitionKey{f.ID, f.Partition}]
		if !known {
			c.index[partitionKey{f.ID, f.Partition}], c.Partitions = len(c.Partitions), append(c.Partitions, f)
			return nil, true
		}
		if before := c.Partitions[i]; f.Offset > before.Offset {
			c.Partitions[i] = f
			return before, true
		}
	case view.BrokerRegistered:
		before, known := c.brokers[f.ID]
		if known && f.Offset <= before.Offset {
			return nil, false
		}
		if c.brokers[f.ID] = f; known {
			return before, true
		}
		return nil, true
	}
	return nil, false
}

// partition returns a partition of the newest topic with this name, or nil.
func (c *Committed) partition(topic string, partition int32) *view.PartitionRegistered {
	for i, p := range slices.Backward(c.Partitions) {
		if p.Topic == topic && p.Partition == partition {
			return &c.Partitions[i]
		}
	}
	return nil
}
