package share

import (
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
)

// The epochs of requests that open and close a session.
const (
	OpeningEpoch = 0
	ClosingEpoch = -1
)

// Session is the share session of one member at one broker.
type Session struct {
	group  *group
	member string
	epoch  int32 // of the next request
	closed bool
	list   []*subscription
	index  map[TP]*subscription
}

// subscription is a partition of a session.
type subscription struct {
	tp     TP
	topic  string // empty while the id is unknown
	report bool   // the next response contains it, also without records: it is new, or had an error
}

// Open opens a session, or returns nil if there are too many. It replaces an earlier session of the member,
// which keeps its locks.
func (m *Manager) Open(c *Conn, group, member string) *Session {
	g := m.group(group)
	if old := g.sessions[member]; old != nil {
		old.remove()
	}
	if m.free == 0 {
		g.forgetIfEmpty()
		return nil
	}
	s := &Session{group: g, member: member, epoch: 1, index: map[TP]*subscription{}}
	g.sessions[member], g.abandoned = s, false
	m.free--
	c.add(s)
	return s
}

// Continue returns the session of a request that does not open one, or the error code for the client.
func (m *Manager) Continue(group, member string, epoch int32) (*Session, int16) {
	var s *Session
	if g := m.groups[group]; g != nil {
		s = g.sessions[member]
	}
	switch {
	case epoch == OpeningEpoch, s != nil && epoch != s.epoch && epoch != ClosingEpoch:
		return nil, xkerr.InvalidShareSessionEpoch.Code
	case s == nil:
		return nil, xkerr.ShareSessionNotFound.Code
	}
	s.epoch = nextEpoch(s.epoch)
	return s, 0
}

func nextEpoch(epoch int32) int32 { return epoch%math.MaxInt32 + 1 }

// Update adds partitions to the session and removes others. Locks in a removed partition remain until they expire.
func (s *Session) Update(add, forget []TP) {
	for _, tp := range add {
		if s.index[tp] == nil {
			s.index[tp] = &subscription{tp: tp, report: true}
			s.list = append(s.list, s.index[tp])
		}
	}
	for _, tp := range forget {
		delete(s.index, tp)
	}
	if len(forget) > 0 {
		s.list = slices.DeleteFunc(s.list, func(x *subscription) bool { return s.index[x.tp] == nil })
	}
}

// Partitions returns the partitions of the session.
func (s *Session) Partitions() []TP {
	return xslices.Map(s.list, func(x *subscription) TP { return x.tp })
}

// LockDuration returns for how long the member has the records that it acquires.
func (s *Session) LockDuration() clock.Duration { return s.group.settings().LockDuration }

// Acknowledge makes acknowledgements that are valid (ValidAcks). It calls done once, possibly before it returns.
func (s *Session) Acknowledge(tp TP, acks []Ack, done func(state.Result)) {
	if p := s.group.partitions[tp]; p != nil {
		p.acknowledge(s.member, acks, done)
	} else {
		done(state.Failed(kerr.UnknownTopicOrPartition.Code))
	}
}

// Close ends the session and releases its records. Their deliveries still count.
func (s *Session) Close() {
	if s.closed {
		return
	}
	s.remove()
	for _, x := range s.list {
		if p := s.group.partitions[x.tp]; p != nil {
			p.settle(p.window.releaseAll(s.member, s.group.settings()), s.member, view.ShareClosed, func(state.Result) {})
		}
	}
}

func (s *Session) remove() {
	s.closed = true
	delete(s.group.sessions, s.member)
	s.group.m.free++
}
