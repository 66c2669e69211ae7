package bytes

// The record types of consumer groups (KIP-848): the versions of their keys in __consumer_offsets.
const (
	GroupEpochRecord   int16 = 3 // group epoch
	GroupMemberRecord  int16 = 5 // metadata of a member
	GroupTargetRecord  int16 = 6 // group epoch of the target assignment
	GroupCurrentRecord int16 = 8 // current assignment of a member
)

// ConsumerGroupRecord is a record of a consumer group, or its counterpart in a share or streams group. Fields that its kind does not have are zero.
type ConsumerGroupRecord struct {
	Kind          int16
	Type          GroupType
	Group, Member string
	Removed       bool // a tombstone
	RecordAt      int64

	Epoch         int32 // of the group, or of the member
	PreviousEpoch int32 // of the member
	Instance      string
	Topics        []string // subscribed by name
	Regex         string   // subscribed by a regular expression
	RebalanceMs   int32
	SessionMs     int32 // session timeout of a member that uses the classic protocol; 0: the broker's config applies
	Has           []OwnedPartition
	Revoking      []OwnedPartition // partitions that the member must revoke and may still have
	Unrevoked     bool             // its state is UNREVOKED_PARTITIONS. A static member that leaves keeps it, without Revoking
}

// OwnedPartition is a partition of a member, with the member epoch in which it was assigned.
type OwnedPartition struct {
	Topic       [16]byte
	Partition   int32
	Since       int32
	Subtopology string // in place of the topic, for an active task of a streams group
}

// DecodeConsumerGroup decodes a record of __consumer_offsets; ok is false for other kinds of records.
func DecodeConsumerGroup(rec *Record) (g ConsumerGroupRecord, ok bool) {
	k, v := older{reader: reader{p: rec.Key}}, reader{p: rec.Value}
	g = ConsumerGroupRecord{Kind: k.i16(), Group: k.text(), Removed: rec.Value == nil, RecordAt: rec.Offset}
	if like, ok := counterparts[g.Kind]; ok {
		g.Type, g.Kind = like.typ, like.kind
	}
	switch g.Kind {
	case GroupEpochRecord, GroupTargetRecord, groupOtherRecord:
	case GroupMemberRecord, GroupCurrentRecord:
		g.Member = k.text()
	default:
		return g, false
	}
	if g.Removed {
		return g, !k.bad
	}
	version := v.i16()
	if g.Type != ConsumerGroup {
		g.decodeCounterpart(&v)
		return g, version == 0 && !k.bad && !v.bad
	}
	switch g.Kind {
	case GroupMemberRecord:
		g.Instance, _ = v.str()
		for range 3 { // rack, client, host
			v.str()
		}
		for n, _ := v.count(1); n > 0 && !v.bad; n-- {
			topic, _ := v.str()
			g.Topics = append(g.Topics, topic)
		}
		g.Regex, _ = v.str()
		g.RebalanceMs = v.i32()
		v.str() // assignor
		v.tags(func(tag uint64, f *reader) {
			if tag == 0 && f.i8() > 0 {
				g.SessionMs = f.i32()
			}
		})
	case GroupCurrentRecord:
		g.Epoch = v.i32()
		g.PreviousEpoch = v.i32()
		g.Unrevoked = v.i8() == 1
		g.Has, g.Revoking = heldPartitions(&v, g.Type, g.Epoch), heldPartitions(&v, g.Type, g.Epoch)
		v.tags(nil)
	default:
		g.Epoch = v.i32()
		v.tags(nil)
	}
	return g, version == 0 && !k.bad && !v.bad
}

// heldPartitions decodes partitions with their epochs. Brokers before 4.3 do not write the epochs; then
// epoch applies.
func heldPartitions(v *reader, typ GroupType, epoch int32) (list []OwnedPartition) {
	for n, _ := v.count(1); n > 0 && !v.bad; n-- {
		of, first := OwnedPartition{}, len(list)
		if typ == StreamsGroup {
			of.Subtopology, _ = v.str()
		} else {
			of.Topic = v.uuid()
		}
		for _, p := range v.i32s() {
			list = append(list, OwnedPartition{of.Topic, p, epoch, of.Subtopology})
		}
		v.tags(func(tag uint64, f *reader) {
			if tag != 0 {
				return
			}
			for i, since := range f.i32s() {
				if first+i < len(list) {
					list[first+i].Since = since
				}
			}
		})
	}
	return list
}
