package causes

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// OfDuplicate explains a record with several effects. isResent says that the workload sent it again on purpose.
func OfDuplicate(x *ledger.Duplicate, isResent bool) *Explanation {
	t, r, first, second := &timeline{Partition: x.Partition}, x.Input, x.First, x.Second
	for i, c := range x.Copies {
		if i < 3 || c.Place() == r.Place() {
			t.sent(c)
		}
	}
	if own := x.Copies; len(own) > 1 && ledger.Acked(own[0]) && ledger.Acked(own[1]) && !isResent {
		t.Cause = claim(SameID, Proof{"a": t.sent(own[0]), "b": t.sent(own[1])})
	}
	var work ledger.Work
	switch d := x.Redelivery; {
	case x.Retry != nil:
		t.retried(x.Retry)
	case d != nil:
		t.twice(r, d, x.Later)
		work = d.Origin().Work
	case second.Machine != "" && !r.IsRequest():
		t.add(ledger.Event{At: second.At, Kind: ledger.NotConsumed, Machine: second.Machine}.On(r)).minor()
		if x.Unrelated != nil {
			t.delivered(x.Unrelated, r)
		}
	}
	if first.Machine != "" {
		t.hitOrCrashed(first.Machine, first.At, second.At)
	}
	for _, f := range t.Faults { // a pause may have made the second machine a zombie before the record existed
		if second.Machine != "" && f.Action() == faults.Pause && f.Time() < first.At && t.LastsUntil(f, first.At) {
			t.hit(second.Machine, f.Time(), f.Time())
		}
	}
	t.missedCommit(x)
	isLate := t.effects(x)
	if !x.Rewind.IsBrokerLoss() && t.Bug == "" && x.IsInLogOnce() {
		t.adviseAgainst(x, isLate)
		t.lateOffsets(x)
	}
	t.adviseKey(r)
	t.surroundings(r, work)
	return t.finish(work.Machine)
}

// OfUncommitted explains the effect of a record whose transaction was not committed. got is the delivery that led to it, or nil.
func OfUncommitted(l *ledger.Ledger, r ledger.Record, got *ledger.Delivery, x ledger.Effect) *Explanation {
	t := newTimeline(l)
	if t.sent(r); got != nil {
		t.Partition = l.PartitionOf(got.Record)
		t.delivered(got, r)
	}
	t.effect(x, "its-effect")
	t.surroundings(r, ledger.Work{})
	return t.finish("")
}

func (t *timeline) effect(x ledger.Effect, wording string) *Entry {
	if x.Record != nil {
		return t.sent(*x.Record)
	}
	return t.add(ledger.Event{At: x.At, ID: ledger.EventID{Log: ledger.EffectLog, Index: x.Index}, Kind: ledger.Processed, Machine: x.Machine, Again: wording == "second-effect"}).saying(wording, t.Name)
}

// effects adds both effects. It reports whether the transaction of the earlier delivery was committed after its machine had lost the
// partition.
func (t *timeline) effects(x *ledger.Duplicate) bool {
	isFirstLate := t.transactionCommit(x.First.Record)
	var last *Entry
	if t.Untimed && x.Second.Record == nil {
		last = t.add(ledger.Event{At: x.Second.At, Kind: ledger.Processed, Count: len(x.Effects)}).saying("effect-count", t.Name)
	} else {
		t.effect(x.First, "first-effect") // after a delivery at the same time
		last = t.effect(x.Second, "second-effect")
		if more := xslices.Filter(x.Effects, func(y ledger.Effect) bool {
			return y.At >= x.Second.At && y.Index != x.Second.Index && y.Index != x.First.Index
		}); more != nil {
			t.repeats(ledger.Processed, len(more), more[0].At, more[len(more)-1].At)
		}
	}
	if !t.firstWrong().Wrong {
		last.wrong(cmp.Or(x.Second.Machine, cmp.Or(x.Rewind.Delivery, &ledger.ClientEvent{}).Machine))
	}
	if t.Cause.Code == TwicePerDelivery {
		t.Cause.Proof["effect"] = last
		last.Tries = xslices.Count(x.Effects, func(y ledger.Effect) bool { return ledger.Preceding(x.Deliveries, y, nil) == x.Redelivery.Again })
	}
	if isSecondLate := t.transactionCommit(x.Second.Record); x.Early.Record == x.Second.Record {
		return isSecondLate
	}
	return isFirstLate
}

// transactionCommit adds the commit of the transaction of an output, which may be nil. It reports whether another machine had the
// partition of the input by then.
func (t *timeline) transactionCommit(output *ledger.Record) (isLate bool) {
	if output == nil || output.Send().Txn == nil || output.Send().Txn.Asked == 0 {
		return false
	}
	m := output.Send()
	e := ledger.Event{At: m.Txn.Ended, Kind: ledger.TxnEnd, Machine: m.Producer}.On(*output).Within(m.Txn)
	if m.Txn.State != wiretap.TxnCommitted {
		e.At = m.Txn.Asked
	}
	now := t.TakenFrom(m.Producer, m.Txn.Asked)
	if now == nil || t.Last(m.At, ledger.By(m.Producer, history.Assigned)) == nil {
		t.add(e)
		return false
	}
	t.Cause = claim(ZombieCommit, Proof{"owner": t.assigned(now), "commit": t.add(e).wrong(m.Producer)})
	return true
}

// retried explains why a producer got one record into the log twice.
func (t *timeline) retried(x *ledger.Retry) {
	a, b := x.First.Send(), x.Second.Send()
	if a == b {
		e := t.repeats(ledger.Produced, int(a.Attempts)-1, a.At, 0).saying("resent", a.Producer)
		t.Cause = claim(RetryStored, Proof{"retry": e, "send": note(ledger.SendOf(x.First))})
		return
	}
	t.hit(a.Broker, a.At, b.At)
	if t.Cause = claim(NoIdempotence, Proof{"send": t.sent(x.First), "retry": t.sent(x.Second)}); x.ByLibrary {
		t.advise(producerRetries, a.Producer, "fix-idempotence", nil)
	}
}

// twice explains the deliveries that led to two effects of an input, of which second is the later one.
func (t *timeline) twice(r ledger.Record, x *ledger.Redelivery, second ledger.Effect) {
	got, again := x.Got, x.Again
	t.Partition = x.Partition
	proof := Proof{}
	switch {
	case got.Record.Place() != again.Record.Place():
		t.Cause = claim(TwoCopies, proof)
		t.Partition = t.PartitionOf(got.Record)
		proof["fetch"] = t.delivered(got, ledger.Record{})
		t.Partition = x.Partition
		if proof["again"] = t.delivered(again, ledger.Record{}); x.Retry != nil {
			t.retried(x.Retry)
		} else if x.Upstream != nil {
			t.twice(r, x.Upstream, ledger.AsEffect(again.Record))
		}
	case got == again:
		t.Cause = claim(TwicePerDelivery, proof)
		proof["fetch"], proof["failure"] = t.delivered(got, r), t.firstFailure(r, second.At)
		t.hit(got.Machine, got.At, second.At)
		t.add(ledger.Event{At: got.At, Kind: ledger.ConsumedOnce, Machine: got.Machine}).minor().aside()
	case x.SeparateGroups:
		t.Cause = claim(SeparateGroups, proof)
		proof["fetch"], proof["again"] = t.delivered(got, r), t.add(t.Consumption(again.ClientEvent))
	case got.Shared:
		proof["fetch"], proof["again"] = t.delivered(got, r), t.fetched(again.ClientEvent)
		proof["again"].Tries = int(again.Deliveries)
		if why := t.shareRedelivery(got, again, proof); why.Exists() {
			t.Cause = claim(why.Code, nil).as("processed-again").before(why)
		}
		t.hit(got.Machine, got.At, again.At)
	default:
		all := t.Where(func(e *ledger.ClientEvent) bool { return e.At <= again.At && ledger.Delivers(got.Record)(e) })
		if len(all) > 2 && got.Record.Place() == r.Place() {
			t.earlier(all)
			proof["fetch"] = t.fetched(got.ClientEvent)
		} else {
			proof["fetch"] = t.delivered(got, r)
			t.wrote(got.Machine, got.At, again.At)
		}
		proof["again"] = t.fetched(again.ClientEvent)
		t.Cause = t.rewound(x, proof)
		t.hitOrCrashed(got.Machine, got.At, again.At)
		t.removed(got.Machine, got.At, again.At)
	}
	// Two copies explain two effects, even if one fetch has returned both.
	isAmbiguous := x.Ambiguous && got.Record.Place() == again.Record.Place() && (got != again || x.Work.Machine != second.Machine)
	if isAmbiguous { // no redelivery lies between the effects
		t.Cause, t.minor = Claim{}, Claim{}
	} else if t.Cause.Cites(func(e *Entry) bool { return e.Outcome == ledger.Discarded }) {
		t.Cause = Claim{}
	}
	if isAmbiguous && !t.IsSameProcess(again.Machine, again.At, second.At) {
		t.add(ledger.Event{At: second.At, Kind: ledger.NotConsumed, Machine: again.Machine}.On(again.Record)).as("not-fetched-since-restart")
	}
}

// rewound explains why a consumer group delivered a record again. proof has both deliveries.
func (t *timeline) rewound(d *ledger.Redelivery, proof Proof) Claim {
	x, got := d.Rewind, d.Got
	start := cmp.Or(x.Began, x.Delivery).As(ledger.Positioned)
	afterLoss := func(why Claim) Claim { return claim(why.Code, nil).as("read-again").before(why) }
	if x.LostTail != nil {
		lost := t.lostTail(x.LostTail, "")
		start.Error = kerr.OffsetOutOfRange.Message
		t.add(start).as("out-of-range")
		return afterLoss(claim(LostPosition, lost))
	}
	t.revoked(got.Machine, got.At, d.Again.At)
	if x.LostCommit != nil {
		return afterLoss(t.lostCommit(x.LostCommit))
	}
	why := t.whyRedelivered(d, start, proof)
	t.minor = claim(why.Code, nil).as("delivered-again").before(why)
	if !x.Uncommitted && x.Began != nil {
		if failed := t.failedLookup(x.Began, t.Last(x.Began.At, ledger.By(x.Began.Machine, history.GroupOffset))); failed.Exists() {
			return failed
		}
	} else if evicted := t.eviction(got.ClientEvent, d.Again.At); x.Uncommitted && evicted != nil {
		return claim(Evicted, Proof{"eviction": evicted, "again": proof["again"]})
	}
	return claim(why.Code, nil).as("processed-again").before(why)
}

// whyRedelivered tells the causes of a redelivery apart by what became of the commit. start is where the consumer went back.
func (t *timeline) whyRedelivered(d *ledger.Redelivery, start ledger.Event, proof Proof) Claim {
	x, tried := d.Rewind, d.Rewind.Commit
	resumed := func() {
		proof["start"] = note(start)
		t.add(start).as("resumed")
	}
	if tried == nil {
		if resumed(); x.Seek {
			return claim(Rewound, proof)
		}
		if c := t.Tap.Coordinator(t.Group, d.Got.At); c != "" && len(t.hit(c, d.Got.At, start.At)) > 0 { // without it the group cannot commit
			proof["coordinator"] = noteMachine(c)
		}
		return claim(Uncommitted, proof)
	}
	if expiry := t.OffsetExpiry(tried.In, tried.Done); !x.Uncommitted && expiry != nil && expiry.At <= x.Known {
		resumed()
		proof["expiry"] = t.add(ledger.OfBroker(*expiry))
		return claim(OffsetExpired, proof)
	}
	commit := t.add(tried.As(ledger.Committed))
	switch proof["commit"] = commit; {
	case tried.Err != 0:
		return claim(CommitRejected, proof)
	case !x.Uncommitted:
		resumed()
		return t.despiteCommit(d, *start.Offset, proof)
	case tried.Txn != nil && tried.Txn.State != wiretap.TxnCommitted:
		commit.as("offset-in-failed-transaction")
		return claim(TransactionFailed, proof)
	case tried.Txn != nil:
		commit.as("offset-in-transaction")
		resumed()
		return claim(TransactionOpen, proof).as(either(tried.Txn.Asked > start.At, "transaction-was-open", ""))
	case tried.Done > 0:
		commit.as("confirmed-late")
		resumed()
		return claim(CommitLate, proof)
	}
	commit.Peer = t.Tap.Coordinator(t.Group, tried.At)
	return claim(CommitUnanswered, proof)
}

// despiteCommit explains why a consumer went back to an offset below a confirmed commit.
func (t *timeline) despiteCommit(d *ledger.Redelivery, offset int64, proof Proof) Claim {
	x, high := d.Rewind, d.Rewind.Commit
	isLow := func(e *ledger.ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Offset == offset && e.Err == 0
	}
	if low := t.Last(x.Known, isLow); low != nil && low.Index > high.Index && low.Done > 0 && x.Lookup != nil && x.Lookup.Offset == offset && low.At <= x.Lookup.At {
		proof["low"] = t.add(low.As(ledger.Committed)).wrong(low.Machine)
		if owner := t.Owner(low.At); owner != nil && owner.Machine != low.Machine {
			proof["owner"] = t.assigned(owner)
			t.advise("", low.Machine, "fix-own-partitions", nil)
		}
		return claim(CommitMovedBack, proof)
	}
	// The coordinator may have handled an unconfirmed commit after the newer one.
	if late := t.Last(high.At, func(e *ledger.ClientEvent) bool { return isLow(e) && e.Done == 0 && e.Txn == nil }); late != nil && high.Txn == nil {
		t.add(late.As(ledger.Committed))
	}
	proof["effective"] = note(ledger.Event{At: high.Effective(), Kind: ledger.Observed})
	return claim(CommitIgnored, proof)
}

// missedCommit blames a commit that was too low, or a revocation without one.
func (t *timeline) missedCommit(x *ledger.Duplicate) {
	if c := x.LowCommit; c != nil {
		proof := Proof{"fetch": t.fetched(x.Redelivery.Got.ClientEvent), "commit": t.add(c.As(ledger.Committed)).wrong(c.Machine), "again": t.fetched(x.Rewind.Delivery)}
		t.Cause = claim(LowCommit, proof)
		t.advise(lowCommit, c.Machine, "fix-plus-one", proof)
	}
	e := x.Revocation
	if e == nil {
		return
	}
	got, revoked, advice := x.Redelivery.Got, t.add(e.As(ledger.Revoked)).wrong(e.Machine), "fix-poll-less"
	if t.Cause.Code != Evicted {
		advice = "fix-commit-at-revocation"
		if t.IsSameProcess(e.Machine, got.At, e.At) {
			t.Cause = claim(Revoked, nil).as("processed-again").before(claim(Revoked, Proof{"fetch": t.fetched(got.ClientEvent), "revoked": revoked, "again": t.fetched(x.Rewind.Delivery)}))
		}
	}
	// A crash repeats such an effect too. The change that prevents that also prevents this, so both are one bug.
	bug := noFinalCommit
	if x.Early.Record == nil {
		bug = notIdempotent
	} else if !t.UsesStores(e.Machine) {
		bug = noTransaction
	}
	t.advise(bug, e.Machine, advice, nil)
}

// adviseAgainst says what would have prevented the second effect, if the run shows it. isLate is the result of effects.
func (t *timeline) adviseAgainst(x *ledger.Duplicate, isLate bool) {
	r, first, second, again, who := x.Input, x.Early, x.Later, x.Rewind, x.Repeater()
	proof := Proof{"record": noteRecord(r)}
	if first.Record == nil || second.Record == nil {
		if again.Delivery != nil && first.At > second.At {
			proof["successor"] = noteMachine(second.Machine)
		}
		if again.Delivery != nil && (first.At > second.At || t.AttemptsFor(r, r.ID()).DoneBy(again.Delivery.At)) && !t.Fix.Exists() {
			t.advise(notIdempotent, who, "fix-deduplicate", proof)
		}
		return
	}
	txn, other, lookup := first.Record.Send().Txn, second.Record.Send().Txn, again.Lookup
	offset := t.Last(ledger.Forever, func(e *ledger.ClientEvent) bool {
		return txn != nil && e.Txn == txn && e.Offset > r.Offset && e.Err == 0
	})
	switch {
	case (txn == nil) != (other == nil):
		t.advise(outputOutside, "", "fix-output-outside", nil)
	case txn != nil && txn == other:
		t.advise(writtenAgain, who, "fix-produce-once", nil)
	case x.LacksTransaction():
		t.advise(noTransaction, who, "fix-transaction", nil)
	case again.Delivery == nil || again.Delivery.Shared || t.Group == "" || txn == nil:
	case offset == nil && again.Uncommitted:
		sendsOffsets := slices.ContainsFunc(t.GroupCommits(), func(e *ledger.ClientEvent) bool { return e.Txn != nil })
		t.advise(offsetsOutside, first.Machine, either(sendsOffsets, "fix-this-offset", "fix-send-offsets"), proof)
	case offset == nil:
	case isLate && !again.Uncommitted && lookup != nil && lookup.Offset <= r.Offset: // the response was on its way during the commit
		if offset.Why == "" && !lookup.Committed {
			t.advise(Unfenced, "", "fix-fencing", nil)
		}
	case txn.State == wiretap.TxnCommitted && !again.Uncommitted && !t.Fix.Exists():
		t.advise(writtenAgain, who, "fix-resume", proof)
	case lookup == nil:
	case offset.At < lookup.At && !lookup.Committed:
		t.advise(Unfenced, again.Delivery.Machine, "fix-stable-offsets", nil)
	case isLate && offset.At > lookup.At && offset.Why == "":
		t.advise(Unfenced, first.Machine, "fix-member-id", nil)
	}
}

// lateOffsets blames the commits outside the transactions if two transactions have an output for the record.
func (t *timeline) lateOffsets(x *ledger.Duplicate) {
	first, second, again := x.Early.Record, x.Later.Record, x.Rewind
	if first == nil || second == nil || first.Send().Txn == nil || second.Send().Txn == nil || first.Send().Txn == second.Send().Txn || !t.commitsOutside() {
		return
	}
	input := noteRecord(x.Input)
	if input.Group = t.Group; again.Delivery == nil || !again.Uncommitted && (again.Lookup == nil || again.Lookup.Offset > x.Input.Offset) {
		// The record did not come again because of the group's offset, so offsets in the transaction may not have helped.
		t.fact(claim(FactOffsetsOutside, Proof{"input": input}).as("neither-had-offset"))
		return
	}
	if t.Cause = claim(OffsetsOutside, Proof{"output": noteRecord(*first), "input": input, "again": t.fetched(again.Delivery)}); t.Bug == "" {
		t.advise(offsetsOutside, x.Early.Machine, "fix-send-offsets", nil)
	}
}

// adviseKey is for a record whose calls the endpoint executed twice.
func (t *timeline) adviseKey(r ledger.Record) {
	switch calls, proof := xslices.Filter(t.CallsFor(r.ID()), func(c ledger.Call) bool { return c.Effect }), (Proof{"record": noteRecord(r)}); {
	case len(calls) < 2:
	case calls[0].Key != calls[1].Key:
		t.advise(changingKey, calls[1].Machine, "fix-same-key", proof)
	case calls[0].Key == "" && t.Bug == "":
		t.advise(notIdempotent, calls[1].Machine, "fix-any-key", proof)
	}
}
