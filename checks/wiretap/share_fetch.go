package wiretap

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/kafka/record"
	"trial/internal/kafka/xkerr"
)

// shareFetch is a ShareFetch request that can acquire records.
type shareFetch struct {
	history.ShareEvent
	conn ShareConn
	wait clock.Duration
}

func (f *shareFetch) lostEvent(done clock.Instant) history.ShareEvent {
	e := f.ShareEvent
	e.Kind, e.Done = history.ShareFetchLost, done
	return e
}

func (s *Shares) lost(f *shareFetch, done clock.Instant) {
	s.events = append(s.events, f.lostEvent(done))
}

// closingEpoch is the epoch of a request that closes its share session.
const closingEpoch = -1

// session puts the group and the member into e, and notes the use of their session. It returns false if one is missing.
func (s *Shares) session(c ShareConn, e *history.ShareEvent, group, member *string, epoch int32) bool {
	if group == nil || member == nil {
		return false
	}
	m := shareMember{*group, *member}
	if !slices.Contains(s.groups, m.group) {
		s.groups = append(s.groups, m.group)
	}
	if i := slices.Index(s.members[c], m); i >= 0 {
		m = s.members[c][i] // so that the events share their strings
	} else if s.members == nil {
		s.members = map[ShareConn][]shareMember{c: {m}}
	} else {
		s.members[c] = append(s.members[c], m)
	}
	if e.Group, e.Member = m.group, m.id; epoch == closingEpoch {
		end := *e
		end.Kind = history.ShareSessionEnded
		s.events = append(s.events, end)
	}
	return true
}

// acked adds the acknowledgements of a range, which has one type or one for each offset.
func (s *Shares) acked(e history.ShareEvent, p sharePartition, first, last int64, types []int8) {
	e.Kind, e.Topic, e.Partition, e.First = history.ShareAcked, p.topic, p.partition, first
	for i, t := range types {
		if e.Ack, e.Last = history.ShareAck(t), first+int64(i); i == len(types)-1 {
			e.Last = last
		} else if types[i+1] == t {
			continue
		}
		s.events = append(s.events, e)
		e.First = e.Last + 1
	}
}

// refusals are the errors with which a broker rejects acknowledgements before it changes a record. After other errors
// the share coordinator may have stored them.
var refusals = []int16{
	xkerr.InvalidRecordState.Code, kerr.InvalidRequest.Code, kerr.GroupAuthorizationFailed.Code, kerr.TopicAuthorizationFailed.Code, kerr.UnknownTopicID.Code,
}

// settle gives the acknowledgements and the end of the session in a request their outcome.
func (s *Shares) settle(from, to int, at clock.Instant, code int16, codes map[sharePartition]int16) {
	s.answered(from, to, at, func(p sharePartition, e *history.ShareEvent) {
		own, listed := codes[p]
		switch e.Code = cmp.Or(code, own); {
		case slices.Contains(refusals, e.Code):
			e.Outcome = history.Fail
		case e.Code == 0 && (listed || e.Kind == history.ShareSessionEnded):
			if e.Outcome = history.OK; e.Kind == history.ShareAcked && e.Ack != history.AckRenew {
				s.moved = at
			}
		}
	})
}

func (s *Shares) acknowledge(c ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req, from := request.(*kmsg.ShareAcknowledgeRequest), len(s.events)
	if !s.session(c, &e, req.GroupID, req.MemberID, req.ShareSessionEpoch) {
		return nil
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			for _, b := range p.AcknowledgementBatches {
				s.acked(e, sharePartition{t.TopicID, p.Partition}, b.FirstOffset, b.LastOffset, b.AcknowledgeTypes)
			}
		}
	}
	to := len(s.events)
	return func(at clock.Instant, response kmsg.Response) {
		resp, codes := response.(*kmsg.ShareAcknowledgeResponse), map[sharePartition]int16{}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				codes[sharePartition{t.TopicID, p.Partition}] = p.ErrorCode
			}
		}
		s.settle(from, to, at, resp.ErrorCode, codes)
	}
}

// recordLimit is the ShareAcquireMode in which a fetch must not exceed MaxRecords.
const recordLimit = 1

func (s *Shares) fetch(c ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req, from := request.(*kmsg.ShareFetchRequest), len(s.events)
	if !s.session(c, &e, req.GroupID, req.MemberID, req.ShareSessionEpoch) {
		return nil
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			for _, b := range p.AcknowledgementBatches {
				s.acked(e, sharePartition{t.TopicID, p.Partition}, b.FirstOffset, b.LastOffset, b.AcknowledgeTypes)
			}
		}
	}
	if req.ShareAcquireMode == recordLimit {
		e.Limit = req.MaxRecords
	}
	to, f, acquires := len(s.events), &shareFetch{e, c, clock.Ms(int64(req.MaxWaitMillis))}, req.MaxRecords > 0
	if acquires {
		s.fetching = append(s.fetching, f)
	}
	return func(at clock.Instant, response kmsg.Response) {
		resp, codes := response.(*kmsg.ShareFetchResponse), map[sharePartition]int16{}
		s.fetching = slices.DeleteFunc(s.fetching, func(other *shareFetch) bool { return other == f })
		if acquires && (resp.ThrottleMillis > 0 || resp.ErrorCode != 0) { // Kafka drops the records after it has acquired them
			s.lost(f, at)
		}
		e.Kind, e.Outcome, e.Done, e.Lock = history.ShareAcquired, history.OK, at, clock.Ms(int64(resp.AcquisitionLockTimeoutMillis))
		for _, t := range resp.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				codes[sharePartition{t.TopicID, p.Partition}], e.Topic, e.Partition = p.AcknowledgeErrorCode, t.TopicID, p.Partition
				if p.ErrorCode == 0 && s.served != nil {
					s.served(t.TopicID, p.Partition)
				}
				e.Before += s.acquired(e, p)
			}
		}
		s.settle(from, to, at, resp.ErrorCode, codes)
	}
}

// acquired adds the ranges of one partition of a response, and returns the number of their records.
func (s *Shares) acquired(e history.ShareEvent, p *kmsg.ShareFetchResponseTopicPartition) (n int32) {
	if len(p.AcquiredRecords) == 0 {
		return 0
	}
	records, corrupt := shareRecords(p.Records)
	find := func(offset int64) int {
		i, _ := slices.BinarySearchFunc(records, offset, func(r history.ShareRecord, o int64) int { return cmp.Compare(r.Offset, o) })
		return i
	}
	for _, a := range p.AcquiredRecords {
		from := find(a.FirstOffset)
		e.First, e.Last, e.Deliveries, e.Corrupt = a.FirstOffset, a.LastOffset, a.DeliveryCount, corrupt
		e.Records = slices.Clone(records[from:max(from, find(a.LastOffset+1))])
		s.events = append(s.events, e)
		e.Before, n = e.Before+int32(len(e.Records)), n+int32(len(e.Records))
	}
	s.moved, s.lock = e.Done, max(s.lock, e.Lock)
	return n
}

// shareRecords returns the records of batches, without markers.
func shareRecords(batches []byte) (list []history.ShareRecord, corrupt bool) {
	for len(batches) > 0 {
		b, rest, err := record.Next(batches)
		if err != nil || b.Check() != nil {
			return list, true
		}
		if batches = rest; b.Control() {
			continue
		}
		if b.Each(func(r record.Record) error {
			list = append(list, history.ShareRecord{Offset: r.Offset, LeaderEpoch: b.LeaderEpoch(), Label: history.ContentLabel(r.Key, r.Value)})
			return nil
		}) != nil {
			return list, true
		}
	}
	return list, false
}
