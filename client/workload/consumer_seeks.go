package workload

import (
	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// seeker makes a consumer seek and pause at random. Half of its steps follow the one before within milliseconds and
// affect the same partition, so that requests for the old position are still in flight.
type seeker struct {
	w      *consumer
	parts  []soughtPart // by topic and partition
	at     int          // index of the partition of the next step
	paused bool         // this partition is paused
	timer  engine.Timer
}

// soughtPart is what the application knows about a partition.
type soughtPart struct {
	id         client.TopicID
	first, end int64 // it has got records of this topic from first to below end; end is 0 without any
	settled    bool  // at the latest seek all brokers had the topic that the client knew
}

func (p *soughtPart) note(r *client.Record) {
	if p.id != r.TopicID || p.end == 0 {
		p.id, p.first, p.end = r.TopicID, r.Offset, 0
	}
	p.end = max(p.end, r.Offset+1)
}

func newSeeker(w *consumer) *seeker {
	s := &seeker{w: w, parts: make([]soughtPart, w.numParts())}
	s.timer.Class, s.timer.Fire = timers.Application, s.step
	return s
}

// begin is called before new sessions begin.
func (s *seeker) begin() {
	s.resume()
	if !s.timer.Armed() {
		s.schedule()
	}
}

func (s *seeker) schedule() {
	w := s.w
	wait := w.jittered(w.cfg.Seek)
	if w.rng.Chance(1, 2) {
		wait = clock.Duration(w.rng.N(100<<w.rng.N(10))) * clock.Microsecond
	} else if !s.paused {
		s.at = w.rng.Pick(len(s.parts))
	}
	w.h.SetTimer(&s.timer, w.h.Now().Add(wait))
}

// step seeks, pauses or resumes. A paused partition may get seeks, too.
func (s *seeker) step() {
	w := s.w
	if w.over() {
		s.resume()
		return
	}
	name, partition := s.current()
	t, known := w.k.Cluster().Topic(name)
	switch p, kind := &s.parts[s.at], w.rng.Pick(8); {
	case s.paused && w.rng.Chance(2, 3):
		s.resume()
	case !known || partition >= t.Partitions:
	case kind < 1:
		s.seek(t, client.OffsetEarliest)
	case kind < 3:
		s.seek(t, client.OffsetLatest)
	case kind < 6 && p.id == t.ID && p.end > 0: // mostly a recent offset
		s.seek(t, max(p.first, p.end-w.rng.N(2<<w.rng.N(9))))
	case !s.paused:
		s.paused = true
		w.Add(s.event(history.Paused))
		w.k.Pause(name, partition)
	}
	s.schedule()
}

func (s *seeker) current() (topic string, partition int32) {
	t, partition := s.w.part(s.at)
	return s.w.topicName(t), partition
}

// event returns an event for the current partition.
func (s *seeker) event(kind history.Kind) history.Event {
	name, partition := s.current()
	t, _ := s.w.k.Cluster().Topic(name)
	return history.Event{Kind: kind, Session: s.w.sessions[s.at], Topic: history.TopicID(t.ID), Partition: partition, Committed: s.w.cfg.Committed}
}

func (s *seeker) seek(t client.Topic, offset int64) {
	e := s.event(history.Sought)
	e.Op, e.Offset, e.Query = s.w.run.History.NewOp(), max(offset, 0), min(offset, 0)
	s.parts[s.at].settled = s.w.run.serves(t)
	s.w.Add(e)
	s.w.k.Seek(t.Name, e.Partition, offset)
}

func (s *seeker) resume() {
	if s.paused {
		s.paused = false
		s.w.Add(s.event(history.Resumed))
		s.w.k.Resume(s.current())
	}
}

// describe adds the leader epoch to the event of a seek, and marks an offset that may belong to a deleted topic.
func (s *seeker) describe(topic string, e *history.Event) {
	w := s.w
	e.LeaderEpoch = w.k.PositionEpoch(topic, e.Partition)
	if !s.parts[w.index(topic, e.Partition)].settled || !w.run.serves(client.Topic{Name: topic, ID: client.TopicID(e.Topic)}) {
		e.Why = history.WhyRecreated // the offset may be from another topic of this name
	}
}
