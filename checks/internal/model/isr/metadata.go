package isr

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// timeline has the committed states of a partition or a broker, in the order of the metadata log. All nodes share it,
// because one that loads a snapshot reports no single records.
type timeline[T any] []version[T]

type version[T any] struct {
	offset int64
	state  *T
}

func (t timeline[T]) search(offset int64) (int, bool) {
	return slices.BinarySearchFunc(t, offset, func(v version[T], o int64) int { return cmp.Compare(v.offset, o) })
}

func (t timeline[T]) with(offset int64, state T) timeline[T] {
	i, known := t.search(offset)
	if known {
		return t
	}
	return slices.Insert(t, i, version[T]{offset, new(state)})
}

// below returns the state after the records below an offset, or nil.
func (t timeline[T]) below(offset int64) *T {
	if i, _ := t.search(offset); i > 0 {
		return t[i-1].state
	}
	return nil
}

type partitionKey struct {
	topic view.TopicID
	index int32
}

type partition struct {
	name      string
	index     int // in Model.inOrder
	states    timeline[view.PartitionRegistered]
	leaders   []*leader // a deposed leader goes on until it learns of that
	highestHW int64
}

// partition returns the partition that a fact is about.
func (m *Model) partition(tp *view.TP) *partition {
	key := partitionKey{tp.ID, tp.Partition}
	p := m.partitions[key]
	if p == nil {
		p = &partition{name: fmt.Sprintf("%s-%d", tp.Topic, tp.Partition), index: len(m.inOrder)}
		m.partitions[key], m.inOrder, m.settled = p, append(m.inOrder, p), append(m.settled, false)
	}
	m.settled[p.index] = false
	return p
}

// inEpoch returns the committed state with a partition epoch, or nil.
func (p *partition) inEpoch(epoch int32) *view.PartitionRegistered {
	for _, v := range slices.Backward(p.states) {
		if v.state.PartitionEpoch == epoch && !v.state.Removed {
			return v.state
		}
	}
	return nil
}

func (p *partition) resign(node int32) {
	p.leaders = slices.DeleteFunc(p.leaders, func(l *leader) bool { return l.broker.id == node })
}

// broker is what a node knows.
type broker struct {
	*pace.Node
	id      int32
	applied int64                // end offset of its metadata
	lag     clock.Duration       // replica.lag.time.max.ms
	minISR  map[view.TopicID]int // W24 compares these values with the metadata
}

const defaultLag = 30 * clock.Second

func (m *Model) broker(id int32) *broker {
	if m.brokers[id] == nil {
		m.brokers[id] = &broker{Node: m.pace.Of(id), id: id, lag: defaultLag, minISR: map[view.TopicID]int{}}
	}
	return m.brokers[id]
}

func (m *Model) onMetadata(node int32, fact engine.Fact) {
	switch f := fact.(type) {
	case view.PartitionRegistered:
		p := m.partition(&f.TP)
		p.states = p.states.with(f.Offset, f)
	case view.BrokerRegistered:
		m.registrations[f.ID] = m.registrations[f.ID].with(f.Offset, f)
	case view.MetadataApplied:
		m.broker(node).applied = f.Offset
	case view.StaticConfigs:
		m.broker(node).lag = lagOf(f.Configs)
	case view.TopicConfigsUsed:
		m.setMinISR(m.broker(node), f.ID, int(f.Values[slices.Index(view.TopicConfigNames[:], "min.insync.replicas")]))
	case view.VolumeOffline:
		m.broker(node).Ending = true
	}
}

func (m *Model) setMinISR(b *broker, topic view.TopicID, value int) {
	lowered := value < b.minISR[topic]
	b.minISR[topic] = value
	for i := 0; lowered && i < len(m.inOrder); i++ {
		for _, l := range m.inOrder[i].leaders {
			l.noteMinISR()
		}
	}
}

func lagOf(configs []view.StaticConfig) clock.Duration {
	for _, c := range configs {
		if c.Name == "replica.lag.time.max.ms" {
			ms, _ := strconv.ParseInt(strings.TrimSpace(c.Value), 10, 64) // the broker has validated it
			return clock.Ms(min(ms, math.MaxInt32))
		}
	}
	return defaultLag
}
