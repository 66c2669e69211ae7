package allowedloss

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
)

// Metadata is the content of the metadata log, replayed from the bytes of a disk.
type Metadata struct {
	Node       int32 // node with the replayed log, the longest of all
	End        int64
	Partitions []Partition // in order of creation
	Topics     []Topic
	Problems   []string // records that could not be decoded

	index    map[checks.Part]int
	unfenced map[int32]int64 // offset of the record that last unfenced each broker; nil if the run doesn't show fencing
	nowMs    int64           // wall-clock time of the record that is being replayed
}

// Topic is a topic that ever existed.
type Topic struct {
	Name    string
	ID      history.TopicID
	Removed bool
}

// Partition is the history of one partition.
type Partition struct {
	Key       checks.Part
	TopicName string
	name      string
	Changes   []Change
}

// Change is the state of a partition from one metadata record on.
type Change struct {
	Offset                      int64
	Leader                      int32
	LeaderEpoch, PartitionEpoch int32
	Replicas, ISR, ELR          []int32
	Elected                     bool    // this record set the leader
	lastKnown                   []int32 // the last leader of the partition, while there is none
	timeMs                      int64   // wall-clock time of the record
	returned                    []int32 // the replicas that join the ISR with this record, and were absent before
}

// Name returns the name of the partition, which is also the name of its directory.
func (p *Partition) Name() string { return p.name }

// Last returns the partition's final state.
func (p *Partition) Last() *Change { return &p.Changes[len(p.Changes)-1] }

// restore loads a snapshot, as if its last record contained everything.
func (m *Metadata) restore(log bytes.Log, end int64) {
	for i := range log.Batches {
		m.apply(&log.Batches[i])
	}
	for i := range m.Partitions {
		m.Partitions[i].Changes[0].Offset = end - 1
	}
}

// apply replays one batch. Its records take effect together.
func (m *Metadata) apply(b *bytes.Batch) {
	if b.Control() {
		return
	}
	err := b.Each(func(r bytes.Record) {
		rec, err := bytes.DecodeMetadata(r.Value)
		if err != nil {
			m.Problems = append(m.Problems, fmt.Sprintf("metadata offset %d: %v", r.Offset, err))
			return
		}
		m.nowMs = r.Timestamp
		m.record(r.Offset, rec)
	})
	if err != nil {
		m.Problems = append(m.Problems, fmt.Sprintf("metadata batch at offset %d: %v", b.Base, err))
	}
}

func (m *Metadata) record(offset int64, rec any) {
	switch r := rec.(type) {
	case bytes.Topic:
		m.Topics = append(m.Topics, Topic{Name: r.Name, ID: r.ID})
	case bytes.RemoveTopic:
		for i := range m.Topics {
			if m.Topics[i].ID == r.ID {
				m.Topics[i].Removed = true
			}
		}
	case bytes.Partition:
		m.created(offset, &r)
	case bytes.PartitionChange:
		m.changed(offset, &r)
	case bytes.ClearELR:
		m.cleared(offset, r.Topic)
	case bytes.Unfence:
		m.unfenced[r.ID] = offset
	}
}

// add appends the next state of a partition.
func (m *Metadata) add(p *Partition, c Change) {
	c.timeMs, c.returned = m.nowMs, nil
	for _, id := range c.ISR {
		if m.wasAbsent(p, id) {
			c.returned = append(c.returned, id)
		}
	}
	p.Changes = append(p.Changes, c)
}

// wasAbsent reports whether a broker is outside the ISR, and has been fenced or unassigned since it left.
// DeleteRecords doesn't wait for such a broker, but does for one that merely lags (Partition.lowWatermarkIfLeader).
func (m *Metadata) wasAbsent(p *Partition, id int32) bool {
	for i := len(p.Changes) - 1; i >= 0 && !slices.Contains(p.Changes[i].ISR, id); i-- {
		if c := &p.Changes[i]; m.unfenced == nil || m.unfenced[id] > c.Offset || !slices.Contains(c.Replicas, id) {
			return true
		}
	}
	return false
}

func (m *Metadata) created(offset int64, r *bytes.Partition) {
	key := checks.Part{Topic: r.Topic, Partition: r.ID}
	p := m.Partition(key)
	if p == nil {
		m.index[key] = len(m.Partitions)
		topic := m.Name(r.Topic)
		m.Partitions = append(m.Partitions, Partition{Key: key, TopicName: topic, name: fmt.Sprintf("%s-%d", topic, r.ID)})
		p = m.Partition(key)
	}
	m.add(p, Change{
		Offset: offset, Leader: r.Leader, LeaderEpoch: r.LeaderEpoch, PartitionEpoch: r.PartitionEpoch,
		Replicas: r.Replicas, ISR: r.ISR, ELR: r.ELR, lastKnown: r.LastKnownELR, Elected: true,
	})
}

// changed merges a PartitionChangeRecord as PartitionRegistration.merge does: the leader epoch
// increases if the record names a leader, the partition epoch always.
func (m *Metadata) changed(offset int64, r *bytes.PartitionChange) {
	p := m.Partition(checks.Part{Topic: r.Topic, Partition: r.ID})
	if p == nil {
		m.Problems = append(m.Problems, fmt.Sprintf("metadata offset %d changes a partition that does not exist", offset))
		return
	}
	c := *p.Last()
	c.Offset, c.Elected = offset, false
	c.PartitionEpoch++
	if r.ISR != nil {
		c.ISR = r.ISR
	}
	if r.Replicas != nil {
		c.Replicas = r.Replicas
	}
	if r.ELR != nil {
		c.ELR = r.ELR
	}
	if r.LastKnownELR != nil {
		c.lastKnown = r.LastKnownELR
	}
	if r.Leader != -2 {
		c.Leader, c.Elected = r.Leader, true
		c.LeaderEpoch++
	}
	m.add(p, c)
}

// cleared clears the ELR and the last known leader in all partitions of a topic; "" stands for all
// topics (TopicDelta.maybeClearElr).
func (m *Metadata) cleared(offset int64, topic string) {
	for i := range m.Partitions {
		p := &m.Partitions[i]
		if c := p.Last(); (topic == "" || topic == p.TopicName) && len(c.ELR)+len(c.lastKnown) > 0 && !m.Removed(p.Key.Topic) {
			none := []int32{}
			m.changed(offset, &bytes.PartitionChange{Topic: p.Key.Topic, ID: p.Key.Partition, ELR: none, LastKnownELR: none, Leader: -2, Recovery: -1})
		}
	}
}

// Partition returns a partition; nil if the log never had it.
func (m *Metadata) Partition(key checks.Part) *Partition {
	if i, found := m.index[key]; found {
		return &m.Partitions[i]
	}
	return nil
}

// Named returns the partition that has a name at the end of the log.
func (m *Metadata) Named(name bytes.NamedPartition) (checks.Part, bool) {
	for i := range m.Partitions {
		if p := &m.Partitions[i]; p.TopicName == name.Topic && p.Key.Partition == name.Partition && !m.Removed(p.Key.Topic) {
			return p.Key, true
		}
	}
	return checks.Part{}, false
}

// Name returns the name of a topic, or the first bytes of its id if it is unknown.
func (m *Metadata) Name(id history.TopicID) string {
	for i := range m.Topics {
		if m.Topics[i].ID == id {
			return m.Topics[i].Name
		}
	}
	return fmt.Sprintf("%x", id[:4])
}

// Removed reports whether the topic was deleted (case R).
func (m *Metadata) Removed(id history.TopicID) bool {
	for i := range m.Topics {
		if m.Topics[i].ID == id {
			return m.Topics[i].Removed
		}
	}
	return false
}
