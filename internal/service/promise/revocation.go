package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/faults"
	"trial/internal/service"
)

// revocation returns the event in which a machine has given up the partition that it had at one time, up to another. It is nil if the
// machine has kept the partition, or if the group has taken it away.
func (s *recordStory) revocation(machine string, from, to time.Duration) *ClientEvent {
	e := s.next(from, func(e *ClientEvent) bool {
		return e.Machine == machine && (e.Kind == history.Revoked || e.Kind == history.Lost)
	})
	if e == nil || e.Kind == history.Lost || e.At > to {
		return nil
	}
	expelled := func(b brokerEvent) bool {
		return b.kind == removed && b.group == s.group && b.member == e.Why && b.at < e.At
	}
	if slices.ContainsFunc(s.w.events, expelled) {
		return nil
	}
	return e
}

// revoked tells the revocation of the partition between two times. It returns nil without one.
func (s *recordStory) revoked(machine string, from, to time.Duration) *ClientEvent {
	e := s.revocation(machine, from, to)
	if e != nil {
		s.tell(e.At, EvRevoked.of(e), "partition %s-%d was revoked from %s", e.in.Topic, e.in.Number, machine)
	}
	return e
}

// revokedAtCommit adds a rebalance to the report if the member committed and gave up the partition during it. The next
// owner may be the same member, because an eager rebalance revokes all partitions.
func (s *recordStory) revokedAtCommit(got, commit, next *ClientEvent) {
	if next == nil {
		return
	}
	revocation := s.revoked(commit.Machine, got.At, min(next.At, commit.At+Heartbeats))
	if revocation == nil || s.firstEnd(commit.Machine, got.At) < revocation.At {
		return
	}
	for _, e := range slices.Backward(s.w.events) {
		if e.kind == rebalanced && e.group == s.group && max(got.At, commit.At-Heartbeats) < e.at && e.at <= commit.At {
			s.during(next.Machine, e.at, e.at)
			s.tell(e.at, EvRebalance.by("").group(s.group), "group %s began a rebalance", s.group)
			return
		}
	}
}

// couldCommit reports whether nothing has kept a machine from a commit between two times: it has not crashed, no broker has refused requests,
// and no fault has hit it or its coordinator. A clean stop and a slow link leave it able to commit.
func (s *recordStory) couldCommit(machine string, from, to time.Duration) bool {
	own, coordinator := wholeWord(machine), s.w.Tap.Coordinator(s.group, from)
	hinders := func(f Fault) bool {
		targets := f.Text + " " + f.Who
		switch {
		case time.Duration(f.At) > to || !s.lastsUntil(f, from) || f.Action() == faults.Slow:
			return false
		case f.Action() == faults.Refuse:
			entry, _ := service.ParseEntry("0s " + f.Text)
			return !f.Implied && entry.Class != service.EachCall && entry.Class != service.CallAnswer
		case coordinator != "" && wholeWord(coordinator).MatchString(targets):
			return true
		}
		return own.MatchString(targets) && f.Action() != faults.Stop
	}
	crashed := func(c Crash) bool { return c.Machine == machine && from <= c.At && c.At <= to }
	return !slices.ContainsFunc(s.faults, hinders) && !slices.ContainsFunc(s.check.Crashes, crashed)
}

// blameRevocation blames the revocation after which the record r came again, if the machine could have committed its work before.
// first is the effect of that work. It reports whether it has blamed one.
func (s *recordStory) blameRevocation(r Record, first Effect, again redelivery) bool {
	e := again.revocation
	inTransaction := first.record != nil && first.record.sent.txn != nil // that should have had the offset
	if e == nil || inTransaction || s.should.settled || !doneBy(s.writes(r, r.ID()), again.At) {
		return false
	}
	s.revoked(e.Machine, e.At, e.At)
	s.latest().blame("", e.Machine)
	advice := "process less per poll (max.poll.records), or raise max.poll.interval.ms"
	if s.why.code != whyEvicted {
		s.because(whyRevoked, redelivered+"%s gave up the partition without committing offset %d", e.Machine, again.Offset+1)
		advice = "finish in-flight records and commit their offsets before giving up a partition"
	}
	// A crash repeats such an effect too. The change that prevents that also prevents this, so both are one mistake.
	mistake := noFinalCommit
	if first.record == nil {
		mistake = notIdempotent
	} else if !s.usesStores(e.Machine) {
		mistake = noTransaction
	}
	s.should = advise(mistake, e.Machine, "%s", advice)
	return true
}
