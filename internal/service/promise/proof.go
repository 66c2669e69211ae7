package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/faults/catalog"
)

// The code that proposes a cause is not trusted. A report prints the cause only if its timeline has the events that proofs lists.

// claim reports whether an event can be the next step of a proof. before is the previous step, or the zero value.
type claim func(s *recordStory, e, before Event) bool

// proofOf says which events prove some causes, in the order in which they must have happened.
type proofOf struct {
	causes []Code
	claims []claim
}

// A cause that is not in proofs is never printed.
var proofs = []proofOf{
	{[]Code{whyBrokerLoss, whyAcks1}, []claim{is(EvElected)}},
	{[]Code{whyDeleted, whyNotInLog}, []claim{is(EvProduced), is(EvDeleted, EvNotInLog)}},
	{[]Code{whyOffsetReused, whyMissedTruncation, whyLostPosition}, []claim{is(EvReadUpTo), is(EvElected)}},
	{[]Code{whyLostCommit}, []claim{is(EvCommitted), is(EvElected), is(EvLookup)}},
	{[]Code{whyResetToLatest}, []claim{is(EvLookup), startedWithoutOffset}},
	{[]Code{whyLookupFailed}, []claim{is(EvError), is(EvPositioned)}},
	{[]Code{whyJumpToEnd, whyJump}, []claim{startedPast}},
	{[]Code{whyRestartedPast}, []claim{fetched, endedProcess, startedPast}},
	{[]Code{whyCommittedUnread}, []claim{released}},
	{[]Code{whyEarlyCommit, whyErrorThenCommit, whyOtherPath}, []claim{consumed, bySameProcess(released)}},
	{[]Code{whyCommitBeforeAck, whyNoOutput, whyCommitThenStall}, []claim{consumed, notCutShort(bySameProcess(released))}},
	{[]Code{whySendDropped, whyAttemptDropped}, []claim{notCutShort(failedAttempt)}},
	{[]Code{whyNoRewind}, []claim{consumed, failedAttempt, released}},
	{[]Code{whyMarkedEarly}, []claim{is(EvStatement), endedProcess}},
	{[]Code{whyRowSkipped, whyLostUpdate, whyStaleOverwrite}, []claim{is(EvStatement), is(EvStatement)}},
	{[]Code{whyStoreLoss}, []claim{is(EvVanished), is(EvFault, EvExited)}},
	{[]Code{whyShareStart}, []claim{is(EvShareState)}},
	{[]Code{whyShareRejected, whyShareLimit}, []claim{fetched, is(EvShareAck, EvShareEnd)}},
	{[]Code{whyAcks0, whyReusedSequence, whyKeyReused, whyRetrying, whyNotProducing}, []claim{attempted}},
	{[]Code{whyOpenTransaction, whyNoConsumer}, []claim{is(EvBlocked, EvNotConsumed)}},
	{[]Code{whySendRefused}, []claim{consumed, failedAttempt, consumed}},
	{[]Code{whyAborts}, []claim{consumed, is(EvTxnEnd), consumed}},
	{[]Code{whyThreadExited}, []claim{is(EvThreadEnd)}},
	{[]Code{whyExits}, []claim{is(EvExited)}},
	{[]Code{whyMembersRemoved, whySharedID}, []claim{is(EvRemoved, EvFenced)}},
	{[]Code{whyDown, whyNotFetching}, []claim{is(EvAssigned, EvConsumed)}},
	{[]Code{whyStalled, whyErrorThenSkip, whyShareOrder, whyOffsetsOutside}, []claim{fetched}},
	{[]Code{whySameID, whyNoIdempotence}, []claim{is(EvProduced, EvRequest), is(EvProduced, EvRequest)}},
	{[]Code{whyRetryStored}, []claim{is(EvRetries)}},
	{[]Code{whyTwicePerDelivery}, []claim{consumed, attempted}},
	{[]Code{whyTwoCopies, whySeparateGroups, whyUncommitted, whyRewound, whyShareRedelivery, whyOffsetExpired}, []claim{consumed, consumed}},
	{[]Code{whyLowCommit, whyCommitRejected, whyCommitUnanswered, whyCommitLate, whyCommitIgnored, whyTransactionFailed, whyTransactionOpen}, []claim{consumed, is(EvCommitted), consumed}},
	{[]Code{whyRevoked}, []claim{consumed, bySameProcess(is(EvRevoked)), consumed}},
	{[]Code{whyEvicted}, []claim{is(EvRemoved), consumed}},
	{[]Code{whyZombieCommit, whyLateWork}, []claim{is(EvAssigned), is(EvTxnEnd, EvProcessed)}},
	{[]Code{whyReadUncommitted}, []claim{is(EvProduced), is(EvConsumed)}},
	{[]Code{whyRetryOvertaken}, []claim{failedAttempt}},
	{[]Code{whyOutOfOrder}, []claim{is(EvProcessed), is(EvProcessed)}},
	{[]Code{whySwappedUpstream}, []claim{is(EvProduced), is(EvProduced)}},
	{[]Code{whyStoredLate}, []claim{is(EvProcessed), is(EvProcessed), is(EvStored)}},
}

// proof returns the indexes of the events that prove a cause, or nil. Of several proofs it takes the latest.
func (s *recordStory) proof(code Code, events []Event) []int {
	var search func(claims []claim, from int, before Event) []int
	search = func(claims []claim, from int, before Event) []int {
		if len(claims) == 0 {
			return []int{}
		}
		for i := len(events) - 1; i >= from; i-- {
			e, next := events[i], i+1
			if e.Kind == EvRequest && s.trail.Lost { // one event shows both the arrival of a request and its response
				next = i
			}
			if !claims[0](s, e, before) {
				continue
			}
			if rest := search(claims[1:], next, e); rest != nil {
				return append(rest, i)
			}
		}
		return nil
	}
	for _, p := range proofs {
		if slices.Contains(p.causes, code) {
			return search(p.claims, 0, Event{})
		}
	}
	return nil
}

// verify marks the events that prove the cause of a failure, or withdraws the cause if there are none.
func (s *recordStory) verify(f *Failure) {
	cited := s.proof(f.Code, f.Events)
	for i, e := range f.Events {
		f.Events[i].Proves = cited != nil && (e.Proves || slices.Contains(cited, i))
	}
	if cited == nil && f.Code != "" {
		f.WithdrawCause()
	}
}

func is(kinds ...EventKind) claim {
	return func(_ *recordStory, e, _ Event) bool { return slices.Contains(kinds, e.Kind) }
}

// isIn reports whether an event is about the partition of a record.
func (d Data) isIn(r Record) bool {
	return d.Topic == r.Topic && d.Partition != nil && *d.Partition == r.Partition
}

// fetched matches a delivery of the failing record. A duplicate may come from any copy of it. Share groups give no offset here.
func fetched(s *recordStory, e, _ Event) bool {
	if e.Kind != EvConsumed || e.Offset == nil {
		return e.Kind == EvConsumed || e.Kind == EvRequest
	}
	isRecord := func(r Record) bool { return e.isIn(r) && (r.Offset == *e.Offset || r.Offset < 0) }
	return isRecord(s.trail.Record) || !s.trail.Lost && slices.ContainsFunc(s.copies(s.check.record, true), isRecord)
}

// consumed is fetched, unless the application is known not to have received the record.
func consumed(s *recordStory, e, before Event) bool {
	return e.Outcome != discarded && fetched(s, e, before)
}

// released matches the commit, the acceptance or the response after which the record is not delivered again.
func released(s *recordStory, e, _ Event) bool {
	r := s.trail.Record
	return e.Kind == EvRequest || e.Kind == EvShareAck || e.Kind == EvCommitted && e.isIn(r) && *e.Offset > r.Offset && e.Outcome != rejected
}

func startedPast(s *recordStory, e, _ Event) bool {
	return e.Kind == EvPositioned && e.isIn(s.trail.Record) && *e.Offset > s.trail.Record.Offset
}

// startedWithoutOffset is startedPast at a time when the brokers had no committed offset: there never was one, or it had expired.
func startedWithoutOffset(s *recordStory, e, before Event) bool {
	commit := s.last(e.At, func(x *ClientEvent) bool { return x.Kind == history.CommitInvoked && 0 < x.Done && x.Done < e.At })
	r := s.trail.Record
	return startedPast(s, e, before) && (commit == nil || s.offsetExpiry(r.Topic, r.Partition, commit.Done) != nil)
}

// attempted matches a send, a call or a statement of a service, or its result.
func attempted(s *recordStory, e, before Event) bool {
	return e.Machine != loadMachine && is(EvProduced, EvCall, EvStatement, EvProcessed)(s, e, before)
}

func failedAttempt(s *recordStory, e, before Event) bool {
	failed := e.Outcome == rejected || e.Outcome == noResponse || e.Transaction != "" && e.Transaction != txnCommitted
	return e.Kind == EvDBRollback || failed && attempted(s, e, before)
}

// endedProcess matches the kill, the shutdown or the exit of the process of the previous step.
func endedProcess(_ *recordStory, e, before Event) bool {
	return e.Machine == before.Machine && (e.Kind == EvExited || e.fault != nil && catalog.Of(e.fault.Action()).EndsProcess())
}

// notCutShort is for causes that say what a process never did. They need a process that had the time to do it.
func notCutShort(c claim) claim {
	return func(s *recordStory, e, before Event) bool { return !s.isCutShort() && c(s, e, before) }
}

// bySameProcess requires that the process of the previous step has made this one, and not a later process on its machine.
func bySameProcess(c claim) claim {
	return func(s *recordStory, e, before Event) bool {
		return c(s, e, before) && e.Machine == before.Machine && s.isSameProcess(e.Machine, before.At, e.At)
	}
}

// processEnd returns when the process that a machine ran at a time was killed, exited, or was told to shut down. The last can be earlier.
func (s *recordStory) processEnd(machine string, at time.Duration) time.Duration {
	began := s.last(at, func(e *ClientEvent) bool { return e.Machine == machine && e.Kind == history.GroupOffset })
	if began != nil && s.isStop(s.firstEnd(machine, began.At)) {
		at = began.At
	}
	return s.firstEnd(machine, at)
}

// isSameProcess reports whether a machine has not restarted between two times.
func (s *recordStory) isSameProcess(machine string, from, to time.Duration) bool {
	ended := s.processEnd(machine, from)
	return to <= ended || s.isStopping(&ClientEvent{Machine: machine, At: to}, machine, ended)
}
