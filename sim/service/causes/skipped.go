package causes

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// skipped explains why the group moved past a record.
func (t *lossRules) skipped() (Loss, Claim) {
	s := t.x.Skip
	if s.LostTail != nil {
		return t.afterElection(s)
	}
	if t.x.Got == nil {
		t.newPartition(s.Began.At)
	}
	began, who := s.Began, s.Began.Machine
	isCommit, atLookup := began.Kind == history.CommitInvoked, s.Lookup != nil && s.Lookup.Offset == began.Offset
	var lost, why Claim
	if s.LostCommit != nil {
		lost = t.lostCommit(s.LostCommit)
	}
	failed, proof := t.failedLookup(began, s.Lookup), Proof{}
	if s.IsReset() && !failed.Exists() {
		proof["lookup"] = t.add(s.Lookup.As(ledger.Lookup))
	}
	if !isCommit || s.End != nil || atLookup {
		proof["start"] = t.add(began.As(ledger.Positioned))
	}
	if isCommit {
		proof["commit"] = t.add(began.As(ledger.Committed)).as("committed")
	}
	switch {
	case lost.Exists():
		return AfterBrokerLoss, claim(LostCommit, Proof{"start": proof["start"].wrong("")}).as("reset-after-loss").before(lost)
	case s.IsReset():
		proof["start"].wrong(who)
		t.advise(startsAtEnd, who, "fix-earliest", nil)
		commit := t.Last(began.At, func(e *ledger.ClientEvent) bool { return ledger.Confirmed(e) && e.Done < began.At })
		if commit == nil || t.OffsetExpiry(began.In, commit.Done) != nil {
			why = claim(ResetToLatest, proof)
		} else { // the lookup without a result came before that commit
			t.Fix = Claim{}
		}
	case atLookup: // the run does not show who committed it
		proof["start"].saying("started-at-commit", t.Group)
	case s.End != nil && t.OutOfRange(s.End) != nil:
		why = claim(JumpToEnd, proof).as("jumped-out-of-range")
	case s.End != nil && s.Lookup != nil:
		proof["lookup"] = note(s.Lookup.As(ledger.Lookup))
		why = claim(JumpToEnd, proof).as("jumped-despite-offset")
	case s.End != nil:
		why = claim(JumpToEnd, proof)
	case isCommit:
		why = or(t.byOtherMember(began), claim(CommittedUnread, proof))
	default:
		why = claim(Jump, proof)
	}
	if failed.Exists() {
		why, t.Fix = failed, Claim{Wording: "fix-lookup"}
	}
	t.minor = why
	return Skipped, why
}

// soughtPast is the cause if Poll went on with a later record in place of one that its client had fetched, and no commit had passed that.
func (t *lossRules) soughtPast() Claim {
	got := t.x.Got
	if got == nil || t.attempted || t.fetch.Outcome != ledger.Discarded || t.Consumption(t.x.Deliveries[0]).Polled {
		return Claim{}
	}
	next := t.NextPoll(got)
	if next == nil || *next.Offset <= got.Offset || !t.IsSameProcess(got.Machine, got.At, next.At) || t.Last(next.At, ledger.Passes(t.x.Record)) != nil {
		return Claim{}
	}
	return claim(Jump, Proof{"fetch": t.fetch, "next": t.add(*next).named().wrong(got.Machine)}).as("sought-past")
}

// afterElection explains the skip of a record that got the offset of a lost one.
func (t *lossRules) afterElection(s *ledger.Skip) (Loss, Claim) {
	old, e := s.LostTail.ReadUpTo, s.LostTail.Election
	proof := t.lostTail(s.LostTail, "offsets-reused")
	if s.Began != nil {
		proof["start"] = t.add(s.Began.As(ledger.Positioned)).as("continued")
	}
	if !s.KeptPosition {
		proof["election"].wrong("")
	} else if who := proof["start"].wrong(s.Began.Machine).Machine; who == old.Machine && t.Last(s.Began.At, func(x *ledger.ClientEvent) bool {
		return x.Kind == history.Positioned && x.At > old.At && x.Offset != old.Offset+1
	}) == nil {
		t.advise(missedTruncation, who, "", nil)
		if lookup := t.Next(old.At, ledger.Is(history.GroupOffset)); lookup == nil || lookup.At > s.Began.At { // its client knew the leader epoch of its position
			t.Fix = Claim{Wording: "fix-truncation"}
			return Skipped, claim(MissedTruncation, proof)
		}
	}
	lost := t.x.Record
	lost.Offset = e.Offset
	proof["allowed"] = t.allowed(e.At, t.AllowedAt(e.At, lost))
	return AfterBrokerLoss, claim(OffsetReused, proof)
}

// newPartition adds the creation of the partition, if other partitions of the topic are older, and its assignment until a time.
func (t *lossRules) newPartition(until time.Duration) {
	in := t.x.Record.In()
	oldest := slices.IndexFunc(t.Brokers, func(e recording.BrokerEvent) bool { return e.Kind == recording.Elected && e.In.Topic == in.Topic })
	own := t.Elections(in)
	if len(own) == 0 || own[0].At < t.Brokers[oldest].At+time.Second {
		return
	}
	t.add(ledger.Event{At: own[0].At, Kind: ledger.Created}.In(in)).minor()
	if e := t.Next(own[0].At, ledger.Is(history.Assigned)); e != nil && e.At <= until {
		t.assigned(e).as("assigned-new")
	}
}

// failedLookup is the cause if a consumer got an error in place of its committed offset, and then took the position began from
// auto.offset.reset. looked is its last successful lookup, or nil.
func (t *timeline) failedLookup(began, looked *ledger.ClientEvent) Claim {
	reset := t.Last(began.At, func(e *ledger.ClientEvent) bool {
		return ledger.By(began.Machine, history.ListDone)(e) && e.Offset == began.Offset
	})
	if reset == nil {
		return Claim{}
	}
	for _, s := range t.Tap.Errors() {
		i, _ := slices.BinarySearch(s.Times, reset.At+1)
		if s.Machine == began.Machine && s.API == kmsg.OffsetFetch.Name() && i > 0 && s.Times[i-1] >= reset.At-ledger.Recently && (looked == nil || looked.At <= s.Times[i-1]) {
			return claim(LookupFailed, Proof{"error": t.add(ledger.ErrorOf(s, s.Times[i-1])).as("lookup-error"), "start": t.add(began.As(ledger.Positioned))})
		}
	}
	return Claim{}
}

// OfFailedLookup is the cause of a consumer's position if it ignored a failed OffsetFetch, and otherwise zero. looked is its last
// successful lookup, or nil.
func OfFailedLookup(p *ledger.Partition, began, looked *ledger.ClientEvent) Claim {
	return (&timeline{Partition: p}).failedLookup(began, looked)
}
