package kafka

import (
	"slices"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// Metrics are the counters and gauges of a broker. Those of topics, partitions and the
// metadata quorum come from Inspector.
type Metrics struct {
	PartitionCount, LeaderCount                                         int
	UnderReplicatedPartitions, UnderMinISRPartitionCount, AtMinISRCount int
	OfflineReplicaCount, OfflineLogDirectoryCount                       int
	ISRShrinks, ISRExpands                                              int64
	FailedPartitions                                                    int // of the fetchers

	BytesIn, BytesOut, MessagesIn           int64
	ReplicationBytesIn, ReplicationBytesOut int64
	Requests                                int64
	RefusedFrames                           int64 // requests that ended their connection
	FailedAuthentications                   int64
	CleanerRounds                           int64 // logs that were compacted
	UncleanablePartitions                   int
	DamagedReplicas                         int64 // found so far
	Connections                             int
	DelayedFetches                          int // in the purgatory
	FetchSessions, FetchSessionPartitions   int
	FetchSessionEvictions                   int64

	ActiveControllerCount, GlobalPartitionCount, GlobalTopicCount int
	OfflinePartitionsCount, PreferredReplicaImbalanceCount        int
	FencedBrokerCount, ActiveBrokerCount                          int
	LastAppliedRecordOffset, UncleanLeaderElections               int64
}

// Metrics returns the counters, and the gauges as they are now.
func (b *Broker) Metrics() Metrics {
	m, all := b.metrics, b.traffic.total()
	m.BytesIn, m.BytesOut, m.MessagesIn = all.BytesIn, all.BytesOut, all.MessagesIn
	if c := b.sessions; c != nil {
		m.FetchSessions, m.FetchSessionPartitions, m.FetchSessionEvictions = c.Len(), c.Partitions(), c.Evictions
	}
	for i := range b.volumes {
		if b.volumes[i].offline {
			m.OfflineLogDirectoryCount++
		}
	}
	for _, p := range b.parts.list {
		m.PartitionCount++
		if p.uncleanable {
			m.UncleanablePartitions++
		}
		if p.phase == failed {
			m.OfflineReplicaCount++
		}
		if p.phase == online && p.part.Role() == replica.RoleLeader {
			leaderMetrics(&m, p)
		}
	}
	for _, f := range b.fetchers {
		m.FailedPartitions += f.fetcher.NumFailed()
	}
	b.controllerMetrics(&m)
	return m
}

// replication returns the size of the ISR of a leader, the effective min.insync.replicas and the number of replicas.
func (p *hosted) replication() (isr, minISR, replicas int) {
	return len(p.part.ISR()), min(int(p.conf.replica.MinISR), len(p.reg.Replicas)), len(p.reg.Replicas)
}

func leaderMetrics(m *Metrics, p *hosted) {
	m.LeaderCount++
	isr, minISR, replicas := p.replication()
	if isr < replicas {
		m.UnderReplicatedPartitions++
	}
	switch {
	case isr < minISR:
		m.UnderMinISRPartitionCount++
	case isr == minISR:
		m.AtMinISRCount++
	}
}

// countElections counts the unclean elections of the active controller. Their leaders begin with a recovery.
func (b *Broker) countElections(changes []image.PartitionDelta) {
	if !b.node.Active() {
		return
	}
	for i := range changes {
		d := &changes[i]
		if d.Old != nil && d.New != nil && d.New.RecoveryState == image.Recovering && d.New.Leader >= 0 && d.New.Leader != d.Old.Leader &&
			(d.Old.RecoveryState != image.Recovering || !slices.Contains(d.Old.ISR, d.New.Leader) && !slices.Contains(d.Old.ELR, d.New.Leader)) {
			b.metrics.UncleanLeaderElections++
		}
	}
}

// controllerMetrics sets the metrics of the controller. Only the active
// controller has them, except LastAppliedRecordOffset.
func (b *Broker) controllerMetrics(m *Metrics) {
	m.LastAppliedRecordOffset = b.metadataOffset()
	if b.node == nil {
		return
	}
	if id, _ := b.node.Leader(); id != b.cfg.NodeID {
		return
	}
	m.ActiveControllerCount = 1
	for _, br := range b.image.Brokers() {
		if br.Fenced {
			m.FencedBrokerCount++
		} else {
			m.ActiveBrokerCount++
		}
	}
	for _, t := range b.image.Topics() {
		m.GlobalTopicCount++
		for _, p := range t.Partitions {
			m.GlobalPartitionCount++
			if p.Leader < 0 {
				m.OfflinePartitionsCount++
			}
			if len(p.Replicas) > 0 && p.Leader != p.Replicas[0] {
				m.PreferredReplicaImbalanceCount++
			}
		}
	}
}

// View returns the state of the broker for the checkers.
func (b *Broker) View() view.Broker {
	v := view.Broker{
		ID: b.cfg.NodeID, State: b.lifecycle.state.String(), Epoch: b.lifecycle.epoch, Incarnation: b.lifecycle.incarnation,
		Fenced: b.lifecycle.fenced, MetadataOffset: b.image.Offset(), MetadataHash: b.image.Hash(), ControllerID: -1, ControllerEpoch: -1,
	}
	if b.node != nil {
		v.ControllerID, v.ControllerEpoch = b.node.Leader()
		v.QuorumRole = b.node.Role().String()
	}
	return v
}

// Replicas returns the state of all replicas, in the order in which they were added.
func (b *Broker) Replicas() []view.Replica {
	return xslices.Map(b.parts.list, (*hosted).view)
}

// Replica returns the state of the replica of a partition in the broker's metadata.
func (b *Broker) Replica(topic string, partition int32) (r view.Replica, ok bool) {
	if t := b.image.Topic(topic); t != nil {
		if p := b.parts.get(t.ID, partition); p != nil {
			return p.view(), true
		}
	}
	return r, false
}

// Voters returns the ids of the voters of the metadata quorum, as this node
// currently has them.
func (b *Broker) Voters() []int32 {
	if b.node == nil {
		return nil
	}
	return b.node.Voters()
}

// Votes reports whether this node is one of them, with the directory id of its
// current disk.
func (b *Broker) Votes() bool { return b.node != nil && b.node.Votes() }

func (p *hosted) view() view.Replica {
	r := view.Replica{TP: p.tp, Volume: int32(p.vol), Phase: p.phase.String(), Leader: -1, LeaderEpoch: -1, PartitionEpoch: -1}
	if p.phase != online {
		return r
	}
	r.Leader, r.LeaderEpoch, r.PartitionEpoch = p.part.LeaderID(), p.part.LeaderEpoch(), p.part.PartitionEpoch()
	r.Leading = p.part.Role() == replica.RoleLeader
	r.ISR, r.MaximalISR = clone32(p.part.ISR()), p.part.MaximalISR()
	r.LogStart, r.HW, r.LEO = p.log.Start(), p.part.HW(), p.log.End()
	return r
}
