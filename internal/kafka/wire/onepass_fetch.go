package wire

import (
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func (s *scanner) fetchRequest(r *kmsg.FetchRequest) {
	topics, cluster := r.Topics, r.ClusterID // of an earlier request
	*r = kmsg.FetchRequest{Version: r.Version}
	r.Default()
	if r.Version < 15 {
		r.ReplicaID = get32(s.fixed(4))
	}
	b := s.fixed(21)
	r.MaxWaitMillis, r.MinBytes, r.MaxBytes = get32(b), get32(b[4:]), get32(b[8:])
	r.IsolationLevel, r.SessionID, r.SessionEpoch = int8(b[12]), get32(b[13:]), get32(b[17:])
	r.Topics = room(topics, s.count(18))
	for i := range r.Topics {
		t := &r.Topics[i]
		*t = kmsg.FetchRequestTopic{TopicID: [16]byte(s.fixed(16)), Partitions: room(t.Partitions, s.count(33))}
		for j := range t.Partitions {
			s.fetchPartition(&t.Partitions[j])
		}
		if s.noTags(); s.general {
			return
		}
	}
	s.forgotten(r)
	r.Rack = s.string()
	s.tags(func(tag, size int) bool {
		switch {
		case tag == 0:
			before := len(s.b)
			r.ClusterID = s.sameOrNew(cluster)
			return before-len(s.b) == size
		case tag == 1 && size == 13:
			b := s.fixed(13)
			r.ReplicaState.ID, r.ReplicaState.Epoch = get32(b), get64(b[4:])
			return b[12] == 0
		}
		return false
	})
}

func (s *scanner) fetchPartition(p *kmsg.FetchRequestTopicPartition) {
	b := s.fixed(32)
	*p = kmsg.FetchRequestTopicPartition{}
	p.Partition, p.CurrentLeaderEpoch, p.FetchOffset = get32(b), get32(b[4:]), get64(b[8:])
	p.LastFetchedEpoch, p.LogStartOffset, p.PartitionMaxBytes = get32(b[16:]), get64(b[20:]), get32(b[28:])
	p.HighWatermark = math.MaxInt64
	s.tags(func(tag, size int) bool {
		switch {
		case tag == 0 && size == 16:
			p.ReplicaDirectoryID = [16]byte(s.fixed(16))
		case tag == 1 && size == 8:
			p.HighWatermark = get64(s.fixed(8))
		default:
			return false
		}
		return true
	})
}

func (s *scanner) forgotten(r *kmsg.FetchRequest) {
	if n := s.count(18); n > 0 {
		r.ForgottenTopics = make([]kmsg.FetchRequestForgottenTopic, n)
	}
	for i := range r.ForgottenTopics {
		t := &r.ForgottenTopics[i]
		t.TopicID = [16]byte(s.fixed(16))
		if n := s.count(4); n > 0 {
			t.Partitions = make([]int32, n)
		}
		for j := range t.Partitions {
			t.Partitions[j] = get32(s.fixed(4))
		}
		s.noTags()
	}
}

// fetchedPartition has the default values. It is never changed.
var fetchedPartition = kmsg.NewFetchResponseTopicPartition()

func (s *scanner) fetchResponse(r *kmsg.FetchResponse) {
	b := s.fixed(10)
	r.ThrottleMillis, r.ErrorCode, r.SessionID = get32(b), get16(b[4:]), get32(b[6:])
	r.Topics = room(r.Topics, s.count(18))
	for i := range r.Topics {
		t := &r.Topics[i]
		*t = kmsg.FetchResponseTopic{TopicID: [16]byte(s.fixed(16)), Partitions: room(t.Partitions, s.count(37))}
		for j := range t.Partitions {
			s.fetched(&t.Partitions[j])
		}
		if s.noTags(); s.general {
			return
		}
	}
	s.noTags()
}

func (s *scanner) fetched(p *kmsg.FetchResponseTopicPartition) {
	*p = fetchedPartition
	b := s.fixed(30)
	p.Partition, p.ErrorCode = get32(b), get16(b[4:])
	p.HighWatermark, p.LastStableOffset, p.LogStartOffset = get64(b[6:]), get64(b[14:]), get64(b[22:])
	if n := s.count(17); n >= 0 { // null differs from an empty list
		p.AbortedTransactions = make([]kmsg.FetchResponseTopicPartitionAbortedTransaction, n)
	}
	for i := range p.AbortedTransactions {
		b := s.fixed(16)
		p.AbortedTransactions[i].ProducerID, p.AbortedTransactions[i].FirstOffset = get64(b), get64(b[8:])
		s.noTags()
	}
	p.PreferredReadReplica = get32(s.fixed(4))
	p.RecordBatches = s.bytes()
	s.tags(func(tag, size int) bool {
		b := s.fixed(9)
		p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = get32(b), get32(b[4:])
		return tag == 1 && size == 9 && b[8] == 0
	})
}

func appendFetchRequest(dst []byte, r *kmsg.FetchRequest) ([]byte, bool) {
	if r.Version < onePassFetch || r.UnknownTags.Len() > 0 || r.ReplicaState.UnknownTags.Len() > 0 {
		return dst, false
	}
	b := dst
	if r.Version < 15 {
		b = put32(b, r.ReplicaID)
	}
	b = put32(put32(put32(b, r.MaxWaitMillis), r.MinBytes), r.MaxBytes)
	b = put32(put32(append(b, byte(r.IsolationLevel)), r.SessionID), r.SessionEpoch)
	b = putLen(b, len(r.Topics))
	for i := range r.Topics {
		t := &r.Topics[i]
		b = putLen(append(b, t.TopicID[:]...), len(t.Partitions))
		for j := range t.Partitions {
			p := &t.Partitions[j]
			if p.UnknownTags.Len() > 0 {
				return dst, false
			}
			b = put64(put32(put32(b, p.Partition), p.CurrentLeaderEpoch), p.FetchOffset)
			b = put32(put64(put32(b, p.LastFetchedEpoch), p.LogStartOffset), p.PartitionMaxBytes)
			b = appendFetchTags(b, p)
		}
		if b = append(b, 0); t.UnknownTags.Len() > 0 {
			return dst, false
		}
	}
	b = putLen(b, len(r.ForgottenTopics))
	for i := range r.ForgottenTopics {
		t := &r.ForgottenTopics[i]
		b = putLen(append(b, t.TopicID[:]...), len(t.Partitions))
		for _, p := range t.Partitions {
			b = put32(b, p)
		}
		if b = append(b, 0); t.UnknownTags.Len() > 0 {
			return dst, false
		}
	}
	return appendReplicaTags(append(putLen(b, len(r.Rack)), r.Rack...), r)
}

// appendFetchTags appends the tagged fields of a partition.
func appendFetchTags(b []byte, p *kmsg.FetchRequestTopicPartition) []byte {
	count := len(b)
	b = append(b, 0)
	if p.ReplicaDirectoryID != ([16]byte{}) {
		b[count]++
		b = append(append(b, 0, 16), p.ReplicaDirectoryID[:]...)
	}
	if p.HighWatermark != math.MaxInt64 {
		b[count]++
		b = put64(append(b, 1, 8), p.HighWatermark)
	}
	return b
}

// appendReplicaTags appends the tagged fields of a request. A controller sends its cluster id and its
// replica id, a broker its replica id and broker epoch.
func appendReplicaTags(b []byte, r *kmsg.FetchRequest) ([]byte, bool) {
	count := len(b)
	b = append(b, 0)
	if id := r.ClusterID; id != nil {
		if len(*id) > 100 { // a longer length would need two bytes
			return b, false
		}
		b[count]++
		b = append(append(b, 0, byte(len(*id)+1), byte(len(*id)+1)), *id...)
	}
	if r.ReplicaState.ID != -1 || r.ReplicaState.Epoch != -1 {
		b[count]++
		b = append(put64(put32(append(b, 1, 13), r.ReplicaState.ID), r.ReplicaState.Epoch), 0)
	}
	return b, true
}

// appendFetchResponse is for responses whose records are in memory. Package frame encodes the others.
func appendFetchResponse(dst []byte, r *kmsg.FetchResponse) ([]byte, bool) {
	if r.Version < onePassFetch || len(r.Brokers) > 0 || r.UnknownTags.Len() > 0 {
		return dst, false
	}
	b := putLen(put32(put16(put32(dst, r.ThrottleMillis), r.ErrorCode), r.SessionID), len(r.Topics))
	for i := range r.Topics {
		t := &r.Topics[i]
		b = putLen(append(b, t.TopicID[:]...), len(t.Partitions))
		for j := range t.Partitions {
			p := &t.Partitions[j]
			if !ordinary(p) {
				return dst, false
			}
			b = put64(put16(put32(b, p.Partition), p.ErrorCode), p.HighWatermark)
			b = put64(put64(b, p.LastStableOffset), p.LogStartOffset)
			if p.AbortedTransactions == nil {
				b = append(b, 0)
			} else {
				b = append(b, 1) // ordinary has checked that the list is empty
			}
			b = put32(b, p.PreferredReadReplica)
			n := len(p.RecordBatches)
			if p.RecordBatches == nil {
				n = -1
			}
			b = append(putLen(b, n), p.RecordBatches...)
			if l := &p.CurrentLeader; l.LeaderID == -1 && l.LeaderEpoch == -1 {
				b = append(b, 0)
			} else {
				b = append(put32(put32(append(b, 1, 1, 9), l.LeaderID), l.LeaderEpoch), 0)
			}
		}
		if b = append(b, 0); t.UnknownTags.Len() > 0 {
			return dst, false
		}
	}
	return append(b, 0), true
}

// ordinary reports whether a partition has no aborted transactions, and no tagged field except its leader.
func ordinary(p *kmsg.FetchResponseTopicPartition) bool {
	d, l, s := &p.DivergingEpoch, &p.CurrentLeader, &p.SnapshotID
	return len(p.AbortedTransactions) == 0 && d.Epoch == -1 && d.EndOffset == -1 && s.EndOffset == -1 && s.Epoch == -1 &&
		d.UnknownTags.Len()+l.UnknownTags.Len()+s.UnknownTags.Len()+p.UnknownTags.Len() == 0
}
