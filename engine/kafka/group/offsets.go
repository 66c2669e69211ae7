package group

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/coord"
)

// topicPartition is a partition, identified by topic name as in group records.
type topicPartition struct {
	topic     string
	partition int32
}

func compareTopicPartitions(a, b topicPartition) int {
	return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.partition, b.partition))
}

// offset is a committed offset of a group for one partition (OffsetAndMetadata).
type offset struct {
	position    int64
	leaderEpoch int32 // leader epoch of the record before the position; -1: unknown
	metadata    string
	commitMs    int64
	expireMs    int64    // -1: the retention setting applies
	topicID     [16]byte // zeros: unknown

	recordOffset int64 // offset of the commit's record in the log
	producerID   int64 // producer id of the transaction that contains the commit
}

// partitionOffsets contains the offsets of one group for one partition: the committed one, and
// those of open transactions.
type partitionOffsets struct {
	committed *offset
	pending   []*offset
}

// groupOffsets contains the offsets of one group. No entry is empty.
type groupOffsets map[topicPartition]*partitionOffsets

// groupPartition identifies an entry of an offsetStore.
type groupPartition struct {
	group string
	tp    topicPartition
}

// offsetStore contains the committed offsets of all groups, which result from applying all
// offset commits in the log (OffsetMetadataManager).
type offsetStore struct {
	byGroup map[string]groupOffsets
	// txns contains, by producer id, the partitions with offsets of its open transaction. Some
	// of these offsets may have been deleted since.
	txns map[int64][]groupPartition
}

// get returns the offsets of a partition, or nil.
func (s *offsetStore) get(group string, p topicPartition) *partitionOffsets {
	return s.byGroup[group][p]
}

func (s *offsetStore) getOrCreate(group string, p topicPartition) *partitionOffsets {
	offsets := s.byGroup[group]
	if offsets == nil {
		offsets = groupOffsets{}
		s.byGroup[group] = offsets
	}
	po := offsets[p]
	if po == nil {
		po = &partitionOffsets{}
		offsets[p] = po
	}
	return po
}

// drop deletes the offsets of a partition, including those of open transactions.
func (s *offsetStore) drop(group string, p topicPartition) {
	offsets := s.byGroup[group]
	delete(offsets, p)
	if len(offsets) == 0 {
		delete(s.byGroup, group)
	}
}

// put stores an offset commit. It counts at once or, if it is transactional, after the commit
// of its transaction.
func (s *offsetStore) put(group string, p topicPartition, o *offset, transactional bool) {
	po := s.getOrCreate(group, p)
	if !transactional {
		po.committed = o
		return
	}
	if i := slices.IndexFunc(po.pending, func(x *offset) bool { return x.producerID == o.producerID }); i >= 0 {
		po.pending[i] = o
		return
	}
	po.pending = append(po.pending, o)
	s.txns[o.producerID] = append(s.txns[o.producerID], groupPartition{group, p})
}

// endTransaction ends the transaction of a producer. An offset that was committed later in the
// log is kept. Otherwise compaction, which keeps the last record of a key, would change the
// result.
func (s *offsetStore) endTransaction(producer int64, commit bool) {
	for _, e := range s.txns[producer] {
		po := s.get(e.group, e.tp)
		if po == nil {
			continue
		}
		i := slices.IndexFunc(po.pending, func(x *offset) bool { return x.producerID == producer })
		if i < 0 {
			continue
		}
		o := po.pending[i]
		po.pending = slices.Delete(po.pending, i, i+1)
		if commit && (po.committed == nil || o.recordOffset > po.committed.recordOffset) {
			po.committed = o
		}
		if po.committed == nil && len(po.pending) == 0 {
			s.drop(e.group, e.tp)
		}
	}
	delete(s.txns, producer)
}

// partitions returns the partitions with offsets, sorted.
func (offsets groupOffsets) partitions() []topicPartition {
	return slices.SortedFunc(maps.Keys(offsets), compareTopicPartitions)
}

// applyOffset applies an offset commit or its tombstone to the state.
func (c *Coordinator) applyOffset(e *coord.Entry) {
	k := kmsg.NewOffsetCommitKey()
	if err := k.ReadFrom(e.Key); err != nil {
		c.logUnreadable(e, err)
		return
	}
	p := topicPartition{k.Topic, k.Partition}
	if e.Value == nil {
		c.savePreviousOffset(e.Offset, groupPartition{k.Group, p})
		c.offsets.drop(k.Group, p)
		return
	}
	v := kmsg.NewOffsetCommitValue()
	v.ExpireTimestamp, v.LeaderEpoch = -1, -1
	if err := v.ReadFrom(e.Value); err != nil {
		c.logUnreadable(e, err)
		return
	}
	o := &offset{
		position: v.Offset, leaderEpoch: v.LeaderEpoch, metadata: v.Metadata, commitMs: v.CommitTimestamp,
		expireMs: v.ExpireTimestamp, topicID: v.TopicID, recordOffset: e.Offset, producerID: e.ProducerID,
	}
	if v.Version < 3 {
		o.leaderEpoch = -1
	}
	if v.Version != offsetVersionExpiring {
		o.expireMs = -1
	}
	if !e.Transactional {
		c.savePreviousOffset(e.Offset, groupPartition{k.Group, p})
	}
	if c.groups[k.Group] == nil {
		c.savePreviousGroup(e, k.Group)
		// A commit without a member creates a simple group: empty, without a protocol.
		c.groups[k.Group] = c.newClassicGroup(k.Group)
	}
	c.offsets.put(k.Group, p, o, e.Transactional)
}

// ApplyMarker ends a producer's transaction: its offset commits now count, or are discarded.
func (c *Coordinator) ApplyMarker(m coord.Marker) {
	c.end = m.Offset + 1
	for _, e := range c.offsets.txns[m.ProducerID] {
		c.savePreviousOffset(m.Offset, e)
	}
	c.offsets.endTransaction(m.ProducerID, m.Commit)
}
