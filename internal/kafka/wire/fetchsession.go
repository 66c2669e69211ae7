package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// FetchSession is the client side of the fetch session with one broker (KIP-227,
// FetchSessionHandler in Kafka). A request contains only the partitions that have changed since the
// last request, and a response only those with new data. If a broker has no session for this
// client, every request is a full one. The zero value is ready.
//
// For each request call Ask for every partition, then Fill. After a response call Answered, then
// Take for each partition. If there is no response, call Failed.
//
// A request with the partitions of the last one takes less time with Amend and FillAmended. Then only the
// partitions of Answers need a call of Take.
type FetchSession struct {
	id, epoch int32 // of the next request; epoch 0: a full request

	parts   []*FetchPart // partitions of the last request, including unchanged ones, which the request omitted
	next    []*FetchPart // the same for the next request
	amended []*FetchPart // changed partitions for FillAmended
	answers []*FetchPart // partitions in the last response
	round   uint64
	byID    map[idKey]*FetchPart
	byName  map[nameKey]*FetchPart
}

type idKey struct {
	id        [16]byte
	partition int32
}

type nameKey struct {
	topic     string
	partition int32
}

// FetchPart is a partition in a FetchSession.
type FetchPart struct {
	of     *FetchSession // nil: removed from the session
	round  uint64        // of the last request with this partition
	index  int           // in FetchSession.parts
	topic  string
	id     [16]byte
	ask    kmsg.FetchRequestTopicPartition
	unsaid bool // ask is unchanged, so the next request can omit the partition

	answer       *kmsg.FetchResponseTopicPartition
	hw, logStart int64 // as in the last response
}

// Ask adds a partition to the next request. The caller keeps the result and passes it to the next
// call for this partition. The first time it passes nil.
func (s *FetchSession) Ask(p *FetchPart, topic string, id [16]byte, ask *kmsg.FetchRequestTopicPartition) *FetchPart {
	if p == nil || p.of != s || p.id != id {
		p = s.enter(topic, id, ask.Partition)
	}
	p.unsaid = p.unsaid && same(&p.ask, ask)
	p.ask, p.round, p.index = *ask, s.round, len(s.next)
	s.next = append(s.next, p)
	return p
}

func same(a, b *kmsg.FetchRequestTopicPartition) bool {
	return a.FetchOffset == b.FetchOffset && a.CurrentLeaderEpoch == b.CurrentLeaderEpoch && a.LastFetchedEpoch == b.LastFetchedEpoch &&
		a.LogStartOffset == b.LogStartOffset && a.PartitionMaxBytes == b.PartitionMaxBytes
}

// enter returns the entry of a partition, and makes it if necessary.
func (s *FetchSession) enter(topic string, id [16]byte, partition int32) *FetchPart {
	if s.byID == nil {
		s.byID, s.byName = map[idKey]*FetchPart{}, map[nameKey]*FetchPart{}
	}
	p := s.byName[nameKey{topic, partition}]
	if p != nil && p.id == id {
		return p
	}
	if p != nil {
		// The topic was deleted and created again. A request without topic ids cannot express this:
		// the broker would remove the new partition together with the old one. So send a full
		// request.
		s.epoch = 0
	}
	p = &FetchPart{of: s, topic: topic, id: id, hw: -1, logStart: -1}
	s.byName[nameKey{topic, partition}] = p
	if id != ([16]byte{}) {
		s.byID[idKey{id, partition}] = p
	}
	return p
}

func (s *FetchSession) leave(p *FetchPart) {
	if k := (idKey{p.id, p.ask.Partition}); s.byID[k] == p {
		delete(s.byID, k)
	}
	if k := (nameKey{p.topic, p.ask.Partition}); s.byName[k] == p { // otherwise the topic was created again
		delete(s.byName, k)
	}
	p.of = nil
}

// Fill writes the session, its partitions and the removed partitions into a request. It reuses the
// memory of the request.
func (s *FetchSession) Fill(req *kmsg.FetchRequest) {
	req.SessionID, req.SessionEpoch = s.id, s.epoch
	req.Topics, req.ForgottenTopics = req.Topics[:0], req.ForgottenTopics[:0]
	full := s.epoch == 0
	for _, p := range s.parts {
		p.answer = nil
		if p.round != s.round {
			s.leave(p)
			if !full {
				forget(req, p)
			}
		}
	}
	for _, p := range s.next {
		if full || !p.unsaid {
			name(req, p)
		}
		p.unsaid = true
	}
	s.parts, s.next, s.amended = s.next, s.parts[:0], s.amended[:0]
	s.round++
}

func name(req *kmsg.FetchRequest, p *FetchPart) {
	topics := req.Topics
	if n := len(topics); n == 0 || topics[n-1].TopicID != p.id || topics[n-1].Topic != p.topic {
		if n < cap(topics) { // reuse the memory of the partitions from an earlier request
			topics = topics[:n+1]
			topics[n] = kmsg.FetchRequestTopic{Topic: p.topic, TopicID: p.id, Partitions: topics[n].Partitions[:0]}
		} else {
			topics = append(topics, kmsg.FetchRequestTopic{Topic: p.topic, TopicID: p.id})
		}
		req.Topics = topics
	}
	t := &topics[len(topics)-1]
	t.Partitions = append(t.Partitions, p.ask)
}

func forget(req *kmsg.FetchRequest, p *FetchPart) {
	list := req.ForgottenTopics
	if n := len(list); n == 0 || list[n-1].TopicID != p.id || list[n-1].Topic != p.topic {
		list = append(list, kmsg.FetchRequestForgottenTopic{Topic: p.topic, TopicID: p.id})
		req.ForgottenTopics = list
	}
	t := &list[len(list)-1]
	t.Partitions = append(t.Partitions, p.ask.Partition)
}

// The errors of fetch sessions (kerr has variables).
const (
	codeSessionNotFound     = 70
	codeInvalidSessionEpoch = 71
	codeSessionTopicID      = 106
)

// SessionError reports whether an error concerns only the fetch session. The next request is then a full
// one, which resolves the error.
func SessionError(code int16) bool {
	return code == codeSessionNotFound || code == codeInvalidSessionEpoch || code == codeSessionTopicID
}

// Answered handles the response to the last request. If it returns false, the response cannot be
// used, and the next request is a full one. This also happens if the response contains partitions that
// were not requested, or if the response to a full request lacks partitions.
func (s *FetchSession) Answered(resp *kmsg.FetchResponse) bool {
	full := s.epoch == 0
	switch {
	case resp.ErrorCode == codeSessionNotFound:
		s.id, s.epoch = 0, 0
		return false
	case resp.ErrorCode != 0 || !s.match(resp, full):
		s.epoch = 0 // this also closes the current session
		return false
	case resp.SessionID == 0:
		s.id, s.epoch = 0, 0
	case full:
		s.id, s.epoch = resp.SessionID, 1
	case s.epoch == 1<<31-1:
		s.epoch = 1
	default:
		s.epoch++
	}
	return true
}

// Open reports whether the broker has a session.
func (s *FetchSession) Open() bool { return s.id != 0 }

// End makes req the last request of the session. It contains no partitions.
func (s *FetchSession) End(req *kmsg.FetchRequest) {
	req.SessionID, req.SessionEpoch = s.id, -1
	s.id, s.epoch = 0, 0
}

// Failed is called when there is no response: the client does not know whether the broker got the
// request.
func (s *FetchSession) Failed() { s.epoch = 0 }

// match finds the partitions of a response.
func (s *FetchSession) match(resp *kmsg.FetchResponse, full bool) bool {
	n := 0
	s.answers = s.answers[:0]
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			rp := &t.Partitions[j]
			p := s.find(resp.Version, t, rp.Partition, n)
			if p == nil {
				return false
			}
			if p.answer == nil {
				n++
				s.answers = append(s.answers, p)
			}
			p.answer = rp
			if p.hw, p.logStart = rp.HighWatermark, rp.LogStartOffset; rp.ErrorCode != 0 {
				p.hw, p.logStart = -1, -1
			}
		}
	}
	return !full || n == len(s.parts)
}

// find first checks the position of the partition in the request, because most responses have the
// same order.
func (s *FetchSession) find(version int16, t *kmsg.FetchResponseTopic, partition int32, at int) *FetchPart {
	if version >= fetchTopicIDs {
		if at < len(s.parts) && s.parts[at].id == t.TopicID && s.parts[at].ask.Partition == partition {
			return s.parts[at]
		}
		return s.byID[idKey{t.TopicID, partition}]
	}
	return s.byName[nameKey{t.Topic, partition}]
}

// fetchTopicIDs is the first version of Fetch with topic ids instead of names.
const fetchTopicIDs = 13

// Take returns the partition's part of the last response. Call it once for each response. If the
// response does not contain the partition, nothing has changed: Take then fills rest with the last
// known values, without records, and returns rest.
func (p *FetchPart) Take(rest *kmsg.FetchResponseTopicPartition) *kmsg.FetchResponseTopicPartition {
	if a := p.answer; a != nil {
		p.answer = nil
		return a
	}
	*rest = kmsg.NewFetchResponseTopicPartition()
	rest.Partition, rest.HighWatermark, rest.LastStableOffset, rest.LogStartOffset = p.ask.Partition, p.hw, p.hw, p.logStart
	return rest
}
