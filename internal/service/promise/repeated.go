package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/faults"
	"trial/internal/wire"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// repeated explains why a record has several effects.
func (s *recordStory) repeated(b *Check) {
	first, second := s.repeatedPair(b)
	all := s.reaching(b.record, second)
	own := slices.DeleteFunc(s.copies(b.record, false), func(r Record) bool { return r.Topic != b.record.Topic })
	for i, r := range own {
		if r = located(r, all); i < 3 || r.place() == b.record.place() {
			s.sent(r)
		}
	}
	if len(own) > 1 && own[0].acked() && own[1].acked() && b.resent[b.record.ID()] == 0 {
		s.because(whySameID, "%s and %s have the same id", own[0].place(), own[1].place())
	}
	// The story follows the deliveries. A zombie has the first delivery, but may have the second effect.
	early, later := first, second
	if isZombie(all, first, second) {
		early, later = second, first
	}
	var again redelivery
	if first.record != nil && second.record != nil && retried(first.record.sent, second.record.sent) && cause(all, first, nil) == cause(all, second, nil) {
		s.copied(b.record, nil, *first.record, *second.record)
	} else if cause(all, second, nil) != nil {
		again = s.twice(b.record, all, early, later)
	} else if !b.record.IsRequest() {
		s.unrelated(b.record, second)
	}
	if first.Machine != "" {
		s.hitOrCrashed(first.Machine, first.At, second.At)
	}
	for _, f := range s.faults { // a pause may have made the second machine a zombie before the record existed
		if at := time.Duration(f.At); second.Machine != "" && f.Action() == faults.Pause && at < first.At && s.lastsUntil(f, first.At) {
			s.hit(second.Machine, at, at)
		}
	}
	s.trail.Machine, s.trail.From, s.trail.To = s.work.machine, s.work.from, second.At
	blamed := again.brokerLoss.isKnown() || s.blameLowCommit(b.record, again) || s.blameRevocation(b.record, early, again)
	if !blamed {
		s.blameEffect(b.record, second, cause(all, second, nil), "the second side effect")
	}
	late := first.record != nil && s.txnCommit(*first.record)
	if b.Untimed && second.record == nil {
		s.tell(second.At, EvProcessed.by("").count(len(b.at)), "the %s have it %d times", b.Name, len(b.at))
	} else {
		s.did(first, b.Name, "first") // after a delivery at the same time
		s.did(second, b.Name, "second")
	}
	if !s.hasAct() {
		s.latest().blame("", cmp.Or(second.Machine, again.receiver()))
	}
	secondLate := second.record != nil && s.txnCommit(*second.record)
	if early.record == second.record {
		late = secondLate
	}
	written := slices.DeleteFunc(own, func(r Record) bool { return r.sent.outcome != history.OK })
	if again.brokerLoss.isKnown() {
		s.because(again.brokerLoss.code, "%s, so the group read the record again", again.brokerLoss.text)
	} else if !s.should.settled && len(written) == 1 && b.record.Offset >= 0 {
		s.should = s.againstRepetition(b.record, early, later, again, late)
		s.blameLateOffsets(b.record, early, later, again)
	}
}

// isZombie reports whether the machine of the second effect got the record before that of the first one.
func isZombie(all []*delivery, first, second Effect) bool {
	if first.Machine == "" || second.Machine == "" || first.Machine == second.Machine {
		return false
	}
	x, y := cause(all, first, nil), cause(all, second, nil)
	return x != nil && y != nil && y.At < x.At
}

// redelivery is a second delivery of a record to its group, which has led to the second effect. It is zero if the run does not show one.
type redelivery struct {
	*ClientEvent
	lookup      *ClientEvent // the response with the committed offset from which the machine began, or nil
	revocation  *ClientEvent // of the partition from the first receiver, if that could have committed and has not tried to
	brokerLoss  reason       // how a loss in the brokers made the group go back, if one did
	uncommitted bool         // no offset above the record was committed by then
}

// receiver returns the machine that has got the record again, or "".
func (d redelivery) receiver() string {
	if d.ClientEvent == nil {
		return ""
	}
	return d.Machine
}

// againstRepetition returns what would have prevented the second effect of a record that is in the log once, if the run shows it.
// late says that the transaction of the first effect was committed after its machine had lost the partition.
func (s *recordStory) againstRepetition(r Record, first, second Effect, again redelivery, late bool) Advice {
	who := second.Machine
	overtaken := first.At > second.At // the machine of the first delivery has had the second effect
	if overtaken && (first.record == nil || first.record.sent.txn == nil) {
		who = first.Machine
	}
	if first.record == nil || second.record == nil {
		if overtaken && again.ClientEvent != nil {
			return advise(notIdempotent, who, deduplicate+"; %s had processed %s in the meantime", second.Machine, r.place())
		}
		if again.ClientEvent == nil || !doneBy(s.writes(r, r.ID()), again.At) {
			return Advice{}
		}
		return advise(notIdempotent, who, deduplicate)
	}
	txn, other := first.record.sent.txn, second.record.sent.txn
	offset := s.last(forever, func(e *ClientEvent) bool { return txn != nil && e.Txn == txn && e.Offset > r.Offset && e.Err == 0 })
	switch {
	case (txn == nil) != (other == nil):
		return advise(outputOutside, "", "produce all output in transactions; one of the two records was outside any")
	case txn != nil && txn == other:
		return advise(writtenAgain, who, "produce the output once; both records are in the same transaction")
	case again.ClientEvent == nil || again.shared || s.group == "":
	case txn == nil && again.uncommitted && !s.usesStores(who):
		s.blameSetting(who, NoTransactions)
		return advise(noTransaction, who, "write the output and the offsets in one transaction")
	case txn == nil:
	case offset == nil && !s.sendsOffsets() && again.uncommitted:
		return advise(offsetsOutside, first.Machine, addOffsets)
	case offset == nil && again.uncommitted:
		return advise(offsetsOutside, first.Machine, "commit offset %d in the same transaction as the output; the first transaction lacked it", r.Offset+1)
	case offset == nil:
	case late && !again.uncommitted && again.lookup != nil && again.lookup.Offset <= r.Offset: // the response was on its way during the commit
		if offset.Why == "" && !again.lookup.Committed {
			return advise(noFencing, "", "use a client that sends its member id with transactional offsets, and fetches stable offsets (KIP-447)")
		}
	case txn.State == wiretap.TxnCommitted && !again.uncommitted:
		return advise(writtenAgain, who, "resume from the committed offset; the first output for %s was committed together with it", r.place())
	case again.lookup == nil:
	case offset.At < again.lookup.At && !again.lookup.Committed:
		return advise(noFencing, again.Machine, "use a client that fetches stable offsets, so that it waits for open transactions (KIP-447)")
	case late && offset.At > again.lookup.At && offset.Why == "":
		return advise(noFencing, first.Machine, "send the member id with transactional offsets, so that the group fences a former owner (KIP-447)")
	}
	return Advice{}
}

const deduplicate = "make the side effect idempotent, for example by deduplicating on the record's id"

// blameLowCommit blames the commit of a finished record's own offset, if the group never commits a higher one than it has received. It
// reports whether it has blamed one.
func (s *recordStory) blameLowCommit(r Record, again redelivery) bool {
	if again.ClientEvent == nil || !again.uncommitted {
		return false
	}
	commit := s.last(again.At, func(e *ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Done > 0 })
	if commit == nil || commit.Offset != again.Offset || !doneBy(s.writes(r, r.ID()), commit.release().at) {
		return false
	}
	const fewest = 3
	exact, ends := 0, map[wiretap.Partition]int64{}
	for _, e := range s.w.ClientEvents(func(_ history.Kind, p wiretap.Partition) bool { return p.Topic == again.in.Topic }) {
		switch end := ends[e.in]; {
		case e.Kind == history.Delivered && ServiceOf(e.Machine) == ServiceOf(commit.Machine):
			ends[e.in] = max(end, e.Offset+1)
		case e.Kind != history.CommitInvoked || e.Group != s.group || end == 0:
		case e.Offset >= end:
			return false
		case e.Offset == end-1:
			exact++
		}
	}
	if exact < fewest {
		return false
	}
	s.act("", commit.Machine, commit.At, EvCommitted.of(commit), "%s committed offset %d", commit.Machine, commit.Offset)
	s.because(whyLowCommit, "%s commits the offset of the record that it just processed, but a committed offset names the next record to read", commit.Machine)
	s.should = advise(lowCommit, commit.Machine, "commit the record's offset plus 1, here %d", commit.Offset+1)
	return true
}

// usesStores reports whether a machine keeps anything outside Kafka, which a transaction of Kafka would not cover.
func (s *recordStory) usesStores(machine string) bool {
	return s.check.KeepsIn != nil && len(s.check.KeepsIn(machine)) > 0 ||
		slices.ContainsFunc(s.w.Tap.Stores.Statements, func(x *wiretap.Statement) bool { return x.Machine == machine })
}

// twice tells the deliveries that led to two effects of the record r.
func (s *recordStory) twice(r Record, all []*delivery, first, second Effect) (found redelivery) {
	again := cause(all, second, nil)
	if again == nil {
		return found
	}
	got := cmp.Or(cause(all, first, again), again)
	s.about(got.record)
	member := s.asMember(got.Machine)
	s.work = work{got.Machine, got.At, min(second.At, first.At+recently)}
	switch {
	case got.record.place() != again.record.place(): // each copy has its own offset, so a commit of one does not concern the other
		s.because(whyTwoCopies, "the log has the record twice, as %s and %s, and each copy was processed", got.record.place(), again.record.place())
		s.delivered(got, Record{})
		s.about(again.record)
		s.delivered(again, Record{})
		s.copied(r, all, got.record, again.record)
	case got == again:
		s.because(whyTwicePerDelivery, "%s fetched the record once, but processed it twice%s", got.Machine, s.firstFailure(r, second.At))
		s.delivered(got, r)
		s.hit(got.Machine, got.At, second.At)
		s.detail(got.At, EvConsumedOnce.by(got.Machine), "%s fetched it only once before the second side effect", got.Machine)
		s.latest().aside = true
	case member != s.asMember(again.Machine):
		s.because(whySeparateGroups, "%s and %s both consumed the record, because they are not in the same consumer group", got.Machine, again.Machine)
		s.delivered(got, r)
		s.tellDelivery(again.ClientEvent, "it", s.asMember(again.Machine))
	case got.shared:
		s.delivered(got, r)
		s.tellRedelivery(again.ClientEvent, fmt.Sprintf(" (delivery %d)", again.deliveries))
		s.redelivered(got.record, got.ClientEvent, again.ClientEvent)
		s.hit(got.Machine, got.At, again.At)
		found.ClientEvent = again.ClientEvent
	default:
		deliveries := slices.DeleteFunc(xslices.Filter(s.events, received(got.record)), func(e *ClientEvent) bool { return e.At > again.At })
		if len(deliveries) > 2 && got.record.place() == r.place() {
			s.earlier(deliveries)
		} else {
			s.delivered(got, r)
			s.wrote(got.Machine, got.At, min(again.At, s.firstEnd(got.Machine, got.At)))
		}
		s.receipt(again.ClientEvent, true)
		found = s.uncommitted(got.record, got.ClientEvent, again.ClientEvent)
		s.hitOrCrashed(got.Machine, got.At, again.At)
		s.thrownOut(got.Machine, got.At, again.At)
	}
	if got.Machine == again.Machine && first.At > again.At && !s.check.Untimed { // both effects may be of the second delivery
		if got != again || first.Machine != again.Machine {
			s.why = reason{}
		}
		return redelivery{}
	}
	return found
}

// redelivered begins the reason for a duplicate.
const redelivered = "the record was redelivered and processed twice: "

// cameAgainBecause gives the reason for a redelivery as that of the failure. If another one replaces it, it stays as a fact.
func (s *recordStory) cameAgainBecause(code Code, format string, args ...any) {
	s.because(code, redelivered+format, args...)
	s.redelivery = reasonf(code, "the record was redelivered: "+format, args...)
}

// firstFailure returns the end of a sentence about the first attempt for a record, if that has seemed to fail before a time.
func (s *recordStory) firstFailure(r Record, before time.Duration) string {
	for _, w := range s.writes(r, r.ID()) {
		if w.from < before && (w.failed || w.via == ByCall && w.status/100 != 2) {
			w.done, w.failed = false, true
			return fmt.Sprintf(", after a %s for %s %s", attemptNouns[w.via], r.place(), s.resultOf(w))
		}
	}
	return ""
}

// copied explains why a topic has two records, a and b, for the record r.
func (s *recordStory) copied(r Record, all []*delivery, a, b Record) {
	x, y := a.sent, b.sent
	switch {
	case x.txn.Uncommitted() || y.txn.Uncommitted():
	case x == y:
		s.tell(x.at, repeats(int(x.attempts)-1, EvProduced), "%s sent it more than once", x.producer)
		s.because(whyRetryStored, "%s retried its send, and the broker did not recognise the retry", x.producer)
	case retried(x, y):
		s.hit(x.broker, x.at, y.at)
		s.because(whyNoIdempotence, "%s's first send was stored but %s; the retry was stored too, because the producer is not idempotent", x.producer, x.result())
		if x.timestamp == y.timestamp && s.firstEnd(x.producer, x.at) > y.at { // idempotence covers only the retries of the client library
			s.should = advise(producerRetries, x.producer, "set enable.idempotence=true")
			s.blameSetting(x.producer, NoIdempotence)
		}
	case a.Topic != r.Topic: // a service has passed the record on twice
		before := slices.DeleteFunc(slices.Clone(all), func(d *delivery) bool { return d.record.Topic == a.Topic || d.record.Topic == b.Topic })
		s.twice(r, before, Effect{At: x.at, Machine: x.producer}, Effect{At: y.at, Machine: y.producer})
	}
}

// retried reports whether a producer without idempotence has sent a record again, because it had no acknowledgement.
func retried(x, y *sending) bool {
	return x != y && x.producer == y.producer && x.sum == y.sum && x.outcome != history.OK && x.batch != nil && x.batch.Producer() < 0
}

// unrelated explains an effect on a machine that received no record with its id. The last uncommitted record that the
// machine received may have caused it.
func (s *recordStory) unrelated(r Record, x Effect) {
	if x.Machine == "" {
		return
	}
	s.detail(x.At, EvNotConsumed.by(x.Machine).record(r), "%s had not received %s", x.Machine, r.place())
	uncommitted := slices.DeleteFunc(slices.Clone(s.all), func(r Record) bool { return !r.sent.txn.Uncommitted() })
	if got := cause(s.deliveries(uncommitted), x, nil); got != nil {
		s.delivered(got, r)
	}
}

func (s *recordStory) did(x Effect, name, which string) {
	if x.record != nil {
		s.sent(*x.record)
		return
	}
	by := ""
	if x.Machine != "" {
		by = x.Machine + " processed it: "
	}
	s.tellFrom(origin{effectLog, x.n}, x.At, EvProcessed.by(x.Machine).again(which == "second"), "%s%s side effect in %s", by, which, name)
}

// lateCommit tells an unconfirmed commit of an offset, which the coordinator may have handled after a newer one.
func (s *recordStory) lateCommit(offset int64, newer *ClientEvent) {
	late := s.last(newer.At, func(e *ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Offset == offset && e.Done == 0 && e.Err == 0 && e.Txn == nil
	})
	if late != nil && newer.Txn == nil {
		s.tell(late.At, EvCommitted.of(late), "%s sent a commit of offset %d, and received no response", late.Machine, offset)
	}
}

// uncommitted explains why a record was read again: no offset above it was committed.
func (s *recordStory) uncommitted(r Record, got, again *ClientEvent) redelivery {
	began := s.last(again.At, func(e *ClientEvent) bool { return e.Kind == history.Positioned && e.Machine == again.Machine })
	if why := s.lostPosition(r, got, began); why.isKnown() {
		s.why = why
		return redelivery{ClientEvent: again, brokerLoss: why}
	}
	until := again.At
	if began != nil {
		until = began.At
	}
	looked := s.last(until, func(e *ClientEvent) bool { return e.Kind == history.GroupOffset && e.Machine == again.Machine })
	found, known := redelivery{ClientEvent: again, uncommitted: true}, until // known is when the machine learned where to begin
	if looked != nil && looked.At >= got.At {
		found.lookup, known = looked, looked.At
	}
	past := func(e *ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Offset > r.Offset && e.At >= got.At
	}
	tried := cmp.Or(s.last(known, func(e *ClientEvent) bool { return past(e) && 0 < e.Done && e.Done <= known }), s.last(known, past))
	if tried != nil {
		s.revoked(got.Machine, got.At, again.At)
	}
	start := startOf(began, again)
	resumed := func() {
		s.tell(until, EvPositioned.of(again).offset(start), "%s resumed at offset %d", again.Machine, start)
	}
	switch {
	case tried == nil && (s.group == "" || got.Machine == again.Machine && looked != nil && looked.At < got.At):
		found.uncommitted = false
		resumed()
		s.cameAgainBecause(whyRewound, "%s went back to offset %d without asking a group for the offset", again.Machine, start)
	case tried == nil:
		revocation := s.revoked(got.Machine, got.At, again.At)
		if s.couldCommit(got.Machine, got.At, again.At) {
			found.revocation = revocation
		}
		resumed()
		s.cameAgainBecause(whyUncommitted, "no member had committed offset %d yet%s", r.Offset+1, s.coordinatorFault(got.At, until))
	case tried.Err != 0:
		s.tell(tried.At, EvCommitted.of(tried), "%s tried to commit offset %d, and the group refused it: %s", tried.Machine, tried.Offset, wire.ErrorName(tried.Err))
		s.cameAgainBecause(whyCommitRejected, "the offset commit was rejected")
	case 0 < tried.Done && tried.Done <= known:
		found.uncommitted = false
		if found.brokerLoss = s.lostCommit(tried, found.lookup); found.brokerLoss.isKnown() {
			s.why = found.brokerLoss
			break
		}
		resumed()
		if x := s.offsetExpiry(r.Topic, r.Partition, tried.Done); x != nil && x.at <= known {
			s.cameAgainBecause(whyOffsetExpired, "the group's committed offset had expired (offsets.retention.minutes)")
			break
		}
		s.tell(tried.At, EvCommitted.of(tried), "%s committed offset %d", tried.Machine, tried.Offset)
		s.cameAgainBecause(whyCommitIgnored, "%s went back, although %s had committed offset %d at %s", again.Machine, tried.Machine, tried.Offset, When(tried.release().at))
		s.lateCommit(start, tried)
	default:
		s.unconfirmed(tried, again, until, resumed)
	}
	if !found.uncommitted && began != nil {
		s.why = cmp.Or(s.failedLookup(began, looked), s.why)
	} else if evicted := s.eviction(got, again.At); found.uncommitted && evicted != "" {
		s.because(whyEvicted, "%s. Offset %d was not committed by then, so the record was redelivered and processed twice", evicted, r.Offset+1)
	}
	return found
}

// unconfirmed explains a redelivery whose commit was tried, but not confirmed when the next owner started at until.
func (s *recordStory) unconfirmed(tried, again *ClientEvent, until time.Duration, resumed func()) {
	switch {
	case tried.Txn != nil && tried.Txn.State != wiretap.TxnCommitted:
		s.tell(tried.At, EvCommitted.of(tried), "%s sent offset %d in %s", tried.Machine, tried.Offset, unfinished(tried.Txn))
		s.cameAgainBecause(whyTransactionFailed, "the transaction with its offset was not confirmed")
	case tried.Txn != nil:
		s.tell(tried.At, EvCommitted.of(tried), "%s added offset %d to its transaction", tried.Machine, tried.Offset)
		state := "before the commit of %s's transaction was confirmed"
		if tried.Txn.Asked > until {
			state = "while %s's transaction was open"
		}
		resumed()
		s.cameAgainBecause(whyTransactionOpen, "%s started "+state, again.Machine, tried.Machine)
	case tried.Done > 0:
		s.tell(tried.At, EvCommitted.of(tried), "%s sent a commit of offset %d, which was confirmed only at %s", tried.Machine, tried.Offset, When(tried.Done))
		resumed()
		s.cameAgainBecause(whyCommitLate, "%s started before the offset commit was confirmed", again.Machine)
	default:
		coordinator := s.w.Tap.Coordinator(s.group, tried.At)
		s.tell(tried.At, EvCommitted.of(tried).to(coordinator), "%s sent a commit of offset %d to the coordinator (%s), and received no response", tried.Machine, tried.Offset, coordinator)
		s.cameAgainBecause(whyCommitUnanswered, "the offset commit got no response")
	}
}

// coordinatorFault returns a clause about a fault on the group's coordinator, without which the group cannot commit, or "".
func (s *recordStory) coordinatorFault(from, to time.Duration) string {
	if c := s.w.Tap.Coordinator(s.group, from); c != "" && s.hit(c, from, to) > 0 {
		return "; a fault had hit the group's coordinator, " + c
	}
	return ""
}

func startOf(began, received *ClientEvent) int64 {
	if began != nil {
		return began.Offset
	}
	return received.Offset
}
