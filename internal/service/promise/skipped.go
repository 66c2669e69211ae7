package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/faults"
	"trial/internal/wire"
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
		s.tell(r.At, EvNotConsumed.by("").group(s.group).record(r), "no consumer received it%s", of)
		s.unread(r)
		return
	}
	s.trail.skipped, s.newlyExplained = true, began == commit
	if first := s.created(r); first > 0 {
		s.detail(first, EvCreated.by("").in(r.Topic, r.Partition), "partition %s-%d was created", r.Topic, r.Partition)
		if got := s.next(first, func(e *ClientEvent) bool { return e.Kind == history.Assigned }); got != nil && got.At <= began.At {
			s.detail(got.At, EvAssigned.of(got), "group %s assigned the new partition to %s", s.group, got.Machine)
		}
	}
	s.jumped(began)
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
		s.jump = reasonf(whyRestartedPast, "%s stopped at %s before it had processed the record, and %s then started at offset %d, which was never committed to Kafka",
			got.Machine, When(ended), began.Machine, began.Offset)
		s.hitOrCrashed(got.Machine, ended, ended)
		s.tell(began.At, EvPositioned.of(began), "%s started reading at offset %d", began.Machine, began.Offset)
		return false
	}
	s.trail.skipped, s.newlyExplained, s.work.to = true, true, ended
	s.hitOrCrashed(got.Machine, got.At, ended)
	s.jumped(began)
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
func (s *recordStory) jumped(began *ClientEvent) {
	looked, latest := s.lookups(began)
	isCommit := began.Kind == history.CommitInvoked
	if looked != nil && latest != nil {
		confirmed := s.last(looked.At, func(e *ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Done > 0 })
		s.reuse = s.lostCommit(confirmed, looked)
	}
	who, d := began.Machine, EvPositioned.of(began)
	failed := s.failedLookup(began, looked)
	if looked != nil && looked.Offset < 0 && latest != nil && !failed.isKnown() && !s.reuse.isKnown() {
		s.tell(looked.At, EvLookup.of(looked), "%s asked for the committed offset, and the coordinator returned no offset", who)
	}
	if !isCommit || latest != nil || looked != nil && looked.Offset == began.Offset {
		s.tell(began.At, d, "%s started reading at offset %d", who, began.Offset)
	}
	switch {
	case s.reuse.isKnown():
		s.latest().blame(atDelivery, "")
		s.reuse.text += ", so " + who + " started at the end of the partition (auto.offset.reset=latest)"
	case looked != nil && looked.Offset < 0 && latest != nil:
		s.latest().blame(atDelivery, who)
		s.jump = reasonf(whyResetToLatest, "group %s had no committed offset, so %s started at the end of the partition (auto.offset.reset=latest)", s.group, who)
		s.should = advise(startsAtEnd, who, "set auto.offset.reset=earliest")
		s.blameSetting(who, ResetToEnd)
	case looked != nil && looked.Offset == began.Offset: // the run does not show who committed it
		s.latest().Text += ", the committed offset of group " + s.group
	case latest != nil:
		s.jump = reasonf(whyJumpToEnd, "%s jumped to the end of the partition%s", who, s.beforeReset(looked, latest))
	case isCommit:
		s.jump = reasonf(whyCommittedUnread, "%s committed past the record, although no member had received it", who)
	default:
		s.jump = reasonf(whyJump, "%s skipped ahead to an offset that is neither the group's committed offset nor the end of the partition", who)
	}
	if failed.isKnown() {
		s.jump, s.should.Text = failed, retryLookup
	}
	if isCommit {
		s.tell(began.At, EvCommitted.of(began), "%s committed offset %d", who, began.Offset)
	}
}

const retryLookup = "use a client version that retries a failed OffsetFetch, or set auto.offset.reset=none and restart on the error"

// failedLookup tells the error that a consumer got in place of its committed offset, if it then took the position began from
// auto.offset.reset. looked is its last successful lookup, or nil.
func (s *recordStory) failedLookup(began, looked *ClientEvent) reason {
	reset := s.last(began.At, func(e *ClientEvent) bool {
		return e.Kind == history.ListDone && e.Machine == began.Machine && e.Offset == began.Offset
	})
	if reset == nil {
		return reason{}
	}
	for _, e := range s.w.Tap.Errors() {
		i, _ := slices.BinarySearch(e.Times, reset.At+1)
		if e.Machine != began.Machine || e.API != kmsg.OffsetFetch.Name() || i == 0 || e.Times[i-1] < reset.At-recently || looked != nil && looked.At > e.Times[i-1] {
			continue
		}
		s.tell(e.Times[i-1], errorData(e, 0), "%s asked for the committed offset (OffsetFetch), and got %s", e.Machine, wire.ErrorName(e.Code))
		return reasonf(whyLookupFailed, "%s's OffsetFetch failed with %s. Its client did not retry, and started at offset %d by auto.offset.reset, as if the group had no committed offset",
			e.Machine, wire.ErrorName(e.Code), began.Offset)
	}
	return reason{}
}

// beforeReset returns the end of a sentence about a jump to the end of a partition. looked may be nil.
func (s *recordStory) beforeReset(looked, latest *ClientEvent) string {
	if s.gotOutOfRange(latest) {
		return " after a fetch returned OFFSET_OUT_OF_RANGE, as auto.offset.reset=latest does"
	}
	if looked == nil {
		return " without asking a group for its offset"
	}
	return fmt.Sprintf(", although group %s had committed offset %d", s.group, looked.Offset)
}

// gotOutOfRange reports whether a fetch got OFFSET_OUT_OF_RANGE shortly before another event of its machine.
func (s *recordStory) gotOutOfRange(next *ClientEvent) bool {
	return slices.ContainsFunc(s.w.Tap.Errors(), func(e wiretap.ErrorSeries) bool {
		return e.Machine == next.Machine && e.Code == kerr.OffsetOutOfRange.Code && e.Within(next.At-recently, next.At)
	})
}
