package identity

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// Identity is what the ledger contributes to the identity of a failure. The check adds its symptom, guarantee and subject.
type Identity struct {
	Signs   []Sign
	Machine string // "" if the run does not show one
	Step    Step   // of a lost record; "" if it shows none
	// Gone says that the record has no effect, and that nothing will deliver it again.
	Gone       bool
	InPipeline bool // see ledger.Loss.InPipeline
	// SkipAmongServices says that a consumer has skipped the record, and that the run has other services.
	SkipAmongServices bool
	Trail             Trail
}

// OfLoss identifies a record without its effect.
func OfLoss(x *ledger.Loss) Identity {
	t := trailOf(x.Ledger, x.Record, x.ID, x.Holder())
	t.Lost, t.Kept = true, x.Held
	t.addRelease(x)
	t.addStored(x)
	t.addSetting(x)
	t.addLastAttempt(x)
	first := firstStep(x)
	id := Identity{Signs: []Sign{signOf(x, t)}, Step: first.step, Trail: t, Machine: cmp.Or(owner(x), first.machine, x.Work.Machine, t.Machine), InPipeline: x.InPipeline()}
	if x.Handoff.ChangesService() && !t.Marked {
		return ofRelay(x)
	}
	id.SkipAmongServices = x.Skip != nil && x.AmongServices()
	id.Gone = !x.Held && (x.Release != nil || x.Skip != nil || x.ShareStart != nil || id.Step != "" && id.Step != AtDelivery)
	if id.Step == AtRelease && !x.Release.Early && x.Release.Aborted == nil && slices.ContainsFunc(x.Faults, func(f ledger.Fault) bool {
		return f.Action() == faults.Power && f.Time() >= x.Input.At && slices.ContainsFunc(x.Stores, f.Names)
	}) {
		id.Step = AtReleaseOrInStore
	}
	return id
}

// ofRelay identifies the loss of a record that one service had safely stored for another, so that its commit was right.
func ofRelay(x *ledger.Loss) Identity {
	id := Identity{Signs: []Sign{Stored}, Step: InStore, Gone: !x.Held, InPipeline: true}
	var work ledger.Work
	if read := x.Handoff.Read; read != nil {
		id.Signs, id.Machine, work = []Sign{Consumed}, read.Machine, ledger.Work{Machine: read.Machine, From: read.Sent, To: read.Sent + ledger.Recently}
	}
	id.Trail = trailOf(x.Ledger, x.Record, x.ID, work)
	id.Trail.Lost = true
	id.Trail.addLastAttempt(x)
	return id
}

// owner returns the machine that a loss belongs to whichever step came first, or "".
func owner(x *ledger.Loss) string {
	switch r, s := x.Release, x.Skip; {
	case x.Vanished != nil:
		return x.LosingStore()
	case r != nil && (r.Early || r.Aborted != nil):
		return r.Machine
	case s != nil && s.LostTail == nil && s.LostCommit == nil: // otherwise the brokers caused the skip
		return s.Began.Machine
	}
	return ""
}

// step is a point at which a record was lost. The machine is "" for the brokers.
type step struct {
	at      time.Duration
	step    Step
	machine string
}

// firstStep returns the earliest such point, or the zero value.
func firstStep(x *ledger.Loss) step {
	var all []step
	add := func(at time.Duration, s Step, machine string) { all = append(all, step{at, s, machine}) }
	switch removal := cmp.Or(x.Removed, x.OutputRemoved); {
	case x.Vanished != nil:
		return step{step: InStore}
	case removal.IsUnreplicated():
		return step{step: InLog, machine: removal.Record.Producer()}
	case removal != nil, x.ReadPast != nil:
		return step{step: InLog}
	case x.ReusedSequence:
		outputs := x.Outputs(x.ID)
		return step{step: AtOutput, machine: outputs[len(outputs)-1].Producer()}
	case x.Blocked != nil:
		return step{step: AtDelivery, machine: x.Blocked.Machine}
	case x.ShareStart != nil:
		return step{step: AtDelivery}
	}
	if e := x.NotRetried; e != nil {
		add(e.At, AtOutput, e.Machine)
	}
	switch s := x.Skip; {
	case s == nil:
	case s.KeptPosition || s.IsReset():
		add(s.Began.At, AtDelivery, s.Began.Machine)
	case s.LostTail != nil:
		add(s.LostTail.Election.At, AtDelivery, "")
	case s.LostCommit != nil:
		add(s.Began.At, AtDelivery, "")
	}
	if n := len(x.Shares); n > 0 {
		all = append(all, shareStep(x.Shares[n-1]))
	} else if r := x.Release; r != nil && x.Stored == nil {
		if r.GaveUp != nil && r.GaveUp.IsUndone() {
			add(r.GaveUp.Statement.UndoneBy.Sent, InStore, r.Machine)
		}
		if r.Via == ledger.ByResponse && (len(all) == 0 || !x.AttemptsFor(x.Record, x.ID).DoneBy(r.At)) {
			add(ledger.SendOf(x.Record).At, AtRelease, r.Machine)
		} else if r.Via == ledger.ByCommit {
			add(r.Effective, AtRelease, r.Machine)
		}
	} else if x.Stored != nil {
		for _, m := range xslices.Filter(x.Stored.Reads, ledger.MissedRow.IsSkipped) {
			add(m.After.Sent, InStore, m.After.Machine)
		}
	}
	if len(all) > 0 {
		return slices.MinFunc(all, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	} else if statements := x.StatementsWith(x.ID); len(statements) > 0 {
		return step{step: InStore, machine: statements[len(statements)-1].Machine}
	}
	return step{}
}

func shareStep(last ledger.ShareDelivery) step {
	switch {
	case last.End.Cause == view.ShareAccepted:
		return step{last.Acknowledged(), AtRelease, last.Machine}
	case last.End.Cause == view.ShareRejected:
		return step{last.Acknowledged(), AtRejection, last.Machine}
	case last.IsArchived():
		return step{last.Ended, AtRejection, last.Machine}
	}
	return step{cmp.Or(last.Ended, last.At), AtDelivery, last.Machine}
}

func signOf(x *ledger.Loss, t Trail) Sign {
	r := x.Record
	switch {
	case t.Setting == WeakAcks:
		return Unreplicated
	case x.IsShared() && x.Held:
		return Pending
	case r.IsRequest() || x.IsShared() || x.Discarded != nil:
		return Consumed
	case x.Skip != nil && x.Skip.PastFetched:
		return Reset
	}
	got := x.Last(ledger.Forever, ledger.Delivers(r))
	isLater := func(e *ledger.ClientEvent) bool { return e != nil && (got == nil || e.At >= got.At) }
	past := x.Next(0, func(e *ledger.ClientEvent) bool {
		return ledger.Passes(r)(e) || ledger.Beyond(r, history.Positioned)(e) && isLater(e)
	})
	if past != nil {
		if committed, end := x.Lookups(past); isLater(end) && (committed == nil || committed.Offset <= r.Offset) {
			return Reset
		}
	}
	switch {
	case got == nil && (past != nil || x.Next(0, ledger.Beyond(r, history.Delivered)) != nil):
		return Unread
	case got != nil && (past != nil || x.IsOvertaken()):
		return Consumed
	}
	return Pending
}

// OfDuplicate identifies a record with several effects.
func OfDuplicate(x *ledger.Duplicate) Identity {
	work, retry := ledger.Work{}, x.Retry
	if d := x.Redelivery; d != nil {
		work, retry = d.Origin().Work, d.Origin().Retry
	}
	if work.Machine != "" {
		work.To = x.Second.At
	}
	id := Identity{Signs: []Sign{DeliveredOnce}, Trail: trailOf(x.Ledger, x.Input, x.Input.ID(), work)}
	if got, _ := ledger.FirstRedelivery(x.Reaching(x.Input, x.Effects[1])); got != nil {
		id.Signs = []Sign{Redelivered}
	}
	t, commit := &id.Trail, cmp.Or(x.LowCommit, x.Revocation)
	switch dirty := x.Uncommitted(); {
	case dirty != nil:
		t.Setting, t.SetOn = ReadUncommitted, dirty.Machine
	case retry != nil && retry.ByLibrary:
		t.Setting, t.SetOn = NoIdempotence, retry.First.Producer()
	case commit == nil && x.LacksTransaction():
		t.Setting, t.SetOn = NoTransactions, x.Repeater()
	}
	if commit != nil {
		id.Machine = commit.Machine
		return id
	} else if !x.Rewind.IsBrokerLoss() {
		t.addEffect(x.Ledger, x.Input, x.Second, ledger.Preceding(x.Deliveries, x.Second, nil), SecondEffect)
	}
	id.Machine = cmp.Or(t.SetOn, x.Second.Machine, cmp.Or(x.Rewind.Delivery, &ledger.ClientEvent{}).Machine, work.Machine)
	return id
}

// OfUncommitted identifies the effect of a record whose transaction was not committed. got is the delivery that led to it, or nil.
func OfUncommitted(l *ledger.Ledger, r ledger.Record, got *ledger.Delivery) Identity {
	id := Identity{Trail: trailOf(l, r, r.ID(), ledger.Work{})}
	if got.IsUncommitted() {
		id.Machine, id.Trail.Setting, id.Trail.SetOn = got.Machine, ReadUncommitted, got.Machine
	}
	return id
}

// OfReordering identifies two effects in the wrong order.
func OfReordering(x *ledger.Reordering) Identity {
	t := trailOf(x.Ledger, x.Inputs[0], x.Inputs[0].ID(), ledger.Work{})
	if n := len(x.Upstream); n > 0 {
		swapped := x.Upstream[n-1]
		for i, r := range swapped.Inputs {
			t.addEffect(x.Ledger, r, swapped.Effects[i], nil, Forward)
		}
		return Identity{Machine: swapped.Effects[0].Machine, Trail: t}
	}
	if got, late := x.Got[1], x.Effects[1]; got != nil && late.At > x.Effects[0].At { // an exception may have delayed this record
		t = trailOf(x.Ledger, got.Record, x.Inputs[1].ID(), ledger.Work{Machine: got.Machine, From: got.At, To: late.At})
	}
	for i, r := range x.Inputs {
		t.addEffect(x.Ledger, r, x.Effects[i], x.Got[i], SideEffect)
	}
	return Identity{Machine: cmp.Or(x.Effects[0].Machine, t.Machine), Trail: t}
}

// OfResult identifies a wrong result that no single lost record accounts for. Its signs are those of the comparison.
func OfResult(x *ledger.Result) Identity {
	work := x.Work
	if r := x.Silent; r != nil {
		work = ledger.Work{Machine: r.Producer(), From: r.At, To: ledger.Forever}
	}
	t, machine := trailOf(x.Ledger, x.Record, x.Record.ID(), work), work.Machine
	switch t.Kept = x.Silent != nil; {
	case x.Stale != nil:
		for _, s := range x.Stale.Overwrites {
			machine = x.Stale.Overwrites[0].Machine
			t.addStatement(x.Ledger, s, x.Record, OlderValues)
		}
	case x.Overlap != nil:
		t.addStatement(x.Ledger, x.Overlap[1].Read, x.Record, FirstRead)
		t.addStatement(x.Ledger, x.Overlap[1].Write, x.Record, SecondUpdate)
	case x.Redelivery != nil && x.HasExcess(x.Record):
		t.addEffect(x.Ledger, x.Record, ledger.Effect{At: x.Now, Machine: x.Redelivery.Again.Machine}, x.Redelivery.Again, SecondEffect)
	}
	return Identity{Machine: machine, Trail: t}
}
