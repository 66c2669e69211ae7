package promise

import (
	"time"

	"trial/checks/history"
	"trial/internal/service"
	"trial/internal/xslices"
)

// unordered tells other records with the id of r that are in other partitions of its topic.
func (s *recordStory) unordered(r Record) {
	others := xslices.Filter(s.copies(s.check.record, true), func(x Record) bool {
		return r.sent != nil && x.Topic == r.Topic && x.Partition != r.Partition && x.acked() && x.sent.sum != r.sent.sum
	})
	if len(others) == 0 || len(others) > 2 { // many are those of a key, not of a record
		return
	}
	for _, x := range others {
		s.sent(x)
		if got := s.deliveries(Records{x}); len(got) > 0 {
			s.tellDelivery(got[0].ClientEvent, x.place(), "")
		}
	}
	keys := ""
	if r.Key == "" && others[0].Key == "" {
		keys = " have no key, and"
	}
	s.fact(factUnordered, "%v and %v have the same id. They%s are in different partitions, so Kafka keeps no order between them", r, others[0], keys)
}

// loadEvents tells the events of the load during which the record was sent.
func (s *recordStory) loadEvents(r Record) {
	for _, f := range s.faults {
		event, err := service.ParseEntry("0s " + f.Text)
		isTold := event.Action == service.VariedRecord || event.Action == service.Transactions // by TellVaried and gaps
		ofLoad := err == nil && service.IsEvent(event) && !service.Jumps(event) && !service.OfPlatform(event) && !service.IsShape(event)
		if at := time.Duration(f.At); ofLoad && !isTold && at <= r.sent.at && r.sent.at <= at+time.Duration(event.For) {
			s.tell(at, f.data(EvWorkload, ""), "%s", f.Sentence())
			s.latest().ofLoad = true
		}
	}
}

// diverged explains why a consumer has skipped a record: it had read another one at this offset, which an election has removed.
// It returns false if that is not the case.
func (s *recordStory) diverged(r Record) bool {
	for _, e := range s.w.events {
		if e.kind != becameLeader || e.topic != r.Topic || e.partition != r.Partition || e.offset > r.Offset {
			continue
		}
		old := s.last(e.at, func(x *ClientEvent) bool { return x.Kind == history.Delivered && x.Offset >= r.Offset })
		next := s.next(e.at, func(x *ClientEvent) bool { return x.Kind == history.Delivered })
		if old == nil || next == nil || next.Offset <= r.Offset {
			continue
		}
		s.tell(old.At, EvReadUpTo.of(old), "%s had read the partition up to offset %d", old.Machine, old.Offset)
		s.tell(e.at, e.data(EvElected), "broker %s became leader of partition %s-%d. Its log ended at offset %d, so new records got the offsets of lost ones", e.node, r.Topic, r.Partition, e.offset)
		s.trail.skipped = true
		s.act(atDelivery, next.Machine, next.At, EvPositioned.of(next), "%s continued at offset %d", next.Machine, next.Offset)
		s.jump = reasonf(whyMissedTruncation, "%s kept its position although a leader election had truncated the log to offset %d", next.Machine, e.offset)
		moved := s.last(next.At, func(x *ClientEvent) bool {
			return x.Kind == history.Positioned && x.At > old.At && x.Offset != old.Offset+1
		})
		if next.Machine == old.Machine && moved == nil {
			s.should = Advice{Cause: missedTruncation, machine: next.Machine} // stored baselines have this cause, with or without the advice
		}
		restarted := s.next(old.At, func(x *ClientEvent) bool { return x.Kind == history.GroupOffset && x.At <= next.At }) != nil
		if s.should.Cause == missedTruncation && !restarted { // its client knew the leader epoch of its position
			s.should = advise(missedTruncation, next.Machine, "use a client that detects log truncation (KIP-320)")
		} else {
			s.blameReuse(r, e)
		}
		return true
	}
	return false
}
