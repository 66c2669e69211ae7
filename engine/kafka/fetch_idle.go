package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/internal/session"
	"trial/internal/kafka/wire"
)

// idleSlots are the partitions of a large fetch session that have nothing to report. Requests skip them until
// they change, so the time for a request grows with the changed partitions only. Kafka reads all partitions,
// with the same result.
type idleSlots struct {
	session  *session.Session // nil: no slot is idle
	epoch    int32            // of the session after the last request
	metadata uint64           // the accessHash with which the slots were prepared
	reviewAt clock.Instant    // from then on a request reads all partitions again
	lastAt   clock.Instant    // when the last request arrived, by Broker.peers

	all     []*fetchSlot // of the session, idle or not
	idle    int          // number of idle slots
	changed []*fetchSlot // idle slots whose partitions have changed since the last request arrived

	wake, notice func(w *replica.Watcher)
}

// continueSession prepares a request with the slots of the last one that are still active, and with those that
// the request changes. It returns false if the request must read all partitions.
func (f *delayedFetch) continueSession(req *kmsg.FetchRequest, args *replica.FetchArgs) bool {
	q, now := &f.idle, f.b.h.Now()
	if q.session == nil || q.session != f.session || f.epoch != session.Next(q.epoch) || f.args != *args || now >= q.reviewAt ||
		q.metadata != f.b.accessHash() || len(req.ForgottenTopics) > 0 || f.session.Len() != len(q.all) || f.b.disturbances != nil {
		return false
	}
	for _, s := range q.changed { // their wake-ups may come later
		f.activate(s)
	}
	q.changed = q.changed[:0]
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			s := f.session.Find(session.KeyOf(req.Version, t.Topic, t.TopicID, t.Partitions[j].Partition)).Read.(*fetchSlot)
			f.activate(s)
		}
	}
	f.slots = slices.DeleteFunc(f.slots, func(s *fetchSlot) bool { return s.params == s.cached.FetchParams && f.makeIdle(s) })
	slices.SortStableFunc(f.slots, inSessionOrder)
	for i, s := range f.slots {
		f.slots[i] = f.sessionSlot(s.cached, args, true)
	}
	q.epoch, q.lastAt = f.epoch, f.b.peers.Now()
	return true
}

func inSessionOrder(a, b *fetchSlot) int { return a.cached.Compare(b.cached) }

// reviewed is called when a request has all slots of its session. The next requests may skip some of them.
func (f *delayedFetch) reviewed() {
	if len(f.slots) < wire.LargeSession && !f.b.siteIdle.Hit() {
		return
	}
	q, now := &f.idle, f.b.h.Now()
	q.session, q.epoch, q.metadata, q.reviewAt, q.lastAt = f.session, f.epoch, f.b.accessHash(), now.Add(clock.Ms(wire.ReviewMs)), f.b.peers.Now()
	if q.all = append(q.all[:0], f.slots...); q.isHuge() {
		q.reviewAt = clock.Never
	}
}

// isHuge reports whether periodic reviews would cost too much. The partitions then also report what only a review would find.
func (q *idleSlots) isHuge() bool { return len(q.all) >= wire.HugeSession }

// makeIdle makes a slot idle if the last response has reported its state, and a fetch would change nothing.
func (f *delayedFetch) makeIdle(s *fetchSlot) bool {
	q := &f.idle
	if s.part == nil || s.hosted.phase != online || !s.sameArgs || s.args.Rack != "" || !s.part.Unchanged(&s.res) ||
		s.cached.HasChanged(s.sessionValues()) {
		return false
	}
	switch {
	case f.follower < 0:
	case q.isHuge() && s.part.StaysAtEnd(f.follower):
		s.part.SkipFetches(f.follower, &q.lastAt)
	case !s.part.InSyncAtEnd(f.follower):
		return false
	}
	s.idle = true
	q.idle++
	s.changed = replica.Watcher{Wake: q.wake, Notice: q.notice, Tag: s}
	if q.isHuge() {
		s.changed.On = replica.StartChange
	}
	s.part.Watch(&s.changed)
	return true
}

// activate adds a slot to those that requests read, if it is idle.
func (f *delayedFetch) activate(s *fetchSlot) {
	if !s.idle {
		return
	}
	f.endIdle(s)
	at, _ := slices.BinarySearchFunc(f.slots, s, inSessionOrder)
	f.slots = slices.Insert(f.slots, at, s)
}

func (f *delayedFetch) endIdle(s *fetchSlot) {
	s.idle = false
	f.idle.idle--
	s.part.Unwatch(&s.changed)
	if s.args.Follower >= 0 {
		s.part.FetchedAtEnd(&s.args, s.res.LeaderEpoch, &f.idle.lastAt)
	}
}

func (q *idleSlots) note(w *replica.Watcher) { q.changed = append(q.changed, w.Tag.(*fetchSlot)) }

// onIdleChange is called in an event after the partition of an idle slot has changed.
func (f *delayedFetch) onIdleChange(w *replica.Watcher) {
	s := w.Tag.(*fetchSlot)
	f.activate(s)
	if f.watching {
		f.onWake(&s.watch)
	}
}

// endIdleSlots makes the next request read all partitions.
func (f *delayedFetch) endIdleSlots() {
	q := &f.idle
	for _, s := range q.all {
		if s.idle {
			f.endIdle(s)
		}
	}
	clear(q.all)
	clear(q.changed)
	q.session, q.all, q.changed = nil, q.all[:0], q.changed[:0]
}
