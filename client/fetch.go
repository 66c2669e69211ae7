package client

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/kafka/wire"
)

// fetchTopicIDs is the first version of Fetch that names topics by id.
const fetchTopicIDs = 13

// fetchSession is the fetch session with one broker.
type fetchSession struct {
	wire.FetchSession
	node int32

	inFlight bool
	round    uint64 // counts the requests for which the consumer looked at all partitions

	// last has the partitions of the last request, if the next one may have the same. This is so until reviewAt, and
	// as long as Consumer.changes is equal to changes.
	last     *fetchCall
	reviewAt clock.Instant
	changes  uint64
}

// fetching reports whether a request with the partition is in flight.
func (a *assignment) fetching() bool {
	return a.session != nil && a.session.inFlight && a.round == a.session.round
}

// session returns the session with a broker, and makes it if necessary.
func (k *Consumer) session(node int32) *fetchSession {
	for _, s := range k.sessions {
		if s.node == node {
			return s
		}
	}
	s := &fetchSession{node: node}
	k.sessions = append(k.sessions, s)
	return s
}

// endSessions closes the fetch sessions of brokers that can get a request at once. The other
// sessions expire.
func (k *Consumer) endSessions() {
	for _, s := range k.sessions {
		if n := k.c.broker(s.node); n != nil && s.Open() && n.ready(k.h.Now()) {
			req := kmsg.NewPtrFetchRequest()
			req.ReplicaID = consumerReplicaID
			s.End(req)
			k.c.submit(s.node, &call{req: req, done: func(*Reply) {}, timeout: k.cfg.RequestTimeout, max: -1})
		}
	}
}

// fetchCall is one Fetch request in flight. When it has ended, the next request uses its memory.
type fetchCall struct {
	k          *Consumer
	node       int32
	session    *fetchSession
	partitions []fetchPartition
	active     []int // indexes of the partitions that may have changed since the request before
	call       call
	req        kmsg.FetchRequest
	resp       kmsg.FetchResponse
}

// newFetch returns a call without partitions.
func (k *Consumer) newFetch() *fetchCall {
	if n := len(k.freeFetches); n > 0 {
		f := k.freeFetches[n-1]
		k.freeFetches = k.freeFetches[:n-1]
		return f
	}
	f := &fetchCall{k: k}
	f.call = call{req: &f.req, resp: &f.resp, done: f.onReply}
	return f
}

// recycle keeps the memory of a call that has ended. Nothing refers to its response any more.
func (f *fetchCall) recycle() {
	if f.k.cfg.OnFetch != nil && !f.k.cfg.ReuseFetches {
		f.partitions = nil // the program may keep the Fetch
	}
	clear(f.partitions)
	f.partitions, f.active = f.partitions[:0], f.active[:0]
	f.k.freeFetches = append(f.k.freeFetches, f)
}

// fetchPartition is one partition of a fetch request.
type fetchPartition struct {
	a    *assignment
	part *wire.FetchPart
	gen  int64
	info Fetch
}

// fetchFrom sends a Fetch request for all partitions that are read from a broker. It waits until
// the data of the last response is delivered: otherwise partitions would leave and enter the fetch
// session all the time (KAFKA-17182).
func (k *Consumer) fetchFrom(n *node) {
	if n.removed || k.closed || k.poll.idle() {
		return
	}
	if s := k.session(n.id); s.inFlight || k.fetchAgain(s) {
		return
	}
	var f *fetchCall
	k.turn++
	changes := k.changes
	now := k.h.Now()
	next := k.turn % max(len(k.parts), 1)
	for range k.parts {
		a := k.parts[next]
		if next++; next == len(k.parts) {
			next = 0
		}
		if a.state != fetchable || a.paused || now.Before(a.retryAt) {
			continue
		}
		leader, epoch, ok := k.leaderOf(a)
		if !ok || k.readFrom(a, leader) != n.id {
			continue
		}
		if a.fetching() { // from its earlier leader
			k.changes++
			continue
		}
		if a.completed != nil {
			if f != nil {
				f.recycle()
			}
			return
		}
		if f == nil {
			if !k.c.Ready(n.id) {
				return
			}
			f = k.newFetch()
			f.node = n.id
		}
		f.partitions = append(f.partitions, fetchPartition{a: a, gen: a.gen, info: Fetch{
			Topic: a.topic, TopicID: a.id, Partition: a.partition, Offset: a.offset, LeaderEpoch: epoch,
			FromFollower: leader != n.id,
		}})
	}
	if f != nil {
		k.sendFetch(f, changes)
	}
}

// sendFetch sends a request. changes is Consumer.changes before its partitions were chosen.
func (k *Consumer) sendFetch(f *fetchCall, changes uint64) {
	req := &f.req
	req.Default()
	req.ReplicaID, req.Rack = consumerReplicaID, k.cfg.Rack
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes = int32(k.cfg.FetchMaxWait.Ms()), k.cfg.FetchMinBytes, k.cfg.FetchMaxBytes
	if k.cfg.ReadCommitted {
		req.IsolationLevel = 1
	}
	f.session = k.session(f.node)
	max := int16(-1)
	f.session.round++
	for i := range f.partitions {
		s := &f.partitions[i]
		s.a.session, s.a.round = f.session, f.session.round
		if s.info.TopicID == (TopicID{}) {
			max = fetchTopicIDs - 1
		}
		rp := k.parameters(s)
		s.part = f.session.Ask(s.a.lastFetch, s.info.Topic, s.info.TopicID, &rp)
		s.a.lastFetch, f.active = s.part, append(f.active, i)
	}
	f.session.Fill(req)
	f.session.reviewAt, f.session.changes = 0, changes
	if k.checked == k.c.version && (k.cfg.OnFetch == nil || k.cfg.ReuseFetches) && (len(f.partitions) >= wire.LargeSession || k.siteAmend.Hit()) {
		f.session.reviewAt = k.h.Now().Add(clock.Ms(wire.ReviewMs))
	}
	f.call.max = max
	f.submit()
}

// parameters returns a partition of a request, and reports it to the program.
func (k *Consumer) parameters(s *fetchPartition) kmsg.FetchRequestTopicPartition {
	rp := kmsg.NewFetchRequestTopicPartition()
	rp.Partition, rp.FetchOffset, rp.CurrentLeaderEpoch = s.info.Partition, s.info.Offset, s.info.LeaderEpoch
	rp.LastFetchedEpoch, rp.LogStartOffset, rp.PartitionMaxBytes = -1, -1, k.cfg.MaxPartitionFetchBytes
	if k.cfg.OnFetch != nil {
		k.cfg.OnFetch(&s.info)
	}
	return rp
}

func (f *fetchCall) submit() {
	f.session.inFlight = true
	f.call.timeout, f.call.deadline = f.k.cfg.RequestTimeout, 0
	f.k.c.submit(f.node, &f.call)
}

// fetchAgain sends a request with the partitions of the last one, and looks only at the active ones. It
// returns false if the consumer must look at all partitions.
func (k *Consumer) fetchAgain(s *fetchSession) bool {
	f := s.last
	if f == nil {
		return false
	}
	if k.h.Now() >= s.reviewAt || s.changes != k.changes || k.checked != k.c.version || !s.Incremental() {
		s.last = nil
		f.recycle()
		return false
	}
	if slices.ContainsFunc(f.active, func(i int) bool { return f.partitions[i].a.completed != nil }) || !k.c.Ready(s.node) {
		return true
	}
	for _, i := range f.active {
		p := &f.partitions[i]
		was := &p.info
		p.info = Fetch{Topic: was.Topic, TopicID: was.TopicID, Partition: was.Partition, Offset: p.a.offset, LeaderEpoch: was.LeaderEpoch, FromFollower: was.FromFollower}
		rp := k.parameters(p)
		s.Amend(p.part, &rp)
	}
	s.last = nil
	s.FillAmended(&f.req)
	f.submit()
	return true
}

// onReply passes the response to the partitions of the request.
func (f *fetchCall) onReply(r *Reply) {
	k := f.k
	f.session.inFlight = false
	resp, _ := r.Resp.(*kmsg.FetchResponse)
	fr := k.newResponseBuffer()
	usable := false
	if resp == nil {
		f.session.Failed()
	} else {
		usable = f.session.Answered(resp)
		fr.buf = r.take()
		for i := range resp.Brokers {
			b := &resp.Brokers[i]
			k.c.addBroker(b.NodeID, address(b.Host, b.Port))
		}
	}
	visited := f.active[:0]
	if usable {
		visited = f.session.Answers(f.active)
	} else {
		for i := range f.partitions {
			visited = append(visited, i)
		}
	}
	f.active = visited[:0]
	for _, i := range visited {
		if !k.closed {
			s := &f.partitions[i]
			var p *kmsg.FetchResponseTopicPartition
			if usable {
				p = s.part.Take(&k.rest)
			}
			if p != &k.rest {
				f.active = append(f.active, i)
			}
			k.onPartition(s, r, resp, p, fr)
		}
	}
	if usable && k.h.Now() < f.session.reviewAt {
		f.session.last = f
	} else {
		f.recycle()
	}
	k.unref(fr)
	if !k.closed {
		k.deliver()
	}
}

// onPartition handles one partition of a fetch response.
func (k *Consumer) onPartition(s *fetchPartition, r *Reply, resp *kmsg.FetchResponse, p *kmsg.FetchResponseTopicPartition, fr *responseBuffer) {
	a := s.a
	s.info.Done = true
	switch {
	case resp == nil:
		s.info.Err, s.info.Code = r.Err, codeOf(r.Err)
	case resp.ErrorCode != codeNone:
		s.info.Code = resp.ErrorCode
	case p == nil:
		s.info.Code = codeNetworkException // the response lacks the partition
	default:
		s.info.Code, s.info.HighWatermark, s.info.LogStart = p.ErrorCode, p.HighWatermark, p.LogStartOffset
		s.info.Redirected = p.PreferredReadReplica >= 0
	}
	if s.info.Err == nil && s.info.Code != codeNone {
		s.info.Err = kafkaError(s.info.Code)
	}
	// A response can be used only if the position has not changed since the request (KAFKA-9840).
	s.info.Stale = a.gen != s.gen || a.state != fetchable || a.offset != s.info.Offset
	if k.cfg.OnFetch != nil {
		k.cfg.OnFetch(&s.info)
	}
	switch {
	case k.closed:
	case s.info.Stale:
		k.h.Probe("client.fetch.stale")
	case s.info.Code != codeNone:
		k.onFetchError(a, s, p)
	case p.PreferredReadReplica >= 0:
		a.fails = 0
		k.preferred(a, p.PreferredReadReplica)
	case len(p.RecordBatches) > 0:
		a.fails = 0
		a.completed = newCompletedFetch(a, p, fr, k.cfg.ReadCommitted)
	default:
		a.fails = 0
	}
}

// onFetchError handles an error as FetchCollector.handleInitializeErrors does.
func (k *Consumer) onFetchError(a *assignment, s *fetchPartition, p *kmsg.FetchResponseTopicPartition) {
	k.changes++
	if s.info.Code != codeUnknownLeaderEpoch && a.backToLeader() && s.info.Code == codeOffsetOutOfRange {
		return // a follower may lag: the next request goes to the leader
	}
	if s.info.Code == codeOffsetOutOfRange && k.poll.used && k.cfg.AutoOffsetReset == ResetNone { // each poll fails until a Seek
		k.backOff(a)
		k.report(a, fmt.Errorf("%s-%d@%d: %w: %w", a.topic, a.partition, a.offset, ErrNoOffset, s.info.Err))
		return
	}
	if s.info.Code == codeOffsetOutOfRange {
		k.h.Probe("client.fetch.out-of-range")
		k.lostPosition(a, history.WhyReset, ErrNoOffset)
		a.resetEpoch, a.resetLagging = s.info.LeaderEpoch, s.info.FromFollower
		return
	}
	if wire.SessionError(s.info.Code) && a.fails == 0 {
		k.h.Probe("client.fetch.session-lost")
		a.fails++ // the next such error leads to a back-off
		return
	}
	hinted := p != nil && k.c.hint(k.c.topic(a.topic), a.partition, p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch)
	if hinted {
		return // the new leader is known: no reason to wait
	}
	k.backOff(a)
	k.c.meta.request()
	if !retriable(s.info.Code) || s.info.Code == codeCorruptMessage {
		k.report(a, s.info.Err)
	}
}
