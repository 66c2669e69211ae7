package causes

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// lossRules explains a record without its effect.
type lossRules struct {
	*timeline
	x        *ledger.Loss
	attempts ledger.Attempts
	holder   string // the last machine that had the record
	// fetch is its last delivery, and release the step after which it did not come again. Each may be nil.
	fetch, release *Entry
	rollback       *Entry // its last transaction, if that was rolled back and attempts is empty
}

// Partial describes a record that has only some of its outputs.
type Partial struct {
	Has, Needs int
	Last       ledger.Effect // of those that it has
}

// OfLoss explains a record without its effect. partial is nil unless it has some of its outputs.
func OfLoss(x *ledger.Loss, partial *Partial) *Explanation {
	t := &lossRules{timeline: &timeline{Partition: x.Partition}, x: x, attempts: x.AttemptsFor(x.Record, x.ID), holder: cmp.Or(x.Work.Machine, x.Holder().Machine)}
	t.sent(x.Input)
	switch t.attempted = len(t.attempts) > 0; {
	case partial != nil && x.Untimed:
	case x.Vanished != nil:
		t.Loss, t.Cause = LostInOutput, t.vanished()
	default:
		t.path()
		t.Loss, t.Cause = t.explain()
		t.storeFaults()
	}
	if partial != nil && !x.Untimed {
		t.lastOutput(partial)
	}
	t.Waits = t.Waits || t.Loss == StillWaiting
	t.surround()
	return t.finish(t.holder)
}

// check returns an entry for sentences that name the missing effect. Its topic is "" unless the effects are records.
func (t *lossRules) check() *Entry { return note(ledger.Event{Kind: ledger.Observed, Topic: t.Output}) }

func (t *lossRules) lastOutput(p *Partial) {
	var e *Entry
	if x := p.Last; x.Record != nil {
		e = t.sent(*x.Record).as("sent-part")
	} else {
		e = t.add(ledger.Event{At: x.At, Kind: ledger.Processed, Machine: x.Machine}).saying("processed-part", t.Shorten(x.Content, longestPrinted/3))
	}
	e.Part = [2]int{p.Has, p.Needs}
}

func (t *lossRules) vanished() Claim {
	at := *t.x.Vanished
	seen := t.add(ledger.Event{At: at, Kind: ledger.Vanished}).saying("", t.Name).wrong("")
	for _, store := range t.Stores {
		t.hitOrCrashed(store, at, ledger.Forever)
	}
	store := t.x.LosingStore()
	if store == "" {
		return Claim{}
	}
	t.advise(notDurable, store, "", nil)
	t.doubt(claim(DoubtHowLost, nil))
	return claim(StoreLoss, Proof{"seen": seen, "store": noteMachine(store), "end": t.ended(store, at)})
}

// storeFaults adds the faults of the stores. One may have destroyed an effect before anyone looked for it.
func (t *lossRules) storeFaults() {
	power := false
	for _, store := range t.Stores {
		for _, e := range t.hitOrCrashed(store, t.x.Input.At, ledger.Forever) {
			power = power || e.Injected != nil && e.Injected.Action() == faults.Power
		}
	}
	if power && t.Bug == "" {
		t.doubt(claim(DoubtPower, Proof{"stores": noteWords(t.x.EndedStores(t.x.Input.At)...)}))
	}
}

// path adds how services passed the record on.
func (t *lossRules) path() {
	x := t.x
	for _, hop := range x.Hops {
		if hop.Got != nil {
			t.add(t.Consumption(hop.Got.ClientEvent)).named().minor().Group = ""
		}
		t.sent(hop.To)
	}
	if x.Unsent != nil {
		t.sent(*x.Unsent)
	}
	if n := len(x.Requeues) - 1; n > 0 {
		t.repeats(ledger.Produced, n, x.Requeues[0].Send().At, x.Requeues[n-1].Send().At).as("requeued")
	}
	if len(x.Requeues) > 0 {
		t.sent(x.Record).as("retry-copy")
	}
	if got := x.Discarded; got != nil {
		t.fetched(got)
		t.during(got.Machine, got.At, x.Reread.At)
	}
}

// explain returns where the record was lost, and the cause if the run proves one.
func (t *lossRules) explain() (Loss, Claim) {
	switch x := t.x; {
	case x.Removed != nil:
		return NotStored, t.removal(x.Removed)
	case x.ReadPast != nil:
		return NotStored, t.notInLog()
	case x.Blocked != nil:
		e := x.Blocked.As(ledger.Blocked)
		e.At = max(e.At, x.Record.At)
		return StillWaiting, claim(OpenTransaction, Proof{"blocked": t.add(e).wrong(e.Machine)})
	case t.IsShared() && len(x.Shares) == 0 && x.Unsent == nil:
		return t.neverAcquired()
	case x.Got != nil:
		t.earlier(x.Deliveries)
		t.fetched(x.Deliveries[len(x.Deliveries)-1])
		t.fetch = t.fetched(x.Got)
		t.unordered()
	case len(x.Shares) > 0:
		t.acquisitions()
	case x.Record.IsRequest():
		t.fetch = t.sent(x.Record)
	case x.Skip != nil:
		return t.skipped()
	default:
		if x.Unsent == nil {
			t.unread()
		}
		return t.held()
	}
	return t.afterDelivery()
}

// afterDelivery explains the loss of a record that a machine had.
func (t *lossRules) afterDelivery() (Loss, Claim) {
	x := t.x
	switch output := t.outputs(); {
	case x.ReusedSequence:
		e := t.add(ledger.Event{At: output.Until, Kind: ledger.ReusedSequence, Machine: output.Machine}.On(output.Record)).wrong(output.Machine)
		t.Bug = reusedSequence
		return LostInOutput, claim(ReusedSequence, Proof{"send": output, "reuse": e})
	case x.OutputRemoved != nil:
		return LostInOutput, t.removal(x.OutputRemoved)
	case x.Got != nil:
		t.wrote(x.Got.Machine, x.Got.At, x.Holder().To)
	}
	if x.Skip != nil {
		t.hitOrCrashed(x.Got.Machine, x.Got.At, x.Work.To)
		loss, why := t.skipped()
		if x.NotRetried == nil || loss == AfterBrokerLoss {
			return loss, why
		}
		return LostInOutput, t.notRetried(t.attempts, nil)
	}
	if why := t.soughtPast(); why.Exists() {
		return Skipped, why
	}
	if r := x.LastRollback(); r != nil && len(t.attempts) == 0 {
		if t.rollback, t.attempted = t.rolledBack(r, x.Record), true; x.Got != nil && x.WentOnAfter(r) {
			return GivenUp, t.droppedTransaction()
		}
	}
	if x.Restarted != nil { // the service keeps its position elsewhere, so the rest of the timeline shows what it has stored
		t.minor = claim(RestartedPast, Proof{"fetch": t.fetch, "end": t.ended(x.Got.Machine, x.Got.At), "start": t.add(x.Restarted.As(ledger.Positioned))})
	}
	switch {
	case len(x.Shares) > 0:
		return t.shareEnd(x.Shares[len(x.Shares)-1])
	case x.Release == nil:
		t.kept()
	case x.Restarted == nil:
		return t.released()
	default:
		t.addRelease()
	}
	if x.Restarted != nil {
		return Skipped, t.minor
	}
	return t.held()
}

// droppedTransaction is the cause if a process went on after the rollback.
func (t *lossRules) droppedTransaction() Claim {
	if t.x.Release == nil {
		t.rollback.wrong(t.rollback.Machine)
	} else {
		t.addRelease()
		t.dropDoubt(DoubtInFlight)
	}
	return claim(AttemptDropped, Proof{"attempt": t.rollback, "release": t.release})
}

// outputs adds the attempts to write the output. It returns the entry of the last one, or nil.
func (t *lossRules) outputs() *Entry {
	x := t.x
	if others := t.Forwards(x.Record, x.ID); len(others) > 0 {
		t.sent(others[len(others)-1])
	}
	if others := x.Siblings(); len(others) > 0 {
		t.sent(others[len(others)-1]).as(either(t.Output == "", "other-side-effect", "other-output"))
	}
	all := t.Outputs(x.ID)
	if len(all) == 0 {
		t.unwritten()
		return nil
	}
	t.sentAll(all)
	last := all[len(all)-1]
	if m := last.Send(); !ledger.Acked(last) {
		if m.Broker != "" {
			t.hit(m.Broker, x.Record.At-ledger.Recently, m.At+time.Second)
		}
		if m.Txn != nil && m.Txn.Coordinator != "" && (m.Txn.State == wiretap.TxnOpen || m.Txn.State == wiretap.TxnEnding) {
			coordinator, _, _ := strings.Cut(m.Txn.Coordinator, ":")
			t.during(coordinator, m.At, max(m.At, m.Txn.Asked))
		}
	}
	e := t.sent(last)
	if x.NotRetried != nil {
		t.add(*x.NotRetried).wrong(last.Producer())
	}
	return e
}

// unwritten says that no output was sent, and whether the other outputs of the machine were held up when it got the record.
func (t *lossRules) unwritten() {
	if t.Output == "" {
		return
	}
	t.fact(claim(FactNoOutput, Proof{"check": t.check(), "marks": noteWords(xslices.Union(t.x.Marks())...)}).as(either(t.Partial, "no-part", "")))
	w := t.x.Work
	for _, r := range t.Sends {
		m := r.Send()
		if r.Topic == t.Output && m.Producer == w.Machine && m.Outcome != history.OK && m.At <= min(w.To, w.From+ledger.Recently) && m.End() >= w.From && m.Acks != 0 {
			t.sent(r).as("of-another-record")
			t.during(m.Broker, m.At, m.At)
			return
		}
	}
}

// unordered adds other records with the same id that are in other partitions of the topic.
func (t *lossRules) unordered() {
	r := t.x.Record
	others := xslices.Filter(t.Copies(t.x.Input, true), func(x ledger.Record) bool {
		return r.Send() != nil && x.Topic == r.Topic && x.Partition != r.Partition && ledger.Acked(x) && x.Send().Sum != r.Send().Sum
	})
	if len(others) == 0 || len(others) > 2 { // many are those of a key, not of a record
		return
	}
	for _, x := range others {
		t.sent(x)
		if got := t.DeliveriesOf(ledger.Records{x}); len(got) > 0 {
			t.add(t.Consumption(got[0].ClientEvent)).named()
		}
	}
	t.fact(claim(FactUnordered, Proof{"a": noteRecord(r), "b": noteRecord(others[0]), "keyless": noteIf(r.Key == "" && others[0].Key == "")}).as("same-id-unordered"))
}

// surround adds what happened around the work, and sets aside the events that came too late to matter.
func (t *lossRules) surround() {
	x, calls := t.x, t.CallsFor(t.x.ID)
	if last := t.surroundings(x.Input, x.Work); last != nil && !t.firstWrong().Wrong && t.Loss != StillWaiting && t.holder != "" {
		last.wrong(last.Machine)
	}
	t.printedLater()
	for _, machine := range xslices.Union(t.Machines, []string{x.Work.Machine}) { // the partition may belong to any of the members
		if x.Held && slices.Contains(t.Tap.UseOf(machine).Groups, t.Group) {
			t.ignoredHeartbeats(machine)
		}
	}
	switch {
	case t.Calls == nil || t.Partial || slices.ContainsFunc(calls, func(c ledger.Call) bool { return c.Effect }):
	case len(calls) == 0:
		t.fact(claim(FactNoCall, nil))
	default:
		t.fact(claim(FactNoLaterCall, Proof{"call": note(calls[len(calls)-1].Event())}))
	}
	if x.Release == nil || t.Loss == Skipped {
		return
	}
	decided := x.Release.At
	if len(t.attempts) > 0 {
		decided = max(decided, t.attempts.Last().From)
	}
	if ended := t.holderEnd(); ended < decided+ledger.Lingering {
		decided = max(decided, ended)
	}
	for _, e := range xslices.Filter(t.Entries, func(e *Entry) bool { return e.Wrong }) {
		decided = max(decided, e.At)
	}
	for _, e := range t.Entries {
		e.Aside = e.Aside || e.At > decided+time.Second && e.Injected == nil && e.ID.Log == 0
	}
}

// holderEnd returns when the process that had the record last ended, or Forever.
func (t *lossRules) holderEnd() time.Duration {
	if w := t.x.Holder(); w.Machine != "" {
		return t.FirstEnd(w.Machine, w.From)
	}
	return ledger.Forever
}
