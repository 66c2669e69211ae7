package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/engine/kafka/view"
	"trial/internal/wire"
)

// shares reports whether the group of the story is a share group.
func (s *recordStory) shares() bool {
	return slices.ContainsFunc(s.events, func(e *ClientEvent) bool { return e.shared && e.Group == s.group })
}

// lostInShareGroup explains why a record that is in the log has no effect.
func (s *recordStory) lostInShareGroup(r Record, stopped bool) {
	all := s.w.shareLife().attempts(s.group, r)
	if len(all) == 0 {
		if !stopped {
			s.neverAcquired(r)
		}
		return
	}
	for _, a := range all[:len(all)-1] {
		s.briefly(a)
	}
	last := all[len(all)-1]
	s.acquired(last)
	s.work = work{last.machine, last.at, cmp.Or(last.ended, forever)}
	if s.written(r) {
		return
	}
	if cause := last.end.Cause; cause == view.ShareAccepted || cause == view.ShareRejected {
		s.trail.Release = &Release{Via: ByAcknowledgement, Machine: last.machine, At: last.acknowledged(), Blamed: true}
	} else {
		s.trail.Kept = true
	}
	switch end := last.end; {
	case end.Cause == view.ShareAccepted:
		s.accepted(r, last)
	case end.Cause == view.ShareRejected:
		s.act(atRejection, last.machine, last.acknowledged(), EvShareAck.by(last.machine).outcome("reject"), "%s rejected it", last.machine)
		s.because(whyShareRejected, "%s rejected the record, so the group does not deliver it again", last.machine)
		s.archived(r, last)
	case end.State == view.ShareArchived || end.State == view.ShareArchiving:
		s.ended(last)
		s.act(atRejection, last.machine, last.ended, EvShareEnd.by(last.machine).outcome("archived").count(int(last.deliveries)), "the group archived it")
		s.because(whyShareLimit, "the group archived it, because delivery %d was the last one (share.delivery.count.limit)", last.deliveries)
		s.archived(r, last)
	case last.ended == 0:
		s.hit(last.machine, last.at, forever)
		if a := last.ack; a != nil {
			s.tell(time.Duration(a.At), EvShareAck.by(last.machine).outcome(fmt.Sprint(a.Ack)), "%s asked to %v it", last.machine, a.Ack)
		}
		s.act(atDelivery, last.machine, last.at, EvBlocked.by(last.machine), "no leader has reported an end of this delivery, or a later one")
	default:
		s.ended(last)
		s.act(atDelivery, "", last.ended, EvNotConsumed.by("").group(s.group), "no member of share group %s has acquired it since", s.group)
	}
}

// accepted tells the acceptance of a record without an effect, and blames it if the work was still going on.
func (s *recordStory) accepted(r Record, last attempt) {
	life := s.w.shareLife()
	acceptance := func(x Record) (release, bool) {
		all := life.attempts(s.group, x)
		i := slices.IndexFunc(all, func(a attempt) bool { return a.end.Cause == view.ShareAccepted })
		if i < 0 {
			return release{}, false
		}
		return release{all[i].machine, all[i].acknowledged(), all[i].ended}, true
	}
	own := release{last.machine, last.acknowledged(), last.ended}
	s.act(atRelease, last.machine, own.at, EvShareAck.by(last.machine).outcome("accept"), "%s accepted it", last.machine)
	if early, others := s.tooEarly(r, own, s.firstEnd(last.machine, last.at), acceptance); early {
		s.should, s.inFlight = evident(earlyRelease, last.machine), others
		s.trail.Release.Early = true
	} else if !doneBy(s.writes(r, s.check.record.ID()), own.at) {
		s.doubtRelease(last.machine, "acceptance")
	}
	s.hitFirst(last.machine, last.at)
}

// hitFirst tells the first fault of a machine since a time. Later ones cannot have interrupted its work on a record.
func (s *recordStory) hitFirst(machine string, from time.Duration) {
	for _, f := range s.faults {
		if at := time.Duration(f.At); at >= from && s.hit(machine, at, at) > 0 {
			return
		}
	}
}

// acknowledged returns when the machine sent the acknowledgement that has ended the attempt.
func (a attempt) acknowledged() time.Duration {
	if a.ack != nil {
		return time.Duration(a.ack.At)
	}
	return a.ended
}

// archived tells what has become of the dead letter of a record.
func (s *recordStory) archived(r Record, last attempt) {
	switch {
	case last.end.State == view.ShareArchiving:
		s.tell(last.ended, EvDeadLetter.by(last.node), "%s began to write a dead letter, but Trial found none", last.node)
		s.doubt(doubtLetter, "whether the letter was written. It counts only if the guarantee names the dead-letter topic of the group")
	case s.w.engine == nil: // the frames do not show whether a group has such a topic
		s.should = advise(noDeadLetters, last.machine, "process %s, or give the group a dead-letter topic (errors.deadletterqueue.topic.name)", r.place())
	}
}

// neverAcquired explains why no member of a share group has got a record.
func (s *recordStory) neverAcquired(r Record) {
	for _, l := range s.w.shares.loads {
		if l.Group == s.group && isOf(l.Partition, r) && l.Start > r.Offset {
			s.trail.skipped = true
			s.act(atDelivery, "", l.at, EvShareState.by(l.node).group(s.group).offset(l.Start), "%s started share group %s at offset %d", l.node, s.group, l.Start)
			if !l.Reset {
				s.jump = reasonf(whyShareStart, "the stored start offset of share group %s is past the record", s.group)
				return
			}
			s.jump = reasonf(whyShareStart, "share group %s started past the record, because no start offset was stored (share.auto.offset.reset)", s.group)
			s.should = advise(startsAtEnd, "", startEarliest)
			return
		}
	}
	s.tell(r.At, EvNotConsumed.by("").group(s.group), "no member of share group %s acquired it", s.group)
	if s.w.engine != nil {
		s.doubt(doubtShareStart, "where the group began. A new share group skips older records, unless it has the config share.auto.offset.reset=earliest")
	}
}

// acquired tells the beginning of a delivery.
func (s *recordStory) acquired(a attempt) {
	if !a.arrived {
		s.tell(a.at, EvConsumed.by(a.machine).group(s.group).count(int(a.deliveries)).outcome(noResponse), "%s locked it for %s (delivery %d), but the response did not arrive", cmp.Or(a.node, "the leader"), a.machine, a.deliveries)
		return
	}
	s.tell(a.at, EvConsumed.by(a.machine).group(s.group).count(int(a.deliveries)), "%s acquired it as a member of share group %s (delivery %d, locked for %v)", a.machine, s.group, a.deliveries, a.lock)
}

// how says how a delivery has ended, if the record was neither accepted nor rejected.
func (a attempt) how() string {
	switch a.end.Cause {
	case view.ShareReleased:
		return a.machine + " released it"
	case view.ShareExpired:
		return "the lock of " + a.machine + " expired"
	case view.ShareClosed:
		return "the share session of " + a.machine + " ended, which released it"
	}
	return ""
}

func (a attempt) endData() Data {
	outcomes := map[view.ShareCause]string{view.ShareReleased: "released", view.ShareExpired: "expired", view.ShareClosed: "closed"}
	return EvShareEnd.by(a.machine).outcome(outcomes[a.end.Cause])
}

// ended tells how a delivery has ended without success, and the faults of its machine.
func (s *recordStory) ended(a attempt) {
	s.tell(a.ended, a.endData(), "%s", a.how())
	s.hit(a.machine, a.at, a.ended)
}

// briefly tells an earlier delivery in one line.
func (s *recordStory) briefly(a attempt) {
	how := ""
	if a.how() != "" {
		how = ", and at " + When(a.ended) + " " + a.how()
	}
	s.detail(a.at, EvConsumed.by(a.machine).group(s.group).count(int(a.deliveries)), "delivery %d went to %s%s", a.deliveries, a.machine, how)
}

// redelivered explains why a share group has delivered a record again.
func (s *recordStory) redelivered(r Record, got, again *ClientEvent) {
	all := s.w.shareLife().attempts(s.group, r)
	i := slices.IndexFunc(all, func(a attempt) bool { return a.machine == got.Machine && a.deliveries == got.deliveries && a.arrived })
	if i < 0 {
		return
	}
	a := all[i]
	switch {
	case a.ack == nil || a.ack.Ack == history.AckRelease:
	case a.ack.Code != 0:
		s.tell(time.Duration(a.ack.At), EvShareAck.by(a.machine).outcome(fmt.Sprint(a.ack.Ack)).failing(wire.ErrorName(a.ack.Code)), "%s tried to %v it, and got the error %s", a.machine, a.ack.Ack, wire.ErrorName(a.ack.Code))
	case a.ack.Outcome != history.OK:
		s.tell(time.Duration(a.ack.At), EvShareAck.by(a.machine).outcome(fmt.Sprint(a.ack.Ack)).failing(noResponse), "%s tried to %v it, and received no response", a.machine, a.ack.Ack)
	}
	if a.how() != "" && a.ended <= again.At {
		s.tell(a.ended, a.endData(), "%s", a.how())
		s.because(whyShareRedelivery, redelivered+"%s", a.how())
		return
	}
	for _, l := range s.w.shares.loads {
		if l.Group == s.group && isOf(l.Partition, r) && got.At < l.at && l.at <= again.At {
			s.tell(l.at, EvShareState.by(l.node).group(s.group).offset(l.Start), "%s read the stored state of share group %s, which has no locks", l.node, s.group)
			s.because(whyShareRedelivery, redelivered+"its lock was lost when %s loaded the group's state", l.node)
			s.hit(a.node, got.At-recently, l.at)
			return
		}
	}
}
