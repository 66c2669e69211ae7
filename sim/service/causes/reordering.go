package causes

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// OfReordering explains two effects that are in another order than their inputs.
func OfReordering(x *ledger.Reordering) *Explanation {
	t := newTimeline(x.Ledger)
	from, to := min(x.Effects[0].At, x.Effects[1].At), max(x.Effects[0].At, x.Effects[1].At)
	if a, b := x.Effects[0].Record, x.Effects[1].Record; a != nil && b != nil {
		t.splitKey(*a, *b)
	}
	for _, r := range xslices.Filter(x.Inputs[:], ledger.Record.IsRequest) {
		if server := t.sent(r).Peer; server != "" {
			t.hitOrCrashed(server, r.Send().At, to)
		}
	}
	if len(x.Upstream) > 0 {
		t.swappedUpstream(x.Upstream)
	} else {
		t.swapped(x, from, to)
	}
	t.surroundings(x.Inputs[0], ledger.Work{})
	return t.finish("")
}

// splitKey says so if two outputs for one key are in different partitions.
func (t *timeline) splitKey(a, b ledger.Record) {
	if a.In() != b.In() {
		t.fact(claim(FactUnordered, Proof{"a": noteRecord(a), "b": noteRecord(b)}))
	}
}

// processed adds an effect of a record. Requests have no offsets by which a reader could find their outputs, so it names those.
func (t *timeline) processed(r ledger.Record, x ledger.Effect, isOfRequest bool) *Entry {
	e := t.add(ledger.Event{At: x.At, ID: ledger.EventID{Log: ledger.EffectLog, Index: x.Index}, Kind: ledger.Processed, Machine: x.Machine}.On(r))
	if x.Record != nil && isOfRequest {
		e.with("processed-and-sent", *x.Record)
	}
	return e
}

// swappedUpstream explains a wrong order in a pipeline whose last service only followed the order of its input topic.
func (t *timeline) swappedUpstream(hops []*ledger.Reordering) {
	last := hops[len(hops)-1]
	for _, hop := range hops[:len(hops)-1] {
		for i, x := range hop.Effects {
			if x.Index = hops[0].Effects[i].Index; !t.Untimed || x.Record != nil {
				t.processed(hop.Got[i].Record, x, true)
			}
		}
	}
	a, b := *last.Effects[0].Record, *last.Effects[1].Record
	proof := Proof{"early": t.sent(a).with("sent-for", last.Inputs[0]).wrong(a.Producer()), "late": t.sent(b).with("sent-for", last.Inputs[1])}
	if t.splitKey(a, b); ledger.IsBelow(a, b) {
		t.Cause = claim(SwappedUpstream, proof)
	}
}

// swapped explains a wrong order that the last service caused between two times.
func (t *timeline) swapped(x *ledger.Reordering, from, to time.Duration) {
	var done [2]*Entry
	var cause Claim
	late := "" // the machine that worked on after it had lost the partition
	for i, input := range x.Inputs {
		r, effect, got := input, x.Effects[i], x.Got[i]
		if got != nil {
			r = got.Record
		}
		if t.Partition = t.PartitionOf(r); got != nil {
			if r.Place() != input.Place() {
				t.sent(r).with("copy-of", input)
			}
			t.add(t.Consumption(got.ClientEvent)).named()
			t.revoked(got.Machine, got.At, effect.At)
			t.removed(got.Machine, got.At, to)
		}
		sends := xslices.Filter(t.Outputs(input.ID()), func(a ledger.Record) bool { return a.Send().At <= effect.At })
		if xslices.Count(sends, ledger.Acked) < len(sends) {
			t.sentAll(sends)
		}
		if i > 0 { // surroundings adds those of the first input
			t.statements(input.ID())
			t.calls(input.ID())
		}
		if t.Untimed && effect.Record == nil {
			continue
		}
		now := t.TakenFrom(effect.Machine, effect.At)
		if now != nil {
			t.assigned(now)
		}
		if done[i] = t.processed(r, effect, input.IsRequest()); i == 0 {
			done[i].wrong(effect.Machine)
		}
		if now != nil {
			late, cause = effect.Machine, t.lateWork(done[i], effect, got, now)
		}
	}
	overtaken := t.overtaken(x, done)
	if overtaken.Code != RetryOvertaken || cause.Exists() {
		cause = or(t.storedTooLate(x, done), cause)
	}
	if t.Cause = or(cause, overtaken); t.IsShared() {
		t.Cause = claim(ShareOrder, Proof{"early": done[0], "late": done[1]})
		t.advise(orderInShareGroup, "", "fix-consumer-group", nil)
	} else {
		t.owners(from-time.Minute, to, late)
	}
	if t.Cause.Proof["received"] != nil {
		t.Fix = Claim{Wording: "fix-key-order"}
	}
}

// storedTooLate is the cause if two outputs were sent in one order, and stored in the other. done has the entries of both effects.
func (t *timeline) storedTooLate(x *ledger.Reordering, done [2]*Entry) (why Claim) {
	for i, effect := range x.Effects {
		if effect.Record == nil {
			continue
		}
		stored, other := t.storedLate(*effect.Record), x.Effects[1-i]
		if stored == nil {
			continue
		}
		stored.with("stored-output", done[i].Record)
		if effect.At < other.At && other.At < stored.At && other.Record != nil && ledger.IsBelow(*other.Record, *effect.Record) {
			why = claim(StoredLate, Proof{"sent": done[i], "newer": done[1-i], "stored": stored})
			if again := t.Resend(*effect.Record, stored.At); again != nil && again.Send().At > other.At {
				why.Wording, why.Proof["resent"] = "resent-late", t.add(ledger.SendOf(*again))
			}
		}
	}
	return why
}

// lateWork blames an effect that a machine caused after the assignment now had moved the partition away. got may be nil.
func (t *timeline) lateWork(done *Entry, x ledger.Effect, got *ledger.Delivery, now *ledger.ClientEvent) Claim {
	proof := Proof{"owner": t.assigned(now), "effect": done}
	if got != nil {
		proof["eviction"] = t.eviction(got.ClientEvent, x.At)
	}
	// An instance can freeze between its check of the assignment and its write. So one late effect shows no missing check.
	isLate := func(y ledger.Effect) bool {
		return y.Machine == x.Machine && y.ID != x.ID && y.At >= now.At && t.Owner(y.At).Machine != x.Machine &&
			slices.ContainsFunc(t.Inputs, func(r ledger.Record) bool { return r.In() == now.In && r.ID() == y.ID })
	}
	t.advise(worksAfterLoss, x.Machine, "fix-versions", Proof{"several": noteIf(slices.ContainsFunc(t.Effects, isLate)), "plain": noteIf(x.Record != nil && x.Record.Send().Txn == nil)})
	return claim(LateWork, proof)
}

// overtaken is the cause if the attempts show why one record had its effect before an earlier one.
func (t *timeline) overtaken(x *ledger.Reordering, done [2]*Entry) Claim {
	retried, other := 1, 0
	if ledger.Precedes(x.Inputs[0], x.Inputs[1]) {
		retried, other = 0, 1
	} else if x.Effects[1].Index < x.Effects[0].Index { // the record between them has had its effect earlier
		return Claim{}
	}
	r, before := x.Inputs[retried], x.Effects[retried].At
	proof := Proof{"retried": noteRecord(r), "other": noteRecord(x.Inputs[other]), "failure": t.firstFailure(r, before)}
	rolledBack := xslices.Find(t.RolledBack, func(s *ledger.Rollback) bool { return s.At < before && slices.Contains(s.Words, r.ID()) })
	switch a, b := x.Effects[0], x.Effects[1]; {
	case proof["failure"] != nil:
		return claim(RetryOvertaken, proof)
	case retried == 0:
	case rolledBack != nil:
		proof["failure"] = t.rolledBack(rolledBack, r)
		return claim(RetryOvertaken, proof).as("overtook-rollback")
	case done[0] != nil && done[1] != nil && a.Machine != "" && a.Machine == b.Machine && a.At <= b.At:
		proof["early"], proof["late"] = done[0], done[1]
		early, late := x.Got[0], x.Got[1]
		proof["received"] = noteIf(early != nil && late != nil && ledger.IsBelow(late.Record, early.Record) && late.Index < early.Index)
		return claim(OutOfOrder, proof)
	}
	return Claim{}
}

// owners adds which machines got the partition between two times, and their faults. If a machine worked on after it had lost the
// partition, only its own faults matter.
func (t *timeline) owners(from, to time.Duration, late string) {
	var before string
	for _, e := range t.ClientEvents {
		if e.Kind != history.Assigned || e.At > to || e.Machine == before {
			continue
		}
		if before = e.Machine; e.At >= from {
			if t.assigned(e); late == "" || late == e.Machine {
				t.hit(e.Machine, from, to)
			}
		}
	}
}
