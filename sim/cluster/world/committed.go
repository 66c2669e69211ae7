package world

import (
	"trial/engine"
	"trial/engine/kafka/view"
)

// Committed is the newest committed state of partitions and brokers. Every node reports a change when it applies it, and
// again after a restart. Only the first report is new. The zero value is ready to use.
type Committed struct {
	Partitions []view.PartitionRegistered // in the order of their creation, with those of deleted topics

	index   map[partitionKey]int  // in Partitions
	newest  map[partitionName]int // in Partitions, of the newest topic with the name
	counts  map[string]int        // by topic name, the partitions that are not removed
	brokers map[int32]view.BrokerRegistered
}

type partitionKey struct {
	topic     view.TopicID
	partition int32
}

type partitionName struct {
	topic     string
	partition int32
}

// Add reports whether a fact is a new change of a partition or a broker. was is the fact of its previous change, or nil.
func (c *Committed) Add(fact engine.Fact) (was engine.Fact, isNew bool) {
	if c.index == nil {
		c.index, c.brokers = map[partitionKey]int{}, map[int32]view.BrokerRegistered{}
		c.newest, c.counts = map[partitionName]int{}, map[string]int{}
	}
	switch f := fact.(type) {
	case view.PartitionRegistered:
		i, known := c.index[partitionKey{f.ID, f.Partition}]
		if !known {
			c.newest[partitionName{f.Topic, f.Partition}] = len(c.Partitions)
			c.count(&f, 1)
			c.index[partitionKey{f.ID, f.Partition}], c.Partitions = len(c.Partitions), append(c.Partitions, f)
			return nil, true
		}
		if before := c.Partitions[i]; f.Offset > before.Offset {
			c.count(&before, -1)
			c.count(&f, 1)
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

func (c *Committed) count(p *view.PartitionRegistered, change int) {
	if !p.Removed {
		c.counts[p.Topic] += change
	}
}

// Count returns the number of partitions of a topic.
func (c *Committed) Count(topic string) int { return c.counts[topic] }

// Partition returns a partition of the newest topic with this name, or nil.
func (c *Committed) Partition(topic string, partition int32) *view.PartitionRegistered {
	if i, known := c.newest[partitionName{topic, partition}]; known {
		return &c.Partitions[i]
	}
	return nil
}
