package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/history"
	"trial/internal/xslices"
)

// A loss in the brokers looks like a bug of the consumer: it skips a record, or reads one twice. So a story first asks whether the
// brokers lost the record, the records that had its offset before, or the commit of its offset.

// lostByBrokers explains why a record is not in the log anymore. It returns false if it is there, or if the service had released
// it before the loss could matter.
func (s *recordStory) lostByBrokers(r Record) bool {
	if r.sent == nil || r.Offset < 0 {
		return false
	}
	leader, since := s.writer(r)
	got := s.last(forever, received(r))
	for _, e := range s.w.events {
		switch {
		case e.topic != r.Topic || e.partition != r.Partition || e.at < since:
		case e.kind == deleted && e.offset > r.Offset && e.at >= r.sent.at && got == nil:
			s.act(inLog, "", e.at, e.data(EvDeleted), "%s deleted the records below offset %d", e.node, e.offset)
			s.because(whyDeleted, "retention or DeleteRecords removed %s before the service had processed it", r.place())
			return true
		case e.kind == becameLeader && (e.offset <= r.Offset && (e.node != leader || e.at > since) || s.overwrites(e, r, leader)):
			if got != nil && s.releasedAnyway(r, got, e.at) {
				return false
			}
			s.newlyExplained = s.newlyExplained || got != nil || e.offset > r.Offset || e.node == leader && s.allowedAt(e.at, r) == nil
			s.electedWithout(r, leader, e, got)
			return true
		}
	}
	return false
}

// truncation returns the event in which a broker deleted a record from its log after an election at a time, or nil.
func (s *recordStory) truncation(node string, r Record, elected time.Duration) *brokerEvent {
	return xslices.Find(s.w.events, func(e *brokerEvent) bool {
		return e.kind == truncated && e.node == node && e.topic == r.Topic && e.partition == r.Partition && e.at >= max(elected, r.sent.at) &&
			e.offset <= r.Offset && r.Offset < e.end
	})
}

// overwrites reports whether the leader of the election e had another record at the offset of r: the broker that had written r
// truncated it as a follower of that leader, and no consumer got it afterwards.
func (s *recordStory) overwrites(e brokerEvent, r Record, writer string) bool {
	cut := s.truncation(writer, r, e.at)
	if cut == nil || e.node == writer || s.w.engine != nil || s.next(cut.at, received(r)) != nil { // older brokers truncate without a divergence
		return false
	}
	return !slices.ContainsFunc(s.w.events, func(x brokerEvent) bool {
		return x.kind == becameLeader && x.topic == r.Topic && x.partition == r.Partition && e.at < x.at && x.at <= cut.at
	})
}

// releasedAnyway reports whether a consumer committed past a record that it had received, without noticing that the brokers lost it
// at a time. After a restart, a rebalance or a seek, a commit is about the records that replaced it.
func (s *recordStory) releasedAnyway(r Record, got *ClientEvent, lost time.Duration) bool {
	commit := s.next(got.At, passes(r))
	if commit == nil || r.Topic == s.check.Output {
		return false
	}
	moved := s.next(got.At, func(e *ClientEvent) bool {
		return e.Machine == got.Machine && e.index > got.index && (e.Kind == history.Positioned || e.Kind == history.Assigned)
	})
	isSameRead := commit.Machine == got.Machine && commit.At <= s.firstEnd(got.Machine, got.At) && (moved == nil || moved.At > commit.At)
	return commit.At < lost || isSameRead
}

// electedWithout tells the election e, which lost a record that a leader had acknowledged. got is its last delivery, or nil.
func (s *recordStory) electedWithout(r Record, leader string, e brokerEvent, got *ClientEvent) {
	allowed := s.allowedAt(e.at, r)
	s.gone = r.Topic != s.check.Output
	if e.offset <= r.Offset {
		s.tell(e.at, e.data(EvElected), "broker %s became leader of partition %s-%d. Its log ended at offset %d, so it did not have the record", e.node, r.Topic, r.Partition, e.offset)
	} else {
		s.tell(e.at, e.data(EvElected), "broker %s became leader of partition %s-%d. Its log had another record at offset %d", e.node, r.Topic, r.Partition, r.Offset)
	}
	if e.node == leader {
		s.because(whyBrokerLoss, "the brokers lost %s: %s acknowledged it, and no longer had it when it became leader again", r.place(), leader)
	} else {
		s.because(whyBrokerLoss, "the brokers lost it: %s acknowledged %s, and %s became leader without it", leader, r.place(), e.node)
	}
	if early := allowed == nil && got == nil && s.early(r.sent); !early { // acks=all does not prevent an allowed loss
		s.latest().blame(inLog, "")
	}
	s.hit(leader, min(r.sent.at, e.at)-recently, e.at)
	s.wiped(e.node, r, e.at)
	if allowed != nil {
		s.tell(e.at, EvAllowedLoss.by("").outcome(string(allowed.Case)), "Kafka allows this loss (case %s): %s", allowed.Case, allowed.Explanation())
		s.why.text += ": " + allowed.Explanation()
		if !s.should.settled && !slices.ContainsFunc(allowed.Copies, func(c checks.Copy) bool { return c.By != checks.PowerFail }) && len(allowed.Copies) > 0 {
			s.should.Text = "every replica lost power before it had flushed the record; to survive that, set flush.messages=1 on the topic"
		} else if !s.should.settled && allowed.Advice() != "" {
			s.should.Text = allowed.Advice() + ", or set flush.messages=1 on the topic"
		}
		s.latest().aside = true
	}
	if got != nil && s.gone {
		s.receipt(got, false)
		s.hit(got.Machine, got.At, s.firstEnd(got.Machine, got.At))
		s.crashed(got.Machine, got.At, forever)
	}
	if x := s.truncation(leader, r, e.at); x != nil {
		s.tell(x.at, x.data(EvTruncated), "%s truncated its log to offset %d, which deleted the record", x.node, x.offset)
	}
}

// wiped tells the fault after which a broker came back without a record, before a time.
func (s *recordStory) wiped(node string, r Record, until time.Duration) {
	e := xslices.Find(s.w.events, func(e *brokerEvent) bool {
		return e.kind == opened && e.node == node && e.topic == r.Topic && e.partition == r.Partition && e.offset <= r.Offset && r.sent.at <= e.at && e.at <= until
	})
	if e == nil {
		return
	}
	for _, x := range slices.Backward(s.w.dataLosses) {
		if x.node == node && r.sent.at <= x.at && x.at <= e.at {
			s.hit(node, x.at, x.at)
			return
		}
	}
}

// reused explains why no consumer got a record: the group had already read other records at its offset, and the brokers lost those.
// It returns false if that is not the case.
func (s *recordStory) reused(r Record) bool {
	if r.sent == nil || r.Offset < 0 {
		return false
	}
	for _, e := range slices.Backward(s.w.events) {
		if e.kind != becameLeader || e.topic != r.Topic || e.partition != r.Partition || e.offset > r.Offset || e.at > r.sent.end() {
			continue
		}
		old := s.lastLostDelivery(e)
		if old == nil {
			continue
		}
		next := s.next(e.at, func(x *ClientEvent) bool {
			return (x.Kind == history.Positioned || x.Kind == history.Delivered) && x.Offset > r.Offset
		})
		if old.Offset < r.Offset && (next == nil || !s.wasOutOfRange(next, e.at)) {
			continue
		}
		s.tell(old.At, EvReadUpTo.of(old), "%s had read the partition up to offset %d", old.Machine, old.Offset)
		s.tell(e.at, e.data(EvElected), "broker %s became leader of partition %s-%d. Its log ended at offset %d, so new records got the offsets of lost ones", e.node, r.Topic, r.Partition, e.offset)
		s.latest().blame(atDelivery, "")
		s.blameReuse(r, e)
		if next != nil {
			s.tell(next.At, EvPositioned.of(next), "%s continued at offset %d", next.Machine, next.Offset)
		}
		s.trail.skipped, s.newlyExplained = true, true
		return true
	}
	return false
}

// reusedOutputOffset explains why a reader has missed an acknowledged output: it got the offset of an earlier one that the brokers lost.
func (s *recordStory) reusedOutputOffset() reason {
	for _, out := range xslices.Filter(s.outputs(s.trail.ID), Record.acked) {
		old := xslices.Find(s.all, func(x *Record) bool {
			return x.place() == out.place() && x.sent.at < out.sent.at && x.sent.sum != out.sent.sum
		})
		for _, e := range s.w.events {
			if old == nil || e.kind != becameLeader || !e.data("").isIn(out) || e.offset > out.Offset || e.at < old.sent.at || e.at > out.sent.answered {
				continue
			}
			s.sent(*old)
			s.latest().Text += ". That was the output of another record"
			s.tell(e.at, e.data(EvElected), "broker %s became leader of partition %s-%d. Its log ended at offset %d, so new records got the offsets of lost ones", e.node, e.topic, e.partition, e.offset)
			return reasonf(whyBrokerLoss, "the brokers lost the outputs in partition %s-%d from offset %d on. This record's output then got the offset of a lost one, "+
				"so consumers that were already past it miss it", e.topic, e.partition, e.offset)
		}
	}
	return reason{}
}

// lastLostDelivery returns the last delivery, before the election e, of an offset that the new leader does not have, or nil.
func (s *recordStory) lastLostDelivery(e brokerEvent) *ClientEvent {
	return s.last(e.at, func(x *ClientEvent) bool { return x.Kind == history.Delivered && x.Offset >= e.offset })
}

// wasOutOfRange reports whether a consumer took its position from the end of the log, because an earlier one had become invalid
// since a time.
func (s *recordStory) wasOutOfRange(began *ClientEvent, since time.Duration) bool {
	_, latest := s.lookups(began)
	return latest != nil && latest.At >= since && s.gotOutOfRange(latest)
}

// blameReuse gives the election e as the reason why the group did not read a later record.
func (s *recordStory) blameReuse(r Record, e brokerEvent) {
	s.reuse = reasonf(whyOffsetReused, "the brokers lost the records of %s-%d from offset %d on when %s became leader, and the group had already read past that offset",
		r.Topic, r.Partition, e.offset, e.node)
	lost := r
	lost.Offset = e.offset
	if allowed := s.allowedAt(e.at, lost); allowed != nil {
		s.tell(e.at, EvAllowedLoss.by("").outcome(string(allowed.Case)), "Kafka allows this loss (case %s): %s", allowed.Case, allowed.Cause)
		s.reuse.text += ": " + allowed.Cause
		s.latest().aside = true
	}
}

// lostCommit tells how the brokers lost a confirmed commit, if a lookup of the group's offset then returned a lower one. It returns
// the reason, which is zero if the run does not show such a loss. Both events may be nil.
func (s *recordStory) lostCommit(commit, lookup *ClientEvent) reason {
	if commit == nil || lookup == nil || commit.Done == 0 || commit.Done > lookup.At || lookup.Offset >= commit.Offset {
		return reason{}
	}
	if s.next(commit.At+1, func(e *ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Err == 0 && e.Offset == lookup.Offset && e.At <= lookup.At
	}) != nil {
		return reason{} // a member went back
	}
	losses := xslices.Filter(s.losses, func(l checks.Loss) bool {
		at := time.Duration(l.At)
		return strings.HasPrefix(l.Name, checks.GroupTopic+"-") && l.Offset < l.Committed && commit.At < at && at <= lookup.At
	})
	if len(losses) == 0 {
		return reason{}
	}
	s.tell(commit.release().at, EvCommitted.of(commit), "%s committed offset %d", commit.Machine, commit.Offset)
	for _, l := range losses[:min(len(losses), mostLosses)] { // one of them is the partition of the group
		d := EvElected.by(fmt.Sprint("n", l.Leader)).offset(l.Offset).outcome(string(l.Case))
		d.Topic = checks.GroupTopic
		s.tell(time.Duration(l.At), d, "n%d became leader of %s without committed records (case %s): %s", l.Leader, l.Name, l.Case, l.Cause)
	}
	returned := fmt.Sprint("offset ", lookup.Offset)
	if lookup.Offset < 0 {
		returned = "no offset"
	}
	s.tell(lookup.At, EvLookup.of(lookup), "%s asked for the committed offset, and the coordinator returned %s", lookup.Machine, returned)
	return reasonf(whyLostCommit, "the brokers lost records of %s, and with them the commit of offset %d by %s", checks.GroupTopic, commit.Offset, commit.Machine)
}

// lostPosition tells the election after which a consumer had to go back, because the log no longer reached its position. It returns
// the reason, which is zero if the run does not show that. began is the fetch with which it went back after the delivery got, or nil.
func (s *recordStory) lostPosition(r Record, got, began *ClientEvent) reason {
	if began == nil || began.At < got.At || !s.gotOutOfRange(began) {
		return reason{}
	}
	for _, e := range slices.Backward(s.w.events) {
		if e.kind != becameLeader || e.topic != r.Topic || e.partition != r.Partition || e.at < got.At || e.at > began.At {
			continue
		}
		if old := s.lastLostDelivery(e); old != nil {
			s.tell(old.At, EvReadUpTo.of(old), "%s had read the partition up to offset %d", old.Machine, old.Offset)
			s.tell(e.at, e.data(EvElected), "broker %s became leader of partition %s-%d. Its log ended at offset %d", e.node, r.Topic, r.Partition, e.offset)
			s.tell(began.At, EvPositioned.of(began).failing(kerr.OffsetOutOfRange.Message), "%s went back to offset %d after OFFSET_OUT_OF_RANGE (auto.offset.reset)", began.Machine, began.Offset)
			return reasonf(whyLostPosition, "the brokers lost the records of %s-%d from offset %d on, which left the group's position beyond the end of the log", r.Topic, r.Partition, e.offset)
		}
	}
	return reason{}
}

// mostLosses is the number of losses in the offsets topic that a story tells.
const mostLosses = 3

// allowedAt returns the decision of an election at this time to allow the loss of a committed record, or nil.
func (s *recordStory) allowedAt(at time.Duration, r Record) *checks.Loss {
	return xslices.Find(s.losses, func(l *checks.Loss) bool {
		return time.Duration(l.At) == at && l.Offset <= r.Offset && r.Offset < l.Committed && l.Name == fmt.Sprintf("%s-%d", r.Topic, r.Partition)
	})
}

// writer returns the broker that appended a record, and when it had become leader. It may not have known that another
// broker was elected since.
func (s *recordStory) writer(r Record) (leader string, since time.Duration) {
	led, last := map[string]time.Duration{}, ""
	for _, e := range s.w.events {
		switch {
		case e.topic != r.Topic || e.partition != r.Partition || e.offset > r.Offset:
		case e.kind == becameLeader && e.at <= r.sent.answered:
			led[e.node], last = e.at, e.node
		case e.kind == truncated && e.at >= r.sent.at && led[e.node] > 0:
			leader = cmp.Or(leader, e.node)
		}
	}
	if r.sent.acks == -1 && led[last] > r.sent.at { // the record has waited for that election
		leader = last
	}
	leader = cmp.Or(r.sent.broker, leader, last)
	return leader, cmp.Or(led[leader], r.sent.at)
}

// early marks the acknowledgement of a lost record as the wrong act, if its producer did not wait for other replicas. It
// returns false if that was not the reason.
func (s *recordStory) early(m *sending) bool {
	i := slices.IndexFunc(s.lines, func(e Event) bool { return e.At == m.at && e.fault == nil && e.origin.log != deliveryLog })
	if i < 0 || m.acks != 1 {
		return false
	}
	s.lines[i].blame(inLog, m.producer)
	s.because(whyAcks1, "%s, because %s had not waited for other replicas (acks=1)", s.why.text, m.producer)
	s.should = advise(weakAcks, m.producer, "set acks=all on the producer")
	s.blameSetting(m.producer, WeakAcks)
	return true
}
