package client

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/kafka/record"
	"trial/internal/kafka/xkerr"
)

// shareSession is the share session with one broker (ShareSessionHandler). It has one request in flight at a time.
type shareSession struct {
	node     int32
	epoch    int32 // of the next request
	parts    []sharePartition
	acks     []*shareAcks // not sent yet
	inFlight bool
	fails    int
	retryAt  clock.Instant
}

// The epochs of requests that open and close a share session.
const (
	sessionOpens  = 0
	sessionCloses = -1
)

// session returns the session with a broker, and makes it if necessary.
func (k *ShareConsumer) session(node int32) *shareSession {
	i := slices.IndexFunc(k.sessions, func(s *shareSession) bool { return s.node == node })
	if i < 0 {
		i, k.sessions = len(k.sessions), append(k.sessions, &shareSession{node: node})
	}
	return k.sessions[i]
}

func (s *shareSession) free(now clock.Instant) bool { return !s.inFlight && !now.Before(s.retryAt) }

// send sends a request of the session.
func (k *ShareConsumer) send(s *shareSession, req kmsg.Request, done func(*Reply)) {
	s.inFlight = true
	k.c.Do(s.node, req, func(r *Reply) {
		s.inFlight = false
		done(r)
		k.soon()
	})
}

// advance sets the next epoch after a request has ended with this error.
func (s *shareSession) advance(r *Reply, code int16) {
	switch {
	case r.Err != nil, code == xkerr.ShareSessionNotFound.Code, code == xkerr.InvalidShareSessionEpoch.Code, code == xkerr.ShareSessionLimitReached.Code:
		s.epoch = sessionOpens
	default:
		s.epoch = s.epoch%math.MaxInt32 + 1
	}
}

func (k *ShareConsumer) backOff(s *shareSession) {
	s.retryAt = k.h.Now().Add(backoff(k.cfg.RetryBackoff, k.cfg.RetryBackoffMax, s.fails, k.rng))
	s.fails++
}

// sendFetches sends a fetch to each free broker that leads assigned partitions or has acknowledgements due. In
// record-limit mode only one broker at a time is asked for records.
func (k *ShareConsumer) sendFetches() {
	assigned, now := k.member.assigned, k.h.Now()
	leaders := make([]int32, len(assigned))
	chosen, first := int32(-1), k.turn
	for n := range assigned {
		i := (first + n) % len(assigned)
		leader, _, ok := k.c.Leader(assigned[i].name, assigned[i].partition)
		if !ok {
			leader = -1
			k.c.RequestUpdate()
		} else if k.session(leader).free(now) && k.c.Ready(leader) && k.cfg.RecordLimit && !k.acquiring && chosen < 0 {
			chosen, k.turn = leader, i+1
		}
		leaders[i] = leader
	}
	for _, s := range k.sessions {
		if !s.free(now) {
			continue
		}
		var parts []sharePartition
		for i, p := range assigned {
			if leaders[i] == s.node {
				parts = append(parts, p)
			}
		}
		acks, acquires := k.sendable(s, nil), !k.cfg.RecordLimit || s.node == chosen
		if len(acks) > 0 || len(parts) > 0 && (acquires || !slices.Equal(parts, s.parts)) && k.c.Ready(s.node) {
			k.fetch(s, parts, acks, acquires)
		}
	}
}

// fetch sends a ShareFetch with the changes of the session. A request that renews locks acquires nothing (KIP-1222).
func (k *ShareConsumer) fetch(s *shareSession, parts []sharePartition, acks []*shareAcks, acquires bool) {
	req := kmsg.NewPtrShareFetchRequest()
	req.GroupID, req.MemberID, req.ShareSessionEpoch, req.IsRenewAck = &k.cfg.GroupID, &k.member.id, s.epoch, renews(acks)
	req.MaxBytes = 0
	if acquires && !req.IsRenewAck {
		req.MaxWaitMillis, req.MinBytes, req.MaxBytes = int32(k.cfg.FetchMaxWait.Ms()), k.cfg.FetchMinBytes, k.cfg.FetchMaxBytes
		req.MaxRecords = int32(min(k.cfg.MaxPollRecords, math.MaxInt32))
		req.BatchSize = req.MaxRecords
	}
	if k.cfg.RecordLimit {
		req.ShareAcquireMode, k.acquiring = 1, k.acquiring || acquires
	}
	if s.epoch == sessionOpens {
		s.parts = nil
	}
	for _, p := range parts {
		if !slices.Contains(s.parts, p) {
			fetchEntry(req, p.idPartition)
		}
	}
	for _, a := range acks {
		entry := fetchEntry(req, a.idPartition)
		for _, b := range a.batches() {
			entry.AcknowledgementBatches = append(entry.AcknowledgementBatches, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch(b))
		}
		if !slices.Contains(s.parts, a.sharePartition) { // the broker adds each partition of a request to the session
			s.parts = append(s.parts, a.sharePartition)
		}
	}
	for _, p := range s.parts {
		if !slices.Contains(parts, p) {
			req.ForgottenTopicsData = append(req.ForgottenTopicsData, kmsg.ShareFetchRequestForgottenTopicsData{TopicID: p.topic, Partitions: []int32{p.partition}})
		}
	}
	s.parts = parts
	k.send(s, req, func(r *Reply) {
		k.acquiring = k.acquiring && !acquires
		k.onFetched(s, acks, r)
	})
}

// fetchEntry returns the entry of a partition in a request, and adds it if necessary.
func fetchEntry(req *kmsg.ShareFetchRequest, p idPartition) *kmsg.ShareFetchRequestTopicPartition {
	i := slices.IndexFunc(req.Topics, func(t kmsg.ShareFetchRequestTopic) bool { return t.TopicID == p.topic })
	if i < 0 {
		i, req.Topics = len(req.Topics), append(req.Topics, kmsg.ShareFetchRequestTopic{TopicID: p.topic})
	}
	t := &req.Topics[i]
	j := slices.IndexFunc(t.Partitions, func(e kmsg.ShareFetchRequestTopicPartition) bool { return e.Partition == p.partition })
	if j < 0 {
		j, t.Partitions = len(t.Partitions), append(t.Partitions, kmsg.ShareFetchRequestTopicPartition{Partition: p.partition})
	}
	return &t.Partitions[j]
}

func (k *ShareConsumer) onFetched(s *shareSession, acks []*shareAcks, r *Reply) {
	resp, _ := r.Resp.(*kmsg.ShareFetchResponse)
	code, err := codeOf(r.Err), r.Err
	if resp != nil {
		code, err = resp.ErrorCode, kafkaError(resp.ErrorCode)
	}
	if s.advance(r, code); err != nil {
		k.h.Probe("client.share.fetch-failed")
		k.backOff(s)
		k.completeAll(acks, err)
		return
	}
	for _, n := range resp.NodeEndpoints {
		k.c.addBroker(n.NodeID, address(n.Host, n.Port))
	}
	failed, acquired := false, false
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			id := idPartition{t.TopicID, p.Partition}
			if a := takeAcks(&acks, id); a != nil {
				k.complete(a, kafkaError(p.AcknowledgeErrorCode))
			}
			switch at := slices.IndexFunc(s.parts, func(x sharePartition) bool { return x.idPartition == id }); {
			case at < 0:
			case p.ErrorCode != codeNone:
				failed = !k.onPartitionError(s.parts[at], p) || failed
			case len(p.AcquiredRecords) > 0:
				k.fetchMore, acquired = false, true
				k.decode(s.node, s.parts[at], p)
			}
		}
	}
	k.completeAll(acks, xkerr.InvalidRecordState) // the response lacks them
	if failed && !acquired {
		k.backOff(s)
	} else {
		s.fails = 0
	}
}

// onPartitionError handles an error as ShareFetchCollector does, and reports whether it has named a new leader.
func (k *ShareConsumer) onPartitionError(part sharePartition, p *kmsg.ShareFetchResponseTopicPartition) bool {
	if k.followLeader(part, p.ErrorCode, p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch) {
		return true
	}
	if staleMetadata(p.ErrorCode) || p.ErrorCode == codeOffsetNotAvailable {
		k.c.RequestUpdate()
	} else if p.ErrorCode != codeUnknownServerError {
		k.c.later(func() { k.report(kafkaError(p.ErrorCode), false) })
	}
	return false
}

// followLeader applies the CurrentLeader of a response (KIP-951), and reports whether it is new.
func (k *ShareConsumer) followLeader(p sharePartition, code int16, leader, epoch int32) bool {
	t := k.c.topic(p.name)
	return (code == codeNotLeader || code == codeFencedLeaderEpoch) && t != nil && t.id == p.topic && k.c.hint(t, p.partition, leader, epoch)
}

// decode adds the acquired records of a partition to the fetched ones (ShareCompletedFetch). The batches may have other
// records, too. An acquired offset without a record is a gap. The records of a corrupt batch are rejected.
func (k *ShareConsumer) decode(node int32, part sharePartition, p *kmsg.ShareFetchResponseTopicPartition) {
	ranges := p.AcquiredRecords
	next := ranges[0].FirstOffset
	// add adds the next acquired offset.
	add := func() *ShareRecord {
		r := &ShareRecord{Record: Record{Topic: part.name, TopicID: part.topic, Partition: part.partition, Offset: next}, DeliveryCount: ranges[0].DeliveryCount, node: node}
		k.fetched = append(k.fetched, r)
		if next++; next > ranges[0].LastOffset {
			if ranges = ranges[1:]; len(ranges) > 0 {
				next = ranges[0].FirstOffset
			}
		}
		return r
	}
	skipTo := func(offset int64, how Acknowledgement) {
		for len(ranges) > 0 && next < offset {
			r := add()
			r.internal, r.acked, r.ack = true, true, how
		}
	}
	for data := bytes.Clone(p.Records); len(ranges) > 0; {
		b, rest, err := record.Next(data)
		if errors.Is(err, record.ErrShort) {
			break
		} else if err != nil { // without the offsets of the batch nothing can be acknowledged, so the locks expire
			k.c.later(func() { k.report(&CorruptError{err}, false) })
			return
		}
		data = rest
		records, err := readBatch(b)
		if err != nil {
			skipTo(b.BaseOffset(), gap)
			skipTo(b.NextOffset(), Reject)
			k.c.later(func() { k.report(&CorruptError{err}, false) })
		}
		for i, in := range records {
			if skipTo(in.Offset, gap); len(ranges) > 0 && next == in.Offset {
				r := add()
				r.LeaderEpoch, r.TimestampMs, r.Key, r.Value, r.Headers = b.LeaderEpoch(), in.Timestamp, in.Key, in.Value, in.Headers()
				r.midBatch = i < len(records)-1 && len(ranges) > 0 && next <= b.LastOffset()
			}
		}
	}
	skipTo(math.MaxInt64, gap)
}

// readBatch returns the records of a batch that an application can read.
func readBatch(b record.Batch) (records []record.Record, err error) {
	if err := b.Check(); err != nil || b.Control() {
		return nil, err
	}
	plain, err := b.Records(nil)
	it := b.Walk(plain)
	for more := err == nil; more; {
		var r record.Record
		if more, err = it.Next(&r); more {
			records = append(records, r)
		}
	}
	if err != nil {
		return nil, err
	}
	return records, nil
}
