package control

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine/kafka/control/image"
)

// session is the heartbeat state of a broker in the active controller (BrokerHeartbeatManager).
// It is not in the log: a new controller starts a new session for each broker.
type session struct {
	id                       int32
	lastContact              clock.Instant // time of the last heartbeat
	metadataOffset           int64         // the last metadata offset that the broker has applied
	controlledShutdownOffset int64         // in controlled shutdown: offset of the last change that moved its leaderships; else -1
	shutdownAllowed          bool          // the response allowed the shutdown: another incarnation may register at once
}

// sessions are sorted by broker id.
type sessions struct{ all []session }

func (s *sessions) idx(id int32) (int, bool) {
	return slices.BinarySearchFunc(s.all, id, func(x session, id int32) int { return cmp.Compare(x.id, id) })
}

// noContact means "never": it is before the start of every valid session.
const noContact clock.Instant = -1 << 62

func (s *sessions) reset(brokers []*image.Broker, now clock.Instant) {
	s.all = s.all[:0]
	for _, b := range brokers {
		n := session{id: b.ID, lastContact: now, metadataOffset: -1, controlledShutdownOffset: -1}
		if b.Fenced { // its session has expired, or it will send a heartbeat soon: another incarnation need not wait
			n.lastContact = noContact
		}
		s.all = append(s.all, n)
	}
}

// open replaces the session of a broker. The new one is valid only from the first heartbeat on
// (BrokerHeartbeatTracker), so a process that dies before that doesn't delay the next one.
func (s *sessions) open(id int32) {
	i, ok := s.idx(id)
	if !ok {
		s.all = slices.Insert(s.all, i, session{})
	}
	s.all[i] = session{id: id, lastContact: noContact, metadataOffset: -1, controlledShutdownOffset: -1}
}

func (s *sessions) remove(id int32) {
	if i, ok := s.idx(id); ok {
		s.all = slices.Delete(s.all, i, i+1)
	}
}

// of returns a broker's session, or nil. The pointer is valid until the next open or drop.
func (s *sessions) of(id int32) *session {
	if i, ok := s.idx(id); ok {
		return &s.all[i]
	}
	return nil
}

// valid reports whether the broker sent a heartbeat within the timeout.
func (s *sessions) valid(id int32, now clock.Instant, timeout clock.Duration) bool {
	x := s.of(id)
	return x != nil && !x.shutdownAllowed && now.Sub(x.lastContact) <= timeout
}

// lowestActive is the lowest metadata offset among unfenced brokers that are not shutting down.
// Without such brokers it is the maximum of int64.
func (s *sessions) lowestActive(im *image.Image) int64 {
	lowest := int64(1<<63 - 1)
	for i := range s.all {
		if im.Broker(s.all[i].id).Active() {
			lowest = min(lowest, s.all[i].metadataOffset)
		}
	}
	return lowest
}
