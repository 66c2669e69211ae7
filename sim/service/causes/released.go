package causes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// released explains the loss of a record that was committed, acknowledged or answered.
func (t *lossRules) released() (Loss, Claim) {
	x, r := t.x, t.x.Release
	t.addRelease()
	var marked Claim
	if x.Stored != nil {
		marked = t.stored()
	}
	if outputs := t.Outputs(x.ID); len(outputs) == 1 && !r.Early && !ledger.Acked(outputs[0]) {
		t.OnlySend = outputs[0].Send().Batch
	}
	if x.Handoff != nil && !marked.Exists() {
		return t.relayed(x.Handoff)
	}
	t.Interruption = x.Interruption()
	proof := Proof{"fetch": t.fetch, "release": t.release}
	// No cause may assume that a process had the record if its client dropped the fetch, or if a successor made the commit.
	isOwn := r.Via == ledger.ByResponse || t.fetch.Outcome != ledger.Discarded && t.fetch.Machine == r.Machine && t.IsSameProcess(r.Machine, t.fetch.At, t.release.At)
	if isOwn && (!t.isCutShort() || t.Interruption.Time() < r.At) { // a process that commits during its shutdown has chosen not to retry
		t.completion = proof
	}
	loss, why := t.afterRelease(proof, marked)
	switch why.Code {
	case EarlyCommit, CommitBeforeAck, NoOutput, CommitThenStall, ThreadExited:
		if !isOwn || why.Code != EarlyCommit && t.isCutShort() {
			why, t.symptom = Claim{}, Claim{}
		}
	}
	if ended := t.holderEnd(); loss == CommittedEarly && ended != ledger.Forever {
		t.ended(x.Holder().Machine, ended)
	}
	if other := t.byOtherMember(r.Commit); other.Exists() && !marked.Exists() && x.Got.Machine == other.Proof["owner"].Machine {
		t.dropDoubt(DoubtInFlight)
		return CommittedEarly, other
	}
	return loss, t.offsetsOutside(loss, why)
}

// addRelease adds the commit, the acknowledgement or the response, with what surrounds it.
func (t *lossRules) addRelease() {
	x, r := t.x, t.x.Release
	switch r.Via {
	case ledger.ByCommit:
		t.addCommit()
	case ledger.ByResponse:
		if t.release = t.fetch; r.Machine != "" {
			t.hitOrCrashed(r.Machine, x.Record.Send().At, ledger.Forever)
		}
	}
	if x.Stored == nil {
		t.release.wrong(r.Machine)
	}
	switch {
	case r.Aborted != nil:
		t.advise(noRewind, r.Machine, "fix-rewind", nil)
	case r.Early:
		t.advise(earlyRelease, r.Machine, "", nil)
	case r.GaveUp != nil:
		if r.GaveUp.IsUndone() {
			t.undone(r.GaveUp.Statement).wrong(r.Machine)
		}
		t.fact(claim(FactKeptRunning, Proof{"attempt": t.attempt(*r.GaveUp, x.ID)}))
	case x.Stored == nil && !ledger.IsSQL(x.Record) && !t.attempts.DoneBy(r.Effective):
		holder := x.Holder().Machine
		t.doubt(claim(DoubtInFlight, Proof{"holder": noteMachine(holder), "release": t.release, "stores": noteWords(t.UnreadStores(holder, x.Input)...)}).
			as(either(len(t.UnreadStores(holder, x.Input)) > 0, "in-flight-or-stored", "")))
	}
}

func (t *lossRules) addCommit() {
	r, got, end := t.x.Release, t.x.Got, ledger.Forever
	commit, next := r.Commit, r.Resumed
	if next != nil {
		end = next.At
	}
	t.hitOrCrashed(r.Machine, got.At, end)
	if r.Aborted != nil && r.Aborted.State == wiretap.TxnAborted {
		t.add(ledger.Event{At: r.Aborted.Ended, Kind: ledger.TxnEnd, Machine: r.Machine}.Within(r.Aborted)).as("aborted-output")
	}
	t.release = t.committed(commit)
	if commit.Done > 0 || next != nil && next.Offset >= commit.Offset {
		t.describeCommit()
	} else {
		t.release.as("commit-unconfirmed")
	}
	if t.x.Stored != nil {
		return
	}
	if next != nil && (next.Offset == commit.Offset || r.Early || r.Aborted != nil) {
		t.add(next.As(ledger.Positioned)).as("resumed")
	}
	if next != nil {
		t.rebalanceAtCommit(commit, next)
	}
	t.removed(r.Machine, got.At, end)
}

// describeCommit says whether the later records that the commit passed had their effects. That tells a commit before all work from one
// that skips unfinished records.
func (t *lossRules) describeCommit() {
	x, r, first := t.x, t.x.Release, ledger.FirstEffects(t.Effects)
	covered := xslices.Filter(t.Inputs, func(y ledger.Record) bool {
		return y.In() == x.Record.In() && x.Record.Offset <= y.Offset && y.Offset < r.Commit.Offset
	})
	by, later, none := ledger.Forever, "later-processed", "none-processed"
	if r.Early {
		by, later, none = r.At, "later-done", "none-done"
	}
	hasOutput := func(y ledger.Record) bool {
		return slices.ContainsFunc(t.Outputs(y.ID()), func(out ledger.Record) bool { return ledger.Acked(out) && out.Send().End() <= by })
	}
	_, isOfResult := first[""]
	switch i := xslices.LastIndex(covered, func(y ledger.Record) bool { did, has := first[y.ID()]; return has && did.At <= by }); {
	case r.Aborted != nil:
		t.release.as("committed-later")
	case x.Stored != nil || len(covered) <= 1 || t.Untimed && r.Early || len(x.Requeues) > 0 || isOfResult || len(first) == 0:
		t.release.as("committed")
	case i >= 0:
		t.release.with(later, covered[i])
	case t.attempts.DoneBy(by) || x.Handoff != nil || slices.ContainsFunc(covered, hasOutput): // the loss came after that work
		t.release.as("committed")
	default:
		t.release.saying(none, fmt.Sprint(x.Record.Offset)).Tries = len(covered)
	}
}

// rebalanceAtCommit adds a rebalance if the member committed and gave up the partition during it. The next owner may be the same member,
// because an eager rebalance revokes all partitions.
func (t *lossRules) rebalanceAtCommit(commit, next *ledger.ClientEvent) {
	got := t.x.Got
	revoked := t.revoked(commit.Machine, got.At, min(next.At, commit.At+ledger.Heartbeats))
	if revoked == nil || t.FirstEnd(commit.Machine, got.At) < revoked.At {
		return
	}
	if i := xslices.LastIndex(t.Brokers, func(e recording.BrokerEvent) bool {
		return e.Kind == recording.Rebalance && e.Group == t.Group && max(got.At, commit.At-ledger.Heartbeats) < e.At && e.At <= commit.At
	}); i >= 0 {
		t.during(next.Machine, t.Brokers[i].At, t.Brokers[i].At)
		t.add(ledger.Event{At: t.Brokers[i].At, Kind: ledger.Rebalance, Group: t.Group})
	}
}

// byOtherMember is the cause if a confirmed commit came from a member while the group had given the partition to another one that
// still ran. The commit may be nil.
func (t *timeline) byOtherMember(commit *ledger.ClientEvent) Claim {
	if commit == nil || !ledger.Confirmed(commit) {
		return Claim{}
	}
	owner := t.Owner(commit.At)
	if owner == nil || owner.Machine == commit.Machine || t.FirstEnd(owner.Machine, owner.At) < commit.At ||
		t.Last(commit.At, ledger.Is(history.Assigned, history.Revoked, history.Lost)).Kind != history.Assigned && t.Revocation(owner.Machine, owner.At, commit.At) != nil {
		return Claim{}
	}
	t.advise("", commit.Machine, "fix-own-partitions", nil)
	return claim(OtherMember, Proof{"owner": t.assigned(owner), "commit": t.committed(commit).wrong(commit.Machine)})
}

// isCutShort reports whether a fault may have prevented a further attempt.
func (t *lossRules) isCutShort() bool { return t.Interruption != nil && t.Rerun != ledger.RerunLost }

// afterRelease tells the ways of losing a released record apart by its last attempt. proof has the fetch and the release.
func (t *lossRules) afterRelease(proof Proof, marked Claim) (Loss, Claim) {
	x, r := t.x, t.x.Release
	attempts := ledger.Attempts(xslices.Filter(t.attempts, func(a ledger.Attempt) bool { // not those of a process that died before the last delivery
		return a.Done || t.FirstEnd(a.Machine, a.From) >= x.Holder().From
	}))
	if ledger.IsSQL(x.Record) {
		return LostInOutput, marked
	} else if len(attempts) == 0 {
		return t.withoutAttempt(proof)
	}
	last := attempts.Last()
	withAttempt := func(code Code) Claim {
		return claim(code, Proof{"fetch": t.fetch, "release": t.release, "attempt": t.lastAttempt(attempts, x.ID)})
	}
	hadTime := !t.isCutShort() && (last.To < t.holderEnd()-ledger.Lingering || t.holderEnd() == ledger.Forever || x.NotRetried != nil)
	switch {
	case last.HasUsedKey():
		t.advise(t.Bug, last.Machine, "fix-own-key", nil)
		return LostInOutput, claim(KeyReused, Proof{"attempt": t.attempt(last, x.ID)})
	case r.Aborted != nil:
		return LostInOutput, withAttempt(NoRewind)
	case last.Statement != nil && marked.Exists() && (last.Done || !last.Statement.Writes): // a read finds the marker
		return GivenUp, marked
	case last.Via == ledger.BySend && last.Sent.Send().Acks == 0:
		return LostInOutput, withAttempt(Acks0)
	case r.Early && (!hadTime || !last.Failed):
		return CommittedEarly, t.early(proof)
	case last.Done: // what succeeded was not the missing effect, or something undid it
		return LostInOutput, t.reusedOutputOffset()
	case last.Via == ledger.BySend && r.Early:
		return LostInOutput, withAttempt(CommitBeforeAck)
	case last.Via == ledger.BySend:
		return LostInOutput, t.notRetried(attempts, t.release)
	case !hadTime && last.To >= r.At:
		return CommittedEarly, t.early(proof)
	}
	return GivenUp, t.notRetried(attempts, t.release)
}

// notRetried is the cause of a loss after a last attempt that failed. release followed it, or is nil. A read, or a write that changed
// nothing, was no such attempt: the service may have been right to go on.
func (t *lossRules) notRetried(attempts ledger.Attempts, release *Entry) Claim {
	last, code := attempts.Last(), AttemptDropped
	if s := last.Statement; last.Done || last.HasUsedKey() || t.isCutShort() || s != nil && !last.Failed && !ledger.IsRolledBack(s) {
		return Claim{}
	} else if last.Via == ledger.BySend {
		code = SendDropped
	}
	proof := Proof{"attempt": t.lastAttempt(attempts, t.x.ID), "release": release}
	if t.fetch != nil && t.fetch.Again && t.fetch.At > last.To && t.fetch.Outcome != ledger.Discarded {
		proof["again"] = t.fetch
	}
	return claim(code, proof)
}

// early is the cause of a loss after a release during the work.
func (t *lossRules) early(proof Proof) Claim {
	r, holder := t.x.Release, t.x.Holder()
	why := claim(EarlyCommit, maps.Clone(proof))
	why.Proof["rerun"] = noteIf(t.Rerun == ledger.RerunProcessed)
	if r.Others > 0 {
		why.Proof["others"] = &Entry{Event: ledger.Event{Kind: ledger.Observed, Count: r.Others}, Part: [2]int{r.Others, r.Among}}
	}
	switch stop := t.Interruption; {
	case stop != nil && stop.Time() < r.At:
		why.Proof["shutdown"] = t.ended(holder.Machine, stop.Time())
	case t.holderEnd() != ledger.Forever && t.holderEnd() < t.lastActivity()+ledger.Lingering: // a later end cut nothing short
		why.Proof["end"] = t.ended(holder.Machine, holder.From)
	}
	return why
}

// lastActivity returns until when the work on a released record is known to have lasted.
func (t *lossRules) lastActivity() time.Duration {
	if t.Interruption != nil {
		return t.Interruption.Time()
	} else if len(t.attempts) > 0 {
		return max(t.x.Release.At, min(t.attempts.Last().To, t.Now))
	}
	return t.x.Release.At
}

// withoutAttempt is afterRelease if no send, call or statement for the record was seen.
func (t *lossRules) withoutAttempt(proof Proof) (Loss, Claim) {
	x, r, holder, ended := t.x, t.x.Release, t.x.Holder(), t.holderEnd()
	marker := xslices.Find(t.Transactions, func(s **wiretap.Statement) bool {
		return ledger.Names(*s, x.ID) && t.FirstEnd((*s).Machine, (*s).Sent) < min((*s).Sent+ledger.Recently, holder.From)
	})
	unseen := claim(NoOutput, proof).as(either(t.Output == "" && !t.Partial, "no-side-effect", "no-send"))
	switch {
	case r.Early:
		return CommittedEarly, t.early(proof)
	case t.rollback != nil: // it has tried, and may have meant to try again
		return GivenUp, Claim{}
	case marker != nil:
		t.dropDoubt(DoubtInFlight)
		return GivenUp, t.marked(*marker)
	case ended < r.At+ledger.Lingering && t.Rerun != ledger.RerunLost: // the record may have been in flight, or dropped
		return CommittedEarly, Claim{}
	}
	if silent := t.silentProducer(r.Machine, holder.From); silent.Exists() && t.Output != "" {
		return LostInOutput, claim(SilentProducer, proof).as("silent-then-released").before(silent)
	}
	if ended == ledger.Forever && t.MissingToTheEnd(x.Input) && t.LastEffect(r.Machine) < holder.From+ledger.LongIdle && t.gotFresh() {
		t.Waits = true
		return CommittedEarly, t.afterTrouble(r.Machine, t.LastEffect(r.Machine), claim(CommitThenStall, nil).before(unseen))
	}
	if moved := t.Last(r.At, ledger.By(holder.Machine, history.Positioned)); moved != nil && moved.At > holder.From && moved.Offset > x.Record.Offset {
		t.add(moved.As(ledger.Positioned)).as("moved-past")
	}
	if age := holder.From - x.Record.At; age > ledger.Heartbeats && x.Record.At > 0 { // a service may skip old records
		t.fact(claim(FactOld, Proof{"age": note(ledger.Event{Kind: ledger.Observed, Lasted: age.Round(time.Second)})}))
	}
	// Trial does not see the attempts at some stores. A workload command does not say which instance answered, which may have been killed.
	if holder.Machine == "" || t.Output == "" && t.Untimed && len(t.UnreadStores(r.Machine, x.Input)) > 0 {
		return GivenUp, Claim{}
	}
	return GivenUp, claim(NoOutput, nil).as(either(t.Rerun == ledger.RerunLost, "lost-in-rerun", "")).before(unseen)
}

// gotFresh reports whether the record or a later one of its partition was delivered without a delay. A service that skips old records
// would have finished that one.
func (t *lossRules) gotFresh() bool {
	return slices.ContainsFunc(t.Sends, func(r ledger.Record) bool {
		if r.In() != t.x.Record.In() || r.Offset < t.x.Record.Offset {
			return false
		}
		got := t.Last(ledger.Forever, ledger.Delivers(r))
		return got != nil && got.At < r.Send().At+time.Second
	})
}

// commitsOutside reports whether the group commits offsets, but never in a transaction.
func (t *timeline) commitsOutside() bool {
	all := t.GroupCommits()
	return t.Group != "" && len(all) > 0 && !slices.ContainsFunc(all, func(e *ledger.ClientEvent) bool { return e.Txn != nil })
}

// offsetsOutside puts before a cause that the offset was committed outside the transaction of the output. A processor that does so is
// not exactly-once: with the commit before the transaction, it loses outputs.
func (t *lossRules) offsetsOutside(loss Loss, why Claim) Claim {
	r, outputs := t.x.Release, t.Outputs(t.x.ID)
	use := t.Tap.UseOf(r.Machine)
	hasTransactions := use.Transactional || use.Transaction > 0 // it may have ended before its first send
	switch n := len(outputs); {
	case r.Commit == nil || t.Output == "" || !hasTransactions || !t.commitsOutside() || n > 0 && ledger.Acked(outputs[n-1]):
		return why
	case n == 0 && loss != CommittedEarly: // the service may have dropped the record
		t.fact(claim(FactOffsetsOutside, nil))
		return why
	}
	t.advise(t.Bug, cmp.Or(t.Blamed, r.Machine), "fix-send-offsets", nil)
	return claim(OffsetsOutside, Proof{"fetch": t.fetch, "release": t.release}).as("committed-outside").before(why)
}
