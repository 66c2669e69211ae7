package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// thrownOut tells that the group removed a machine's member between two times.
func (s *recordStory) thrownOut(machine string, from, to time.Duration) {
	for _, b := range s.w.events {
		if b.kind != removed || b.group != s.group || b.at < from || b.at > to {
			continue
		}
		if s.next(0, func(e *ClientEvent) bool { return e.Group != "" && e.Why == b.member && e.Machine == machine }) == nil {
			continue
		}
		who := machine
		if s.isReplaced(machine, b.member, b.at) {
			who = "an earlier member of " + machine
		}
		switch d := EvRemoved.by(machine).group(s.group).outcome(b.why); b.why {
		case "expired":
			s.tell(b.at, d, "group %s removed %s, because its session timed out", s.group, who)
		case "late":
			s.tell(b.at, d, "group %s removed %s, because it did not join the rebalance in time", s.group, who)
		case "left":
			s.detail(b.at, d, "%s left group %s", who, s.group)
		}
	}
}

// eviction tells how a running process lost its membership through a timeout, after it was assigned the partition of a delivery and
// before a time. It returns a sentence with that timeout, or "". The session of a process that was killed expires too, but that
// explains nothing.
func (s *recordStory) eviction(got *ClientEvent, until time.Duration) string {
	who := got.Machine
	owner := s.last(got.At, func(e *ClientEvent) bool { return e.Kind == history.Assigned && e.Machine == who })
	b := xslices.Find(s.w.events, func(b *brokerEvent) bool {
		return owner != nil && b.kind == removed && b.group == s.group && b.member == owner.Why && owner.At <= b.at && b.at <= until
	})
	if b == nil || s.firstEnd(who, owner.At) <= b.at {
		return ""
	}
	use := s.w.Tap.UseOf(who)
	workedOn := slices.ContainsFunc(s.effects, func(x Effect) bool { return x.Machine == who && x.At >= b.at })
	missedPoll := b.why == "left" && use.Rebalance > 0 && b.at >= got.At+use.Rebalance && workedOn // the client leaves by itself
	if b.why != "expired" && b.why != "late" && !missedPoll {
		return ""
	}
	s.thrownOut(who, b.at, b.at)
	s.latest().Proves = true
	s.during(who, b.at, b.at)
	return fmt.Sprintf("%s was evicted from group %s, because %s", who, s.group, evictionCause(b.why, use))
}

// evictionCause names the timeout behind the way in which a member was removed.
func evictionCause(why string, use wiretap.Use) string {
	switch {
	case why == "expired" && use.Session > 0:
		return fmt.Sprintf("the coordinator got no heartbeat for %v (session.timeout.ms)", use.Session)
	case why == "expired":
		return "the coordinator got no heartbeat for a whole session (group.consumer.session.timeout.ms)"
	case why == "late":
		return fmt.Sprintf("it did not finish a rebalance within %v (its rebalance timeout, usually max.poll.interval.ms)", use.Rebalance)
	}
	return fmt.Sprintf("it did not poll for %v (max.poll.interval.ms)", use.Rebalance)
}
