package kfake

import (
	"context"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The methods of this file change the cluster as an administrator does, and return when all brokers know the
// result. Ids in this file are those of Trial's brokers, except for arguments and results of exported methods.

// move makes a broker the leader of a partition.
type move struct {
	partition
	to int32
}

// MoveTopicPartition makes a broker the leader of a partition. It becomes the first replica, and an election
// follows. The leader epoch grows also if the broker is the leader already.
func (c *Cluster) MoveTopicPartition(topic string, partition, nodeID int32) error {
	if err := c.known(nodeID); err != nil {
		return err
	}
	ctx, cancel := c.limit()
	defer cancel()
	p, err := c.partition(ctx, topic, partition)
	if err != nil {
		return err
	}
	if p.Leader == nodeID+1 {
		if err := c.raiseEpoch(ctx, p); err != nil {
			return err
		}
	}
	return c.lead(ctx, []move{{p, nodeID + 1}})
}

// raiseEpoch starts a new leader epoch with the same leader. Kafka does that when a partition loses a replica. The only
// broker of a cluster has to restart instead.
func (c *Cluster) raiseEpoch(ctx context.Context, p partition) error {
	serving, err := c.serving(ctx)
	if err != nil {
		return err
	}
	others := without(serving, p.Leader)
	if len(others) == 0 {
		return c.restart(ctx, p.Leader, []partition{p})
	}
	detour := []int32{p.Leader, others[0]}
	if followers := without(p.Replicas, p.Leader); len(followers) > 0 {
		detour = without(p.Replicas, followers[0])
	}
	for _, replicas := range [][]int32{detour, p.Replicas} {
		if err := c.reassign(ctx, kadm.AlterPartitionAssignmentsReq{p.Topic: {p.Partition: replicas}}); err != nil {
			return err
		}
	}
	return nil
}

// restart restarts the only broker, and waits until it leads the partitions in new epochs.
func (c *Cluster) restart(ctx context.Context, id int32, led []partition) error {
	if err := c.brokers.stop(ctx, id); err != nil {
		return err
	}
	if err := c.startAgain(ctx, id); err != nil {
		return err
	}
	return c.awaitPartitions(ctx, func(topic string, now *kmsg.MetadataResponseTopicPartition) bool {
		return now.Leader == id && !slices.ContainsFunc(led, func(p partition) bool {
			return p.Topic == topic && p.Partition == now.Partition && p.LeaderEpoch >= now.LeaderEpoch
		})
	})
}

// ShufflePartitionLeaders gives each partition another leader. A single broker restarts, so that the leader epochs grow.
func (c *Cluster) ShufflePartitionLeaders() { must("ShufflePartitionLeaders", c.rotate(false)) }

// RehashCoordinators gives all groups and transactional ids another coordinator: it moves the leaders of the
// internal topics.
func (c *Cluster) RehashCoordinators() { must("RehashCoordinators", c.rotate(true)) }

// rotate makes the next serving replica of each partition its leader, or else the next broker.
func (c *Cluster) rotate(internal bool) error {
	ctx, cancel := c.limit()
	defer cancel()
	all, err := c.partitions(ctx)
	if err != nil {
		return err
	}
	serving, err := c.serving(ctx)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(p partition) bool { return p.internal != internal })
	if len(serving) == 1 {
		if internal || len(all) == 0 {
			return nil
		}
		return c.restart(ctx, serving[0], all)
	}
	var moves []move
	for _, p := range all {
		ring := slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return !slices.Contains(serving, id) })
		if len(ring) < 2 {
			ring = serving
		}
		moves = append(moves, move{p, ring[(slices.Index(ring, p.Leader)+1)%len(ring)]})
	}
	return c.lead(ctx, moves)
}

// lead makes brokers the leaders of partitions.
func (c *Cluster) lead(ctx context.Context, moves []move) error {
	if len(moves) == 0 {
		return nil
	}
	var assign kadm.AlterPartitionAssignmentsReq
	var elect kadm.TopicsSet
	for _, m := range moves {
		assign.Assign(m.Topic, m.Partition, fill([]int32{m.to}, len(m.Replicas), m.Replicas))
		elect.Add(m.Topic, m.Partition)
	}
	if err := c.reassign(ctx, assign); err != nil {
		return err
	}
	err := c.retry(ctx, func() error { // elections fail until the broker is in the ISR
		rs, err := c.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, elect)
		for _, m := range moves {
			if failed := rs[m.Topic][m.Partition].Err; err == nil && !errors.Is(failed, kerr.ElectionNotNeeded) {
				err = failed
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	return c.awaitPartitions(ctx, func(topic string, p *kmsg.MetadataResponseTopicPartition) bool {
		replicas, moved := assign[topic][p.Partition]
		return !moved || p.Leader == replicas[0]
	})
}

// LeaderFor returns the id of the leader of a partition, or -1 if there is none.
func (c *Cluster) LeaderFor(topic string, partition int32) int32 {
	ctx, cancel := c.limit()
	defer cancel()
	p, err := c.partition(ctx, topic, partition)
	if err != nil || p.Leader < 0 {
		return -1
	}
	return p.Leader - 1
}

// CoordinatorFor returns the id of the broker that coordinates a group.
func (c *Cluster) CoordinatorFor(key string) int32 {
	ctx, cancel := c.limit()
	defer cancel()
	r := c.admin.FindGroupCoordinators(ctx, key)[key]
	if r.Err != nil || r.NodeID < 0 {
		return -1
	}
	return r.NodeID - 1
}
