package kfake

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// partitionID names a partition. A topic that is created again has another id.
type partitionID struct {
	topic     kadm.TopicID
	partition int32
}

// partition is the metadata of a partition.
type partition struct {
	kadm.PartitionDetail
	id       partitionID
	internal bool
}

// factor has the replication factors of a partition whose replicas a method has changed; 0: the current one.
type factor struct {
	original int // before SetFollowers
	wanted   int // before RemoveNode left too few brokers
}

// SetFollowers sets the replicas of a partition: its leader and the followers. All of them serve fetch requests of
// consumers. Without followers, the partition gets its original number of replicas again.
func (c *Cluster) SetFollowers(topic string, partition int32, followers []int32) {
	ctx, cancel := c.limit()
	defer cancel()
	p, err := c.partition(ctx, topic, partition)
	must("SetFollowers", err)
	serving, err := c.serving(ctx)
	must("SetFollowers", err)
	replicas := []int32{p.Leader}
	for _, f := range followers {
		must("SetFollowers", c.known(f))
		if !slices.Contains(replicas, f+1) {
			replicas = append(replicas, f+1)
		}
	}
	c.layout.change(func() {
		f := c.layout.factors[p.id]
		if f.original == 0 {
			f.original = max(f.wanted, len(p.Replicas))
		}
		if f.wanted = 0; len(followers) == 0 {
			f.wanted = f.original
			replicas = fill(fill(replicas, f.wanted, p.ISR), f.wanted, serving)
		}
		c.layout.factors[p.id] = f
	})
	must("SetFollowers", c.reassign(ctx, kadm.AlterPartitionAssignmentsReq{topic: {partition: replicas}}))
}

// fill adds brokers to replicas until there are n, or no brokers are left.
func fill(replicas []int32, n int, brokers []int32) []int32 {
	for _, id := range brokers {
		if len(replicas) < n && !slices.Contains(replicas, id) {
			replicas = append(replicas, id)
		}
	}
	return replicas
}

// spread moves all replicas off the removed brokers and the one that is leaving, and gives the partitions as many of
// their replicas as these brokers allow.
func (c *Cluster) spread(ctx context.Context, brokers []int32, leaving int32) error {
	all, err := c.partitions(ctx)
	if err != nil {
		return err
	}
	var assign kadm.AlterPartitionAssignmentsReq
	for i, p := range all {
		replicas := slices.DeleteFunc(without(p.Replicas, leaving), c.layout.isRemoved)
		first := i % len(brokers) // not all replicas move to the same broker
		c.layout.change(func() {
			f := c.layout.factors[p.id]
			n := max(f.wanted, len(p.Replicas))
			replicas = fill(replicas, n, slices.Concat(brokers[first:], brokers[:first]))
			if f.wanted = n; len(replicas) == n {
				f.wanted = 0
			}
			c.layout.factors[p.id] = f
		})
		if !slices.Equal(replicas, p.Replicas) {
			assign.Assign(p.Topic, p.Partition, replicas)
		}
	}
	return c.reassign(ctx, assign)
}

// reassign sets the replicas of partitions, and waits until all brokers know that those on serving brokers are in sync.
func (c *Cluster) reassign(ctx context.Context, assign kadm.AlterPartitionAssignmentsReq) error {
	if len(assign) == 0 {
		return nil
	}
	rs, err := c.admin.AlterPartitionAssignments(ctx, assign)
	if err := errors.Join(err, rs.Error()); err != nil {
		return err
	}
	serving, err := c.serving(ctx)
	if err != nil {
		return err
	}
	return c.awaitPartitions(ctx, func(topic string, p *kmsg.MetadataResponseTopicPartition) bool {
		want, changed := assign[topic][p.Partition]
		behind := func(id int32) bool { return !slices.Contains(p.ISR, id) && slices.Contains(serving, id) }
		return !changed || slices.Equal(p.Replicas, want) && !slices.ContainsFunc(want, behind)
	})
}

// partitions returns the partitions of some topics, or of all, in order.
func (c *Cluster) partitions(ctx context.Context, topics ...string) (all []partition, err error) {
	m, err := c.admin.Metadata(ctx, topics...)
	for _, t := range m.Topics.Sorted() {
		for _, p := range t.Partitions.Sorted() {
			all = append(all, partition{p, partitionID{t.ID, p.Partition}, t.IsInternal})
		}
	}
	return all, err
}

// partition returns the metadata of a partition.
func (c *Cluster) partition(ctx context.Context, topic string, id int32) (partition, error) {
	all, err := c.partitions(ctx, topic)
	if err != nil {
		return partition{}, err
	}
	if id < 0 || int(id) >= len(all) {
		return partition{}, fmt.Errorf("kfake: topic/partition not found: %s/%d", topic, id)
	}
	return all[id], nil
}
