package wire

import "github.com/twmb/franz-go/pkg/kmsg"

func (s *scanner) produceRequest(r *kmsg.ProduceRequest) {
	*r = kmsg.ProduceRequest{Version: r.Version, TransactionID: s.sameOrNew(r.TransactionID), Topics: r.Topics}
	b := s.fixed(6)
	r.Acks, r.TimeoutMillis = get16(b), get32(b[2:])
	r.Topics = room(r.Topics, s.count(18))
	for i := range r.Topics {
		t := &r.Topics[i]
		*t = kmsg.ProduceRequestTopic{TopicID: [16]byte(s.fixed(16)), Partitions: room(t.Partitions, s.count(6))}
		for j := range t.Partitions {
			t.Partitions[j] = kmsg.ProduceRequestTopicPartition{Partition: get32(s.fixed(4)), Records: s.bytes()}
			s.noTags()
		}
		if s.noTags(); s.general {
			return
		}
	}
	s.noTags()
}

// producedPartition has the default values. It is never changed.
var producedPartition = kmsg.NewProduceResponseTopicPartition()

func (s *scanner) produceResponse(r *kmsg.ProduceResponse) {
	r.Topics = room(r.Topics, s.count(18))
	for i := range r.Topics {
		t := &r.Topics[i]
		*t = kmsg.ProduceResponseTopic{TopicID: [16]byte(s.fixed(16)), Partitions: room(t.Partitions, s.count(33))}
		for j := range t.Partitions {
			p := &t.Partitions[j]
			*p = producedPartition
			b := s.fixed(30)
			p.Partition, p.ErrorCode = get32(b), get16(b[4:])
			p.BaseOffset, p.LogAppendTime, p.LogStartOffset = get64(b[6:]), get64(b[14:]), get64(b[22:])
			s.general = s.count(1) > 0 || s.general // errors of single records are rare
			p.ErrorMessage = s.nullableString()
			s.noTags()
		}
		if s.noTags(); s.general {
			return
		}
	}
	r.ThrottleMillis = get32(s.fixed(4))
	s.noTags()
}

func appendProduceRequest(dst []byte, r *kmsg.ProduceRequest) ([]byte, bool) {
	if r.Version < onePassProduce || r.UnknownTags.Len() > 0 {
		return dst, false
	}
	b := put32(put16(putNullable(dst, r.TransactionID), r.Acks), r.TimeoutMillis)
	b = putLen(b, len(r.Topics))
	for i := range r.Topics {
		t := &r.Topics[i]
		b = putLen(append(b, t.TopicID[:]...), len(t.Partitions))
		for j := range t.Partitions {
			p := &t.Partitions[j]
			n := len(p.Records)
			if p.Records == nil {
				n = -1
			}
			b = append(append(putLen(put32(b, p.Partition), n), p.Records...), 0)
			if p.UnknownTags.Len() > 0 {
				return dst, false
			}
		}
		if b = append(b, 0); t.UnknownTags.Len() > 0 {
			return dst, false
		}
	}
	return append(b, 0), true
}

func appendProduceResponse(dst []byte, r *kmsg.ProduceResponse) ([]byte, bool) {
	if r.Version < onePassProduce || r.UnknownTags.Len() > 0 || len(r.Brokers) > 0 {
		return dst, false
	}
	b := putLen(dst, len(r.Topics))
	for i := range r.Topics {
		t := &r.Topics[i]
		b = putLen(append(b, t.TopicID[:]...), len(t.Partitions))
		for j := range t.Partitions {
			p := &t.Partitions[j]
			l := &p.CurrentLeader
			if len(p.ErrorRecords) > 0 || l.LeaderID != -1 || l.LeaderEpoch != -1 || l.UnknownTags.Len() > 0 || p.UnknownTags.Len() > 0 {
				return dst, false
			}
			b = put64(put16(put32(b, p.Partition), p.ErrorCode), p.BaseOffset)
			b = append(put64(put64(b, p.LogAppendTime), p.LogStartOffset), 1) // no errors of single records
			b = append(putNullable(b, p.ErrorMessage), 0)
		}
		if b = append(b, 0); t.UnknownTags.Len() > 0 {
			return dst, false
		}
	}
	return append(put32(b, r.ThrottleMillis), 0), true
}
