package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/faults"
	"trial/internal/wiretap"
)

// skipped explains why no member received a record. commit is the first one past it, or nil.
func (s *recordStory) skipped(r Record, commit *ClientEvent) {
	until := forever
	if commit != nil {
		until = commit.At
	}
	// A consumer may commit its position before it fetches, as Spring Kafka does.
	began := cmp.Or(s.last(until, beyond(r)), commit)
	if began == nil {
		of := ""
		if s.group != "" {
			of = " as a member of group " + s.group
		}
		s.tell(r.At, "no consumer received it%s", of)
		s.unread(r)
		return
	}
	s.trail.skipped, s.newlyExplained = true, began == commit
	if first := s.created(r); first > 0 {
		s.detail(first, "partition %s-%d was created", r.Topic, r.Partition)
		if got := s.next(first, func(e *ClientEvent) bool { return e.Kind == history.Assigned }); got != nil && got.At <= began.At {
			s.detail(got.At, "group %s assigned the new partition to %s", s.group, got.Machine)
		}
	}
	s.jumped(r, began)
}

// beyond matches the fetches that begin after a record.
func beyond(r Record) func(*ClientEvent) bool {
	return func(e *ClientEvent) bool { return e.Kind == history.Positioned && e.Offset > r.Offset }
}

// skippedLater explains why a record has not come again after a delivery, although no commit had passed it: another process has begun
// beyond it. It returns false if none has.
func (s *recordStory) skippedLater(r Record, got, commit *ClientEvent) bool {
	ended := s.firstEnd(got.Machine, got.At)
	began := s.next(got.At, func(e *ClientEvent) bool { // a new process that goes on at the old position shows that only by its records
		return e == commit || (e.Kind == history.Positioned || e.Kind == history.Delivered) && e.Offset > r.Offset && e.At > ended
	})
	if began == nil || began.At <= ended || s.isStopping(began, got.Machine, ended) {
		return false
	}
	looked, latest := s.lookups(began)
	isReset := latest != nil && latest.At > ended
	if began == commit && !isReset || looked != nil && looked.Offset > r.Offset {
		return false
	}
	if !isReset { // the service keeps its position elsewhere, so the rest of the story tells what it has stored
		s.jump = fmt.Sprintf("the process of %s ended at %s before the record had its effect, and %s then began at offset %d, which no commit to Kafka had asked for",
			got.Machine, When(ended), began.Machine, began.Offset)
		return false
	}
	s.trail.skipped, s.newlyExplained, s.work.to = true, true, ended
	s.hit(got.Machine, got.At, ended)
	s.crashed(got.Machine, got.At, ended)
	s.jumped(r, began)
	return true
}

// isStopping reports whether an event may still be of a process whose clean stop has begun at a time.
func (s *recordStory) isStopping(e *ClientEvent, machine string, at time.Duration) bool {
	return e.Machine == machine && s.isStop(at) && s.last(e.At, func(x *ClientEvent) bool {
		return x.Machine == machine && x.At > at && (x.Kind == history.GroupOffset || x.Kind == history.ListDone)
	}) == nil
}

// isStop reports whether a clean stop has begun at a time.
func (s *recordStory) isStop(at time.Duration) bool {
	return slices.ContainsFunc(s.faults, func(f Fault) bool { return time.Duration(f.At) == at && f.Action() == faults.Stop })
}

// lookups returns what a machine has learned before it took a position: the offset of its group, and the end of the partition if that
// is the position. Each may be nil.
func (s *recordStory) lookups(began *ClientEvent) (committed, latest *ClientEvent) {
	own := func(f func(*ClientEvent) bool) *ClientEvent {
		return s.last(began.At, func(e *ClientEvent) bool { return e.Machine == began.Machine && f(e) })
	}
	return own(func(e *ClientEvent) bool { return e.Kind == history.GroupOffset }),
		own(func(e *ClientEvent) bool {
			return e.Kind == history.ListDone && e.Query == -1 && e.Offset == began.Offset
		})
}

// jumped tells the fetch or the commit with which a machine has taken a position beyond a record, and where that came from.
func (s *recordStory) jumped(r Record, began *ClientEvent) {
	looked, latest := s.lookups(began)
	isCommit := began.Kind == history.CommitInvoked
	if looked != nil && latest != nil {
		confirmed := s.last(looked.At, func(e *ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Done > 0 })
		s.reuse = s.lostCommit(confirmed, looked)
	}
	switch {
	case s.reuse != "":
		s.act(atDelivery, "", began.At, "%s began to read the partition at its end, offset %d (auto.offset.reset=latest)", began.Machine, began.Offset)
	case looked != nil && looked.Offset < 0 && latest != nil:
		s.act(atDelivery, began.Machine, began.At, "%s began to read the partition at its end, offset %d, because group %s had no committed offset there (auto.offset.reset=latest)", began.Machine, began.Offset, s.group)
		s.should = advise(startsAtEnd, began.Machine, "should have begun at the first record (auto.offset.reset=earliest)")
		s.blameSetting(began.Machine, ResetToEnd)
	case looked != nil && looked.Offset == began.Offset:
		s.tell(began.At, "%s began to read the partition at offset %d, the committed offset of group %s", began.Machine, began.Offset, s.group)
	case latest != nil:
		s.tell(began.At, "%s began to read the partition at offset %d, after it had asked for its end%s", began.Machine, began.Offset, s.beforeReset(looked, latest))
	case isCommit:
		s.tell(began.At, "%s committed offset %d of %s-%d, although no member had received the record", began.Machine, began.Offset, r.Topic, r.Partition)
	default:
		s.tell(began.At, "%s began to read the partition at offset %d, which it has taken neither from a group nor from the end of the partition", began.Machine, began.Offset)
	}
	s.jump = s.latest().Text
	if isCommit && latest != nil {
		s.tell(began.At, "%s committed offset %d, so the group does not read %s", began.Machine, began.Offset, r.place())
	}
}

// beforeReset returns the end of a sentence about a jump to the end of a partition. looked may be nil.
func (s *recordStory) beforeReset(looked, latest *ClientEvent) string {
	if s.gotOutOfRange(latest) {
		return ", as auto.offset.reset=latest does: a fetch had got OFFSET_OUT_OF_RANGE"
	}
	if looked == nil {
		return "; it had got no offset from a group"
	}
	return fmt.Sprintf(", although group %s had committed offset %d", s.group, looked.Offset)
}

// gotOutOfRange reports whether a fetch got OFFSET_OUT_OF_RANGE shortly before another event of its machine.
func (s *recordStory) gotOutOfRange(next *ClientEvent) bool {
	return slices.ContainsFunc(s.w.Tap.Errors(), func(e wiretap.ErrorSeries) bool {
		return e.Machine == next.Machine && e.Code == kerr.OffsetOutOfRange.Code && e.Within(next.At-recently, next.At)
	})
}
