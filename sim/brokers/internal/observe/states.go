package observe

import (
	"cmp"
	"slices"

	"trial/client"
	"trial/engine/kafka/control/image"
)

// An engine without a metadata log sends whole partition states. This file turns them into metadata records.

// state is the state of a partition in a message. Without topic ids its TopicID is zero.
type state struct {
	topic string
	image.PartitionRecord
}

func (o *Observer) record(by *node, r image.Record) {
	at := o.image.Offset()
	o.edit(by, func(e *image.Editor) (int64, error) { return at + 1, e.Apply(r, at) })
}

// sawStates takes the states that are newer than the known ones.
func (o *Observer) sawStates(by *node, states []state) {
	slices.SortStableFunc(states, func(a, b state) int { return cmp.Compare(a.PartitionID, b.PartitionID) })
	for _, s := range states {
		t := o.image.Topic(s.topic)
		switch {
		case s.TopicID != image.UUID{}:
		case t != nil:
			s.TopicID = t.ID
		default:
			s.TopicID = client.IDFromName(s.topic)
		}
		if o.removed[s.TopicID] {
			continue
		}
		if t == nil || t.ID != s.TopicID {
			o.removeTopic(by, s.topic)
			o.record(by, &image.TopicRecord{Name: s.topic, TopicID: s.TopicID})
			t = o.image.Topic(s.topic)
		}
		if t != nil && s.replaces(t) {
			s.Directories = make([]image.UUID, len(s.Replicas))
			o.record(by, &s.PartitionRecord)
		}
	}
}

func (s *state) replaces(t *image.Topic) bool {
	p := t.Partition(s.PartitionID)
	if p == nil {
		return int(s.PartitionID) == len(t.Partitions)
	}
	if age := cmp.Or(cmp.Compare(s.LeaderEpoch, p.LeaderEpoch), cmp.Compare(s.PartitionEpoch, p.PartitionEpoch)); age != 0 {
		return age > 0
	}
	return s.Leader != p.Leader || !sameSet(s.ISR, p.ISR) || !slices.Equal(s.Replicas, p.Replicas)
}

func sameSet(a, b []int32) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

func (o *Observer) removeTopic(by *node, name string) {
	if t := o.image.Topic(name); t != nil {
		o.removed[t.ID] = true
		o.record(by, &image.RemoveTopic{TopicID: t.ID})
	}
}

// sawLive fences the brokers that are missing in a list of live ones.
func (o *Observer) sawLive(by *node, live []int32) {
	for _, b := range o.image.Brokers() {
		if !b.Fenced && !slices.Contains(live, b.ID) {
			o.record(by, &image.FenceBroker{ID: b.ID, Epoch: b.Epoch})
		}
	}
}

// register notes that the current incarnation of a broker is a member of the cluster.
func (o *Observer) register(n *node) {
	if b := o.image.Broker(n.id); b == nil || b.Fenced || b.Epoch != n.epoch {
		o.record(n, &image.RegisterBroker{BrokerID: n.id, BrokerEpoch: o.image.Offset()})
	}
}
