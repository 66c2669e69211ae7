package control

import (
	"net"
	"slices"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/group"
)

// This file has the metrics of Kafka Exporter, which describe the whole cluster. If the nodes run in several processes,
// one process sends each sample, so that sums are right: that of the active controller, of the leader of the partition,
// or of the coordinator of the group.

type partitionKey struct {
	topic     image.UUID
	partition int32
}

// newest has the newest state that the nodes of this process have.
type newest struct {
	image        *image.Image
	replicas     map[partitionKey]*kafka.InspectedReplica
	coordinators map[int32]*kafka.InspectedCoordinator
}

// cluster sends the metrics of the cluster. local are the ids of the nodes in this process, also those that are down.
func (s *scrape) cluster(nodes []*node, local []int32) {
	all := newest{image.Empty(), map[partitionKey]*kafka.InspectedReplica{}, map[int32]*kafka.InspectedCoordinator{}}
	describes := false
	for _, n := range nodes {
		all.add(n)
		hasAllVoters := len(n.voters) > 0 && !slices.ContainsFunc(n.voters, func(id int32) bool { return !slices.Contains(local, id) })
		describes = describes || hasAllVoters || n.metrics.ActiveControllerCount > 0
	}
	if describes {
		s.brokers(all.image)
		s.topics(all.image)
	}
	for _, r := range all.replicas {
		if t := all.image.TopicByID(r.Topic); t != nil && r.Leads {
			l := label("topic", t.Name).and("partition", number(r.Partition))
			put(s, "kafka_topic_partition_current_offset", l, r.HW, "High watermark.")
			put(s, "kafka_topic_partition_oldest_offset", l, r.Start, "Log start offset.")
		}
	}
	for _, c := range all.coordinators {
		for i := range c.Groups {
			s.group(&c.Groups[i], &all)
		}
	}
}

// add takes the values of a node that are newer. A node that is cut off may still act as a leader or a coordinator.
func (all *newest) add(n *node) {
	if n.image.Offset() > all.image.Offset() {
		all.image = n.image
	}
	for i := range n.replicas {
		r := &n.replicas[i]
		key := partitionKey{r.Topic, r.Partition}
		if old := all.replicas[key]; old == nil || r.LeaderEpoch > old.LeaderEpoch || r.LeaderEpoch == old.LeaderEpoch && r.Leads {
			all.replicas[key] = r
		}
	}
	for i := range n.coordinators {
		c := &n.coordinators[i]
		if old := all.coordinators[c.Partition]; old == nil || c.LeaderEpoch > old.LeaderEpoch {
			all.coordinators[c.Partition] = c
		}
	}
}

func (s *scrape) brokers(im *image.Image) {
	count := 0
	for _, b := range im.Brokers() {
		if !b.Fenced && len(b.Endpoints) > 0 {
			count++
			address := net.JoinHostPort(b.Endpoints[0].Host, number(int32(b.Endpoints[0].Port)))
			put(s, "kafka_broker_info", label("id", number(b.ID)).and("address", address), 1, "A broker that is not fenced.")
		}
	}
	put(s, "kafka_brokers", labels{}, count, "Brokers that are not fenced.")
}

func (s *scrape) topics(im *image.Image) {
	const prefix = "kafka_topic_partition_"
	for _, t := range im.Topics() {
		topic := label("topic", t.Name)
		put(s, "kafka_topic_partitions", topic, len(t.Partitions), "Partitions of the topic.")
		for i, p := range t.Partitions {
			l := topic.and("partition", number(int32(i)))
			put(s, prefix+"leader", l, p.Leader, "Id of the leader; -1 for none.")
			put(s, prefix+"leader_is_preferred", l, flag(slices.Index(p.Replicas, p.Leader) == 0), "1 if the first replica leads.")
			put(s, prefix+"replicas", l, len(p.Replicas), "Number of replicas.")
			put(s, prefix+"in_sync_replica", l, len(p.ISR), "Size of the ISR.")
			put(s, prefix+"under_replicated_partition", l, flag(len(p.ISR) < len(p.Replicas)), "1 if a replica is outside of the ISR.")
		}
	}
}

// group sends the offsets of a group. The lag needs a replica of the partition in this process, and its sum needs the
// lag of all partitions.
func (s *scrape) group(g *group.Summary, all *newest) {
	const prefix = "kafka_consumergroup_"
	type sums struct {
		offset, lag int64
		partial     bool
	}
	of, topics := label("consumergroup", g.ID), map[string]sums{}
	put(s, prefix+"members", of, g.Size, "Members of the group.")
	for _, o := range g.Offsets {
		t := all.image.Topic(o.Topic)
		if t == nil || o.Offset < 0 {
			continue
		}
		l, sum := of.and("topic", o.Topic).and("partition", number(o.Partition)), topics[o.Topic]
		put(s, prefix+"current_offset", l, o.Offset, "Committed offset.")
		sum.offset += o.Offset
		if r := all.replicas[partitionKey{t.ID, o.Partition}]; r != nil {
			lag := max(r.HW-o.Offset, 0) // the high watermark of a follower is late
			put(s, prefix+"lag", l, lag, "Offsets from the committed offset to the high watermark.")
			sum.lag += lag
		} else {
			sum.partial = true
		}
		topics[o.Topic] = sum
	}
	for topic, sum := range topics {
		put(s, prefix+"current_offset_sum", of.and("topic", topic), sum.offset, "Sum of the committed offsets.")
		if !sum.partial {
			put(s, prefix+"lag_sum", of.and("topic", topic), sum.lag, "Sum of the lags.")
		}
	}
}
