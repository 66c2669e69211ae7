package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// lost explains why a record has no effect.
func (s *recordStory) lost(r Record) {
	s.sent(r)
	if s.vanished(r) {
		return
	}
	defer s.doubtStores(r)
	r, stopped := s.follow(r)
	s.trail.Record = r
	if r.IsRequest() {
		s.unanswered(r)
		return
	}
	s.about(r)
	s.forgetDiscarded(r)
	if !stopped && s.lostByBrokers(r) {
		return
	}
	if s.shares() {
		s.lostInShareGroup(r, stopped)
		return
	}
	got, commit := s.last(forever, received(r)), s.next(0, passes(r))
	if got == nil {
		if !stopped {
			s.undelivered(r, commit)
		}
		return
	}
	commit = s.next(got.At, passes(r)) // an earlier one has not kept the record from coming
	deliveries := xslices.Filter(s.events, received(r))
	s.earlier(deliveries)
	s.receipt(got, len(deliveries) > 1)
	s.unordered(r)
	if earlier := s.standingCommit(r, got, commit); earlier != nil {
		got, commit, s.newlyExplained = s.last(earlier.At, received(r)), earlier, true
	}
	s.work = work{got.Machine, got.At, forever}
	if commit != nil {
		s.work.to = commit.At
	}
	lostByBrokers := s.written(r)
	if lostByBrokers {
		return
	}
	s.wrote(got.Machine, got.At, min(s.work.to, s.firstEnd(got.Machine, got.At)))
	isSkipped := s.skippedLater(r, got, commit)
	switch {
	case isSkipped:
	case commit == nil:
		s.kept(r, got)
	default:
		s.passed(r, got, commit)
	}
}

// standingCommit returns a commit that had already passed the record before its last delivery, got. The commit must have stayed in
// effect: the consumer exited without committing again, or an OffsetFetch returned that offset. Otherwise the result is nil. next is
// the first commit after got, or nil.
func (s *recordStory) standingCommit(r Record, got, next *ClientEvent) *ClientEvent {
	ended := s.firstEnd(got.Machine, got.At)
	if resumed := s.next(got.At, func(e *ClientEvent) bool { return e.Kind == history.GroupOffset && e.Offset > r.Offset }); resumed != nil && next == nil {
		ended = min(ended, resumed.At)
	}
	latest := s.last(ended, func(e *ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Done > 0 })
	if ended == forever || next != nil && next.At <= ended || latest == nil || !passes(r)(latest) || s.last(latest.At, received(r)) == nil {
		return nil
	}
	return latest
}

// passes matches the commits after which a group may not read a record again.
func passes(r Record) func(*ClientEvent) bool {
	return func(e *ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Offset > r.Offset && e.Err == 0 && !e.Txn.Uncommitted() && (e.Txn == nil || e.Txn.Code == 0)
	}
}

// release returns a commit as the release of its records. In a transaction that is the end of the transaction.
func (e *ClientEvent) release() release {
	if e.Txn != nil {
		return release{e.Machine, max(e.Txn.Asked, e.Txn.Ended), e.Done}
	}
	return release{e.Machine, e.At, e.Done}
}

// kept tells what has happened to the last machine that got a record, which no commit has passed since.
func (s *recordStory) kept(r Record, got *ClientEvent) {
	s.trail.Kept = true
	s.hitOrCrashed(got.Machine, got.At, forever)
	s.revoked(got.Machine, got.At, forever)
	s.thrownOut(got.Machine, got.At, forever)
	if s.group != "" {
		s.tell(got.At, EvNotCommitted.by("").group(s.group).record(r), "no member has committed an offset above %d since", r.Offset)
		s.latest().aside = true
	}
	s.standsStill(got.Machine, got.At)
	if stores := s.unreadStores(got.Machine); len(stores) > 0 {
		s.doubt(doubtStored, "what %s stored for the record in %s", got.Machine, phrase.List(stores, "or"))
	}
}

// passed tells the commit that has passed a record after its last delivery, and blames it if the work was still going on.
func (s *recordStory) passed(r Record, got, commit *ClientEvent) {
	own, id := commit.release(), s.check.record.ID()
	next, end := s.next(commit.At+1, func(e *ClientEvent) bool { return e.Kind == history.Positioned && e.Offset > r.Offset }), forever
	if next != nil {
		end = next.At
	}
	s.hitOrCrashed(commit.Machine, got.At, end)
	did, d := fmt.Sprintf("%s committed offset %d", commit.Machine, commit.Offset), EvCommitted.of(commit)
	isStored := slices.ContainsFunc(s.statementsWith(id), func(x *wiretap.Statement) bool { return x.Took() && x.Txn.Ended <= own.at })
	if commit.Done == 0 && (next == nil || next.Offset < commit.Offset) {
		did = fmt.Sprintf("%s sent a commit of offset %d, and did not learn the result", commit.Machine, commit.Offset)
	}
	release := s.blameCommit(got, commit)
	s.trail.Machine, s.trail.From, s.trail.To, release.Blamed = got.Machine, got.At, commit.At, !isStored
	if isStored {
		s.tell(own.at, d, "%s", did) // the statements tell what has become of it
		s.stored(id)
		return
	}
	interrupted := min(end, s.firstEnd(commit.Machine, got.At))
	if s.aborted(id, got, commit, interrupted) {
		s.act(atRelease, commit.Machine, own.at, d, "%s in a later transaction", did)
		s.should = advise(noRewind, commit.Machine, "after an abort, seek back to the committed offsets before consuming more")
	} else if last, ok := s.abandoned(r, commit.Machine, got.At, interrupted); ok {
		release.Blamed = false
		s.act(atRelease, commit.Machine, own.at, d, "%s%s", did, s.doneAt(r, commit, forever, "processed"))
		s.ranOn(last)
	} else if early, others := s.tooEarly(r, own, interrupted, s.commitsOf(r.Topic)); early {
		release.Early = true
		s.act(atRelease, commit.Machine, own.at, d, "%s%s", did, s.doneAt(r, commit, commit.At, "done"))
		s.should, s.inFlight = evident(earlyRelease, commit.Machine), others
	} else {
		s.act(atRelease, commit.Machine, own.at, d, "%s%s", did, s.doneAt(r, commit, forever, "processed"))
		if !doneBy(s.writes(r, id), own.at) {
			s.doubtRelease(got.Machine, "commit")
		}
	}
	if next != nil && (next.Offset == commit.Offset || s.should.settled) {
		s.tell(next.At, EvPositioned.of(next), "%s resumed at offset %d", next.Machine, next.Offset)
	}
	s.revokedAtCommit(got, commit, next)
	s.thrownOut(commit.Machine, got.At, end)
}

// commitsOf returns a function that finds the first confirmed commit of the group past a record of a topic.
func (s *recordStory) commitsOf(topic string) func(Record) (release, bool) {
	commits := s.w.ClientEvents(func(k history.Kind, p wiretap.Partition) bool { return k == history.CommitInvoked && p.Topic == topic })
	return func(x Record) (release, bool) {
		for _, e := range commits {
			if e.Group == s.group && e.in.Number == x.Partition && e.Done > 0 && passes(x)(e) {
				return e.release(), true
			}
		}
		return release{}, false
	}
}

// undelivered explains why no consumer has got a record. commit is the first one past it, or nil.
func (s *recordStory) undelivered(r Record, commit *ClientEvent) {
	told := s.diverged(r) || s.reused(r) || s.missing(r)
	if !told {
		s.skipped(r, commit)
	}
}

// firstEffects returns the first effect for each id.
func firstEffects(effects []Effect) map[string]Effect {
	first := map[string]Effect{}
	for _, x := range slices.Backward(effects) {
		first[x.ID] = x
	}
	return first
}

// missing explains why consumers that were before a record did not get it: the log did not have it anymore, or an open
// transaction held it back. It returns false if neither is the case.
func (s *recordStory) missing(r Record) bool {
	over := s.next(0, func(e *ClientEvent) bool { return e.Kind == history.Delivered && e.Offset >= r.Offset })
	if over == nil {
		held := s.last(forever, func(e *ClientEvent) bool { return e.Kind == history.FetchDone })
		beyond := func(e *ClientEvent) bool {
			return e.Kind == history.Delivered && e.Offset >= held.Offset || e.Kind == history.Positioned && e.Offset > r.Offset
		}
		if held == nil || held.Offset > r.Offset || s.next(0, beyond) != nil {
			return false
		}
		s.act(atDelivery, held.Machine, max(held.At, r.At), EvBlocked.of(held), "%s is blocked at offset %d", held.Machine, held.Offset)
		s.because(whyOpenTransaction, "%s waits for the end of a transaction that is open at offset %d (isolation.level=read_committed)", held.Machine, held.Offset)
		return true
	}
	began := s.last(over.At, func(e *ClientEvent) bool { return e.Kind == history.Positioned && e.Machine == over.Machine })
	if began == nil || began.Offset > r.Offset || r.Offset < 0 {
		return false
	}
	s.act(inLog, "", over.At, EvNotInLog.of(over).offset(r.Offset), "%s read past offset %d without receiving it", over.Machine, r.Offset)
	s.because(whyNotInLog, "the record was no longer in the log when %s fetched its offset", over.Machine)
	isCompacted := slices.ContainsFunc(s.w.deletions, func(d Deletion) bool {
		return d.Compaction && d.At <= over.At && d.Topic == r.Topic && d.Number == r.Partition && r.Offset < d.Below
	})
	if i := slices.IndexFunc(s.all, func(x Record) bool {
		return x.Topic == r.Topic && x.Partition == r.Partition && x.Key == r.Key && x.Offset > r.Offset && x.sent.at < over.At
	}); i >= 0 && isCompacted {
		s.because(whyNotInLog, "compaction removed the record before the service had processed it, because %s has the same key", s.all[i].place())
	}
	return true
}

// covered returns the records from r on that a commit has passed.
func (s *recordStory) covered(r Record, commit *ClientEvent) Records {
	return xslices.Filter(s.records, func(x Record) bool {
		return x.Topic == r.Topic && x.Partition == r.Partition && r.Offset <= x.Offset && x.Offset < commit.Offset
	})
}

// doneAt says whether the later records that a commit has passed had their effects at a time, and uses a verb for that. It tells a commit
// before all work from one that skips unfinished records.
func (s *recordStory) doneAt(r Record, commit *ClientEvent, at time.Duration, verb string) string {
	all, first := s.covered(r, commit), firstEffects(s.effects)
	if len(all) <= 1 || s.check.Untimed && at != forever {
		return ""
	}
	if i := lastIndex(all, func(x Record) bool { did, has := first[x.ID()]; return has && did.At <= at }); i >= 0 {
		return fmt.Sprintf(" (the later record %s was %s)", all[i].place(), verb)
	}
	return fmt.Sprintf(" (none of the %d records from offset %d on was %s)", len(all), r.Offset, verb)
}

// unread tells what has happened to the last owner of a partition that nobody reads any more.
func (s *recordStory) unread(r Record) {
	owner := s.last(forever, func(e *ClientEvent) bool { return e.Kind == history.Assigned })
	if owner == nil {
		return
	}
	s.tell(owner.At, EvAssigned.of(owner), "%s was the last member to be assigned partition %s-%d", owner.Machine, r.Topic, r.Partition)
	s.latest().aside = true
	s.work, s.trail.Kept = work{owner.Machine, max(owner.At, r.At-recently), forever}, true
	s.hitOrCrashed(owner.Machine, max(owner.At, r.At-recently), forever)
	s.thrownOut(owner.Machine, owner.At, forever)
	s.standsStill(owner.Machine, r.At)
	if g := s.w.groups[s.group]; g.rebalancing > 0 && len(g.members) > 0 {
		s.tell(g.rebalancing, EvRebalance.by("").group(s.group), "group %s began a rebalance, which never finished", s.group)
	}
}

// created returns when a partition got its first leader, if other partitions of the topic are older.
func (s *recordStory) created(r Record) time.Duration {
	oldest, own := forever, forever
	for _, e := range s.w.events {
		if e.kind == becameLeader && e.topic == r.Topic {
			if oldest = min(oldest, e.at); e.partition == r.Partition {
				own = min(own, e.at)
			}
		}
	}
	if own == forever || own < oldest+time.Second {
		return 0
	}
	return own
}

// dirty explains the effect of a record whose transaction was not committed.
func (s *recordStory) dirty(b *Check) {
	s.sent(b.record)
	if got := cause(s.reaching(b.record, b.at[0]), b.at[0], nil); got != nil {
		s.about(got.record)
		s.delivered(got, b.record)
	}
	s.did(b.at[0], b.Name, "its")
}
