package monitor

import (
	"cmp"
	"slices"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// group reads the members and offsets of a group. The lag of a partition is the distance from the committed offset to
// the high watermark, as in kafka-consumer-groups.
func (m *Monitor) group(s *snapshot, g coordinated) GroupDetail {
	m.look(g.broker, func(b *kafka.Broker) {
		if full, found := kafka.Inspect(b).Group(g.ID); found { // the coordinator may have moved since the snapshot
			g.Summary = full
		}
	})
	out := GroupDetail{
		Summary:  Group{ID: g.ID, Type: g.Type, ProtocolType: g.ProtocolType, State: g.State, Members: g.Size, Coordinator: g.broker, Stale: g.stale},
		Assignor: g.Assignor, Epoch: g.Epoch,
	}
	type key struct {
		topic     string
		partition int32
	}
	positions := map[key]*Position{}
	position := func(topic string, partition int32) *Position {
		k := key{topic, partition}
		if positions[k] == nil {
			positions[k] = &Position{Topic: topic, Partition: partition, HW: s.highWatermark(topic, partition)}
		}
		return positions[k]
	}
	for _, o := range g.Offsets {
		p := position(o.Topic, o.Partition)
		if o.Offset >= 0 {
			p.Committed = new(o.Offset)
		}
		if p.Committed != nil && p.HW != nil {
			p.Lag = new(max(*p.HW-o.Offset, 0)) // the high watermark of a follower is late
		}
	}
	if g.Type == shareType {
		for _, tp := range g.Shared {
			m.addShareProgress(s, g.ID, tp, position(tp.Topic, tp.Partition))
		}
	}
	for _, member := range g.Members {
		to := Member{ID: member.ID, Instance: member.Instance, Client: member.Client.ID, Host: strings.TrimPrefix(member.Client.Host, "/"), Partitions: len(member.Assigned)}
		for _, tp := range member.Assigned {
			p := position(tp.Topic, tp.Partition)
			if g.Type == shareType { // the lag belongs to no single member
				p.Clients = append(p.Clients, cmp.Or(to.Client, to.ID))
				continue
			}
			p.Member, p.Client, to.Lag = to.ID, to.Client, sum(to.Lag, p.Lag)
		}
		out.Members = append(out.Members, to)
	}
	for _, p := range positions {
		out.Positions = append(out.Positions, *p)
		out.Summary.Lag = sum(out.Summary.Lag, p.Lag)
		out.Summary.Partial = out.Summary.Partial || p.Lag == nil && (p.HW == nil || *p.HW > 0)
	}
	slices.SortFunc(out.Members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	slices.SortFunc(out.Positions, func(a, b Position) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return out
}

const shareType = "share"

// addShareProgress adds the start offset and the lag of a share group, as kafka-share-groups computes them.
func (m *Monitor) addShareProgress(s *snapshot, group string, tp view.TP, p *Position) {
	for _, n := range s.Nodes {
		m.look(n.ID, func(b *kafka.Broker) {
			start, complete, found := kafka.Inspect(b).ShareProgress(group, image.UUID(tp.ID), tp.Partition)
			if !found || p.Committed != nil && *p.Committed > start { // a former coordinator may still have the state
				return
			}
			if p.Committed = &start; p.HW != nil {
				p.Lag = new(max(*p.HW-start-int64(complete), 0))
			}
		})
	}
}

// highWatermark returns nil if no broker of this process has the partition.
func (s *snapshot) highWatermark(topic string, partition int32) *int64 {
	if t := s.image.Topic(topic); t != nil {
		if r, known := s.replicas[partitionKey{t.ID, partition}]; known {
			return new(r.HW)
		}
	}
	return nil
}

// sum adds numbers that may be unknown.
func sum(a, b *int64) *int64 {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	return new(*a + *b)
}
