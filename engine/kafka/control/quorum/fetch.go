package quorum

import (
	"errors"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/timers"
)

// waitingFetch is a fetch that waits for new records or for a higher high watermark.
type waitingFetch struct {
	c      Responder
	req    *kmsg.FetchRequest
	offset int64
	known  int64 // the replica's high watermark
	timer  engine.Timer
}

// maxObservers limits how many observers a leader keeps state for.
const maxObservers = 1000

// observerAge is the time without a fetch after which the leader removes an observer
// (LeaderState).
const observerAge = 5 * clock.Minute

// onFetchRequest handles a fetch of the metadata log (handleFetchRequest).
func (m *Member) onFetchRequest(c Responder, req *kmsg.FetchRequest) {
	if req.ClusterID != nil && !m.sameCluster(req.ClusterID) {
		resp := req.ResponseKind().(*kmsg.FetchResponse)
		resp.ErrorCode = kerr.InconsistentClusterID.Code
		c.Respond(resp)
		return
	}
	p := &req.Topics[0].Partitions[0]
	if code := m.notLeading(p.CurrentLeaderEpoch); code != 0 {
		m.rejectFetch(c, req, code)
		return
	}
	if p.FetchOffset < 0 || p.LastFetchedEpoch < 0 || p.LastFetchedEpoch > m.epoch {
		m.rejectFetch(c, req, kerr.InvalidRequest.Code)
		return
	}
	who := m.replicaStateOf(ReplicaKey{replicaOf(req), p.ReplicaDirectoryID})
	now := m.h.Now()
	before := who.fetched
	who.fetched, who.hasFetched = now, true
	switch v := m.validate(p.FetchOffset, p.LastFetchedEpoch); {
	case v.snapshot != nil:
		resp, part := m.fetchResponse(req)
		part.SnapshotID.EndOffset, part.SnapshotID.Epoch = v.snapshot.End, v.snapshot.Epoch
		c.Respond(resp)
		return
	case v.diverges:
		resp, part := m.fetchResponse(req)
		part.DivergingEpoch.Epoch, part.DivergingEpoch.EndOffset = v.epoch, v.end
		c.Respond(resp)
		return
	}
	who.updateFetchState(p.FetchOffset, m.log.End(), now, before)
	m.updateHW()
	known := int64(math.MaxInt64) // a replica with an older version gets the high watermark with the next response only
	if req.Version >= 18 {
		known = p.HighWatermark
	}
	w := &waitingFetch{c: c, req: req, offset: p.FetchOffset, known: known}
	if m.ready(w) || req.MaxWaitMillis <= 0 {
		m.respondToFetch(w)
		return
	}
	w.timer.Class, w.timer.Fire, w.timer.Parks = timers.FetchPurgatory, func() { m.expire(w) }, replicaOf(req) >= 0
	m.leading.waitingFetches = append(m.leading.waitingFetches, w)
	m.h.SetTimer(&w.timer, now.Add(min(clock.Ms(int64(req.MaxWaitMillis)), m.cfg.FetchMaxWait)))
}

// fetchesMetadata reports whether a fetch is for the metadata log only.
func fetchesMetadata(req *kmsg.FetchRequest) bool {
	if len(req.Topics) != 1 || len(req.Topics[0].Partitions) != 1 || req.Topics[0].Partitions[0].Partition != 0 {
		return false
	}
	if req.Version >= 13 {
		return req.Topics[0].TopicID == TopicID
	}
	return req.Topics[0].Topic == TopicName
}

func replicaOf(req *kmsg.FetchRequest) int32 {
	if req.Version >= 15 {
		return req.ReplicaState.ID
	}
	return req.ReplicaID
}

// replicaStateOf returns the state of a replica. It creates one for a new observer, and for a
// consumer, which has no replica id.
func (m *Member) replicaStateOf(k ReplicaKey) *replicaState {
	for _, v := range m.leading.voters {
		if v.matches(k) {
			m.updateCheckQuorum(v)
			return v
		}
	}
	if k.ID < 0 {
		return &replicaState{}
	}
	for _, o := range m.leading.observers {
		if o.ReplicaKey == k {
			return o
		}
	}
	now := m.h.Now()
	m.leading.observers = slices.DeleteFunc(m.leading.observers, func(o *replicaState) bool { return now.Sub(o.fetched) > observerAge && o.ID != m.cfg.NodeID })
	if len(m.leading.observers) >= maxObservers {
		return &replicaState{}
	}
	o := &replicaState{ReplicaKey: k, end: -1}
	m.leading.observers = append(m.leading.observers, o)
	return o
}

func (m *Member) ready(w *waitingFetch) bool {
	return m.log.End() > w.offset || m.hw > w.known
}

// completeFetches responds to the waiting fetches that now have new records or a higher high
// watermark.
func (m *Member) completeFetches() {
	if !m.Leading() || len(m.leading.waitingFetches) == 0 {
		return
	}
	parked := m.leading.waitingFetches
	m.leading.waitingFetches = nil
	for _, w := range parked {
		if m.ready(w) {
			m.h.StopTimer(&w.timer)
			m.respondToFetch(w)
		} else {
			m.leading.waitingFetches = append(m.leading.waitingFetches, w)
		}
	}
}

func (m *Member) expire(w *waitingFetch) {
	if i := slices.Index(m.leading.waitingFetches, w); i >= 0 {
		m.leading.waitingFetches = slices.Delete(m.leading.waitingFetches, i, i+1)
		m.respondToFetch(w)
	}
}

// respondToFetch responds to a fetch with the available records.
func (m *Member) respondToFetch(w *waitingFetch) {
	if m.log.End() <= w.offset {
		resp, _ := m.fetchResponse(w.req)
		w.c.Respond(resp)
		return
	}
	size := min(int(w.req.MaxBytes), int(w.req.Topics[0].Partitions[0].PartitionMaxBytes), maxFetchBytes)
	s, err := m.log.Locate(w.offset, size, m.log.End(), true)
	if err != nil {
		m.rejectFetch(w.c, w.req, kerr.OffsetOutOfRange.Code)
		return
	}
	term := m.term
	buf := make([]byte, s.Len)
	m.log.ReadChecked(s, buf, func(n int, err error) {
		if !m.running {
			return
		}
		if errors.Is(err, plog.ErrDamaged) {
			// No replica can fetch past this offset while this node leads. At its next start
			// the node truncates the log there and fetches the rest from the others.
			m.rejectFetch(w.c, w.req, kerr.KafkaStorageError.Code)
			m.fatal(err)
			return
		}
		if term != m.term {
			m.rejectFetch(w.c, w.req, kerr.NotLeaderForPartition.Code)
			return
		}
		if err != nil || n != len(buf) {
			m.rejectFetch(w.c, w.req, kerr.KafkaStorageError.Code)
			return
		}
		resp, p := m.fetchResponse(w.req)
		p.RecordBatches = buf
		w.c.Respond(resp)
	})
}

// fetchMemory is used again for each fetch request of this node, and for each of its responses.
type fetchMemory struct {
	request   kmsg.FetchRequest
	response  kmsg.FetchResponse
	topic     [1]kmsg.FetchResponseTopic
	partition [1]kmsg.FetchResponseTopicPartition
}

// fetchResponse returns a response without error or records, and a pointer to its partition. They are
// valid until the next call.
func (m *Member) fetchResponse(req *kmsg.FetchRequest) (*kmsg.FetchResponse, *kmsg.FetchResponseTopicPartition) {
	f := &m.fetches
	p := &f.partition[0]
	*p = kmsg.NewFetchResponseTopicPartition()
	p.HighWatermark, p.LogStartOffset, p.RecordBatches = m.hw, m.log.Start(), []byte{}
	p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = m.Leader(), m.toldEpoch()
	f.topic[0] = kmsg.FetchResponseTopic{Topic: TopicName, TopicID: TopicID, Partitions: f.partition[:]}
	f.response = kmsg.FetchResponse{Version: req.Version, Topics: f.topic[:]}
	return &f.response, p
}

func (m *Member) rejectFetch(c Responder, req *kmsg.FetchRequest, code int16) {
	m.h.Probe("quorum.fetch.rejected")
	resp, p := m.fetchResponse(req)
	p.ErrorCode, p.HighWatermark = code, -1
	if host, port, known := m.endpoint(); known {
		resp.Brokers = append(resp.Brokers, kmsg.FetchResponseBroker{NodeID: m.Leader(), Host: host, Port: int32(port)})
	}
	c.Respond(resp)
}
