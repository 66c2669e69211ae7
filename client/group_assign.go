package client

import (
	"iter"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/assignor"
)

// Assignor computes the assignment of a classic group on its leader.
type Assignor = assignor.Assignor

// The assignors.
const (
	Range             = assignor.Range
	RoundRobin        = assignor.RoundRobin
	CooperativeSticky = assignor.CooperativeSticky
	Sticky            = assignor.Sticky
	// DefaultAssignor leaves the setting out, as the consumers of simtest do. A classic member then uses Range, unless
	// another member supports only CooperativeSticky. With the consumer protocol the brokers choose, by default uniform.
	DefaultAssignor = assignor.Default
)

// ByTopic orders partitions by topic and number.
func ByTopic(a, b TopicPartition) int { return assignor.Compare(a, b) }

// lastAssignment is the last assignment of a member with a StickyAssignor. The member sends it when it
// joins, because it has revoked these partitions by then.
type lastAssignment struct {
	partitions []TopicPartition
	generation int32
}

// subscription returns the metadata of the member for JoinGroup (ConsumerProtocolSubscription).
func (m *classicMember) subscription() []byte {
	meta := kmsg.ConsumerMemberMetadata{Version: 1, Topics: m.cfg.Topics, Generation: -1}
	switch m.cfg.Assignor {
	case CooperativeSticky:
		meta.Version, meta.Generation = 2, m.generation
		for topic, parts := range topicsOf(m.owned) {
			meta.OwnedPartitions = append(meta.OwnedPartitions, kmsg.ConsumerMemberMetadataOwnedPartition{Topic: topic, Partitions: parts})
		}
	case Sticky:
		meta.Version, meta.Generation = 2, m.generation
		meta.UserData = m.lastAssignment.appendTo(nil)
	}
	return meta.AppendTo(nil)
}

// topicsOf groups sorted partitions by topic.
func topicsOf(parts []TopicPartition) iter.Seq2[string, []int32] {
	return func(yield func(string, []int32) bool) {
		for len(parts) > 0 {
			topic, n := parts[0].Topic, 0
			var list []int32
			for n < len(parts) && parts[n].Topic == topic {
				list = append(list, parts[n].Partition)
				n++
			}
			if !yield(topic, list) {
				return
			}
			parts = parts[n:]
		}
	}
}

// appendTo writes STICKY_ASSIGNOR_USER_DATA_V1, and nothing before the first assignment.
func (f *lastAssignment) appendTo(b []byte) []byte {
	if f == nil {
		return nil
	}
	topics := 0
	for range topicsOf(f.partitions) {
		topics++
	}
	b = kbin.AppendArrayLen(b, topics)
	for topic, parts := range topicsOf(f.partitions) {
		b = kbin.AppendArrayLen(kbin.AppendString(b, topic), len(parts))
		for _, p := range parts {
			b = kbin.AppendInt32(b, p)
		}
	}
	return kbin.AppendInt32(b, f.generation)
}

// readLastAssignment reads the output of appendTo, also without a generation. Malformed data counts as
// empty.
func readLastAssignment(data []byte) (f lastAssignment) {
	b := kbin.Reader{Src: data}
	f.generation = -1
	for range b.ArrayLen() {
		topic := b.String()
		for range b.ArrayLen() {
			if p := b.Int32(); b.Ok() {
				f.partitions = append(f.partitions, TopicPartition{Topic: topic, Partition: p})
			}
		}
		if !b.Ok() {
			return lastAssignment{generation: -1}
		}
	}
	if len(b.Src) >= 4 {
		f.generation = b.Int32()
	}
	return f
}

// subscriber reads the subscription of a member.
func (m *classicMember) subscriber(in *kmsg.JoinGroupResponseMember) (assignor.Member, error) {
	meta := kmsg.NewConsumerMemberMetadata()
	if err := meta.ReadFrom(in.ProtocolMetadata); err != nil {
		return assignor.Member{}, err
	}
	out := assignor.Member{ID: in.MemberID, Topics: meta.Topics, Generation: meta.Generation, Assigned: -1}
	if in.InstanceID != nil {
		out.Instance = *in.InstanceID
	}
	if meta.Rack != nil {
		out.Rack = *meta.Rack
	}
	if m.cfg.Assignor == Sticky {
		f := readLastAssignment(meta.UserData)
		out.Owned, out.Assigned = f.partitions, f.generation
		return out, nil
	}
	for _, t := range meta.OwnedPartitions {
		for _, p := range t.Partitions {
			out.Owned = append(out.Owned, TopicPartition{Topic: t.Topic, Partition: p})
		}
	}
	return out, nil
}

// assignments encodes the assignment of every member for SyncGroup.
func assignments(members []assignor.Member, given [][]TopicPartition) (list []kmsg.SyncGroupRequestGroupAssignment) {
	for i := range members {
		a := kmsg.ConsumerMemberAssignment{Version: 1}
		for topic, parts := range topicsOf(given[i]) {
			a.Topics = append(a.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: topic, Partitions: parts})
		}
		out := kmsg.NewSyncGroupRequestGroupAssignment()
		out.MemberID, out.MemberAssignment = members[i].ID, a.AppendTo(nil)
		list = append(list, out)
	}
	return list
}

// storeAssignment stores an assignment for the next JoinGroup.
func (m *classicMember) storeAssignment(given []TopicPartition) {
	if m.cfg.Assignor == Sticky {
		m.lastAssignment = &lastAssignment{slices.Clone(given), m.joinedGeneration}
	}
}
