package client

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// offsetsByName is the last version of OffsetCommit and OffsetFetch with topic names instead of
// ids. offsetsThatExpire is the last version of OffsetCommit with a retention time.
const (
	offsetsByName     = 9
	offsetsThatExpire = 4
)

// knowsTopics reports whether the metadata has the topics of all partitions. If not, it requests new
// metadata.
func (m *Member) knowsTopics(parts []TopicPartition) bool {
	for _, p := range parts {
		if t, _ := m.k.c.Topic(p.Topic); t.Partitions == 0 {
			m.k.c.RequestUpdate()
			return false
		}
	}
	return true
}

// committedOf returns the request for the committed offsets of new partitions. The coordinator
// responds with stable offsets only, so the member retries while a transaction is open (KIP-447).
func (m *Member) committedOf(parts []TopicPartition) *kmsg.OffsetFetchRequest {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Group, req.RequireStable = m.cfg.GroupID, true
	g := kmsg.NewOffsetFetchRequestGroup()
	g.Group = m.cfg.GroupID
	for _, p := range parts {
		if n := len(g.Topics); n == 0 || g.Topics[n-1].Topic != p.Topic {
			t := kmsg.NewOffsetFetchRequestGroupTopic()
			t.Topic = p.Topic
			g.Topics = append(g.Topics, t)
			old := kmsg.NewOffsetFetchRequestTopic()
			old.Topic = p.Topic
			req.Topics = append(req.Topics, old)
		}
		n := len(g.Topics) - 1
		g.Topics[n].Partitions = append(g.Topics[n].Partitions, p.Partition)
		req.Topics[n].Partitions = append(req.Topics[n].Partitions, p.Partition)
	}
	req.Groups = []kmsg.OffsetFetchRequestGroup{g}
	return req
}

// committed returns the offsets in the response, or an error if a partition is missing.
func committed(r *Reply, parts []TopicPartition) (offsets []GroupOffset, code int16) {
	offsets, code = offsetsOf(r)
	for _, p := range parts {
		if code == codeNone && !slices.ContainsFunc(offsets, func(o GroupOffset) bool { return o.TopicPartition == p }) {
			code = codeNetworkException
		}
	}
	return offsets, code
}

// offsetsOf reads a response of any version. The first error of a partition becomes the error of
// the response.
func offsetsOf(r *Reply) (offsets []GroupOffset, code int16) {
	resp, ok := r.Resp.(*kmsg.OffsetFetchResponse)
	if r.Err != nil || !ok {
		return nil, codeOf(r.Err)
	}
	add := func(topic string, partition int32, offset int64, epoch int32, c int16) {
		offsets = append(offsets, GroupOffset{TopicPartition: TopicPartition{Topic: topic, Partition: partition}, Offset: offset, LeaderEpoch: epoch})
		if code == codeNone {
			code = c
		}
	}
	code = resp.ErrorCode
	for i := range resp.Topics {
		for _, p := range resp.Topics[i].Partitions {
			add(resp.Topics[i].Topic, p.Partition, p.Offset, p.LeaderEpoch, p.ErrorCode)
		}
	}
	for i := range resp.Groups {
		g := &resp.Groups[i]
		if code == codeNone {
			code = g.ErrorCode
		}
		for j := range g.Topics {
			for _, p := range g.Topics[j].Partitions {
				add(g.Topics[j].Topic, p.Partition, p.Offset, p.LeaderEpoch, p.ErrorCode)
			}
		}
	}
	return offsets, code
}

// begin starts reading new partitions at their committed offsets. A lazy consumer has none yet.
func (m *Member) begin(given []TopicPartition, offsets []GroupOffset) {
	m.owned = append(m.owned, given...)
	slices.SortStableFunc(m.owned, ByTopic)
	turn, lazy := m.turn, m.k.poll.lazy()
	m.cfg.OnAssigned(given)
	for _, p := range given {
		if m.turn != turn || m.leaving != nil || !slices.Contains(m.owned, p) {
			return // the program has left the group in OnAssigned
		}
		if lazy {
			m.k.insert(p.Topic, p.Partition).moved(needsCommitted)
			m.k.soon()
		} else if !m.startAt(p, offsets) {
			return
		}
	}
	if m.turn == turn && m.leaving == nil {
		m.soon()
	}
}

// startAt sets the position of a partition from its committed offset, or by auto.offset.reset. It returns false if the member has failed.
func (m *Member) startAt(p TopicPartition, offsets []GroupOffset) bool {
	switch i := slices.IndexFunc(offsets, func(o GroupOffset) bool { return o.TopicPartition == p && o.Offset >= 0 }); {
	case i >= 0:
		m.k.assignAfter(p.Topic, p.Partition, offsets[i].Offset, offsets[i].LeaderEpoch)
	case m.k.cfg.AutoOffsetReset == ResetNone && !m.k.poll.used: // a program that polls may still seek
		m.failWith(fmt.Errorf("%v: %w", p, ErrNoOffset)) // NoOffsetForPartitionException
		return false
	default:
		m.k.AssignByPolicy(p.Topic, p.Partition)
	}
	return true
}

// fetchPositions reads the committed offsets of a lazy consumer's new partitions. As in Java, that follows OnAssigned, so an open
// transaction with offsets doesn't delay the callback (ConsumerCoordinator.initWithCommittedOffsetsIfNeeded).
func (m *Member) fetchPositions() {
	if m.positioning || m.ended {
		return
	}
	m.positioning = true
	var asked []*assignment
	var parts []TopicPartition
	for _, a := range m.k.parts {
		if a.state == needsCommitted {
			asked, parts = append(asked, a), append(parts, TopicPartition{Topic: a.topic, Partition: a.partition})
		}
	}
	m.Committed(parts, func(offsets []GroupOffset, err error) {
		m.positioning = false
		if err != nil && err != ErrTimeout {
			m.failWith(err)
			return
		}
		for i, a := range asked {
			if err == nil && a.state == needsCommitted {
				m.startAt(parts[i], offsets)
			}
		}
		m.k.soon()
	})
}

// commit is one call of Commit that has no result yet.
type commit struct {
	m        *Member
	req      *kmsg.OffsetCommitRequest
	done     func(again bool, err error)
	deadline clock.Instant
	fails    int
	unknown  bool // an attempt may have had an effect
	late     bool // an attempt without response may still reach the coordinator
	asking   bool
	timer    engine.Timer
}

// ErrCommitUnknown means that the offsets may have been committed or not.
type ErrCommitUnknown struct{ Err error }

func (e ErrCommitUnknown) Error() string {
	return "it is unknown whether the offsets were committed: " + e.Err.Error()
}

// Unwrap returns the reason.
func (e ErrCommitUnknown) Unwrap() error { return e.Err }

// Commit commits offsets and retries for default.api.timeout.ms. done is called in a later event.
// again reports that an attempt got no response. If that request is still in flight, it may commit
// these offsets once more, after later commits.
func (m *Member) Commit(offsets []GroupOffset, done func(again bool, err error)) {
	c := &commit{m: m, done: done, deadline: m.h.Now().Add(m.cfg.APITimeout)}
	c.timer.Class, c.timer.Fire = timers.OffsetCommit, func() { m.send(c) }
	c.req = kmsg.NewPtrOffsetCommitRequest()
	c.req.Group, c.req.Generation, c.req.MemberID, c.req.InstanceID = m.cfg.GroupID, m.generation, m.id, m.instance()
	for _, o := range offsets {
		if n := len(c.req.Topics); n == 0 || c.req.Topics[n-1].Topic != o.Topic {
			t := kmsg.NewOffsetCommitRequestTopic()
			t.Topic = o.Topic
			c.req.Topics = append(c.req.Topics, t)
		}
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset, p.LeaderEpoch = o.Partition, o.Offset, o.LeaderEpoch
		if o.Metadata != "" {
			p.Metadata = kmsg.StringPtr(o.Metadata)
		}
		t := &c.req.Topics[len(c.req.Topics)-1]
		t.Partitions = append(t.Partitions, p)
	}
	m.commits = append(m.commits, c)
	m.h.SetTimer(&c.timer, m.h.Now())
}

func (m *Member) send(c *commit) {
	if c.asking || !slices.Contains(m.commits, c) {
		return
	}
	left := c.deadline.Sub(m.h.Now())
	if left <= 0 {
		c.end(ErrTimeout)
		return
	}
	if m.coordinator < 0 {
		m.find()
		m.h.SetTimer(&c.timer, c.deadline)
		return
	}
	c.asking = true
	version := int16(offsetsByName)
	if m.cfg.OffsetRetention > 0 {
		c.req.RetentionTimeMillis, version = m.cfg.OffsetRetention.Ms(), offsetsThatExpire
	}
	m.c.submitCoordinator(m.coordinator, &call{req: c.req, timeout: min(m.k.cfg.RequestTimeout, left), max: version, done: func(r *Reply) {
		c.asking = false
		if slices.Contains(m.commits, c) {
			m.onCommitted(c, r)
		}
	}})
}

func (m *Member) onCommitted(c *commit, r *Reply) {
	code := codeOf(r.Err)
	if resp, ok := r.Resp.(*kmsg.OffsetCommitResponse); ok && r.Err == nil {
		for i := range resp.Topics {
			for _, p := range resp.Topics[i].Partitions {
				// Partitions have their own results: one may not exist, while the offsets of the others are stored.
				c.unknown = c.unknown || p.ErrorCode == codeNone
				if code == codeNone {
					code = p.ErrorCode
				}
			}
		}
	}
	c.late = c.late || r.Sent && r.Err != nil
	switch {
	case code == codeNone:
		c.end(nil)
	case m.lostCoordinator(code) || retriable(code) && code != kerr.RebalanceInProgress.Code:
		// A broker that is no longer the coordinator may have written the offsets before.
		c.unknown = c.unknown || r.Sent && (r.Err != nil || code == kerr.CoordinatorNotAvailable.Code || code == kerr.NotCoordinator.Code || m.c.mayHaveCommitted(code))
		m.h.SetTimer(&c.timer, m.h.Now().Add(backoff(m.k.cfg.RetryBackoff, m.k.cfg.RetryBackoffMax, c.fails, m.rng)))
		c.fails++
	default:
		c.end(kafkaError(code))
		m.protocol.commitFailed(c, code)
	}
}

func (c *commit) end(err error) {
	m := c.m
	m.commits = slices.DeleteFunc(m.commits, func(o *commit) bool { return o == c })
	m.h.StopTimer(&c.timer)
	if err != nil && c.unknown {
		err = ErrCommitUnknown{err}
	}
	c.done(c.late, err)
	if m.beforeJoin != nil && !m.ended {
		m.soon()
	}
}
