package workload

import (
	"trial/client"
	"trial/clock"
)

// Member is a program that may be a member of a consumer group.
type Member interface {
	Membership() Membership
}

// Membership is the state of a member in its group.
type Membership struct {
	Topics     []string // that the group reads
	Generation int32    // 0 or less if it is in none
	Reads      []client.GroupOffset
	// Awaits are the partitions whose position has a later leader epoch than the metadata, see client.Consumer.AwaitsEpoch.
	Awaits []client.TopicPartition
	// Skipped are the partitions that it did not assign as group leader, see client.Member.Skipped.
	Skipped []client.TopicPartition
	// Omitted are the partitions that its first assignment as group leader lacked, see client.Member.Omitted.
	Omitted []client.TopicPartition
	// StaleClaim means that it is in no generation because its assignor fails, see client.Member.FailedOnStaleClaim.
	StaleClaim bool
	// Overloaded is set if its last revocation outlasted its membership, because it had more outputs than the brokers could
	// acknowledge in that time. It is the time of the last acknowledgement.
	Overloaded clock.Instant
}

// Membership implements Member. It is empty for a program without a group.
func (p *program) Membership() (m Membership) {
	w, ok := p.role.(*worker)
	if !ok {
		return m
	}
	m.Topics, m.StaleClaim, m.Overloaded = w.reads(), w.staleClaim, w.overloaded
	if w.m == nil {
		return m
	}
	_, m.Generation = w.m.Generation()
	m.Skipped, m.Omitted, m.StaleClaim = w.m.Skipped(), w.m.Omitted(), w.staleClaim && m.Generation <= 0
	for i := range w.parts {
		at := client.GroupOffset{TopicPartition: w.parts[i].TopicPartition, Offset: -1}
		if o, known := w.k.Position(at.Topic, at.Partition); known {
			at.Offset = o
		}
		m.Reads = append(m.Reads, at)
		if w.k.AwaitsEpoch(at.Topic, at.Partition) {
			m.Awaits = append(m.Awaits, at.TopicPartition)
		}
	}
	return m
}
