package causes

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// sent adds how a record came into the log. The entry is off the timeline if that is not known.
func (t *timeline) sent(r ledger.Record) *Entry {
	if r.Send() == nil {
		return noteRecord(r)
	}
	stored := t.storedLate(r)
	e := t.add(ledger.SendOf(r))
	if stored != nil {
		e.Lasted = stored.At - e.At
	}
	return e
}

// storedLate adds when a leader stored a record, if that was long after its send. Otherwise it returns nil.
func (t *timeline) storedLate(r ledger.Record) *Entry {
	at := t.StoredLate(r)
	if at == 0 {
		return nil
	}
	return t.add(ledger.Event{At: at, Kind: ledger.Appended, Machine: r.Send().Broker, Peer: r.Producer()}.On(r))
}

// sentAll adds the first and the last of some sends.
func (t *timeline) sentAll(all ledger.Records) {
	last := len(all) - 1
	if t.sent(all[0]); last > 1 {
		t.repeats(ledger.Produced, last-1, all[1].Send().At, all[last-1].Send().At)
	}
	t.sent(all[last])
}

// repeats adds an entry that stands for n events between two times.
func (t *timeline) repeats(of ledger.Kind, n int, from, until time.Duration) *Entry {
	return t.add(ledger.Event{At: from, Until: until, Kind: ledger.Repeats, Of: of, Count: n})
}

// fetched adds a delivery of the record that the timeline is about.
func (t *timeline) fetched(got *ledger.ClientEvent) *Entry {
	e := t.add(t.Consumption(got))
	first := t.Next(0, func(x *ledger.ClientEvent) bool {
		return x.Kind == history.Delivered && x.Offset == got.Offset && x.Label == got.Label
	})
	e.Again = first != nil && first.Index != got.Index
	return e
}

// delivered adds a delivery of a record or of a copy. Of a copy it also adds the send.
func (t *timeline) delivered(d *ledger.Delivery, subject ledger.Record) *Entry {
	isCopy := d.Record.Place() != subject.Place()
	if isCopy {
		t.sent(d.Record)
	}
	e := t.add(t.Consumption(d.ClientEvent))
	if e.Named = isCopy; d.IsUncommitted() {
		e.wrong(d.Machine).Event = e.Within(d.Record.Send().Txn)
		t.Cause = claim(ReadUncommitted, Proof{"send": t.sent(d.Record), "fetch": e})
		t.advise(dirtyReads, d.Machine, "fix-isolation", nil)
	}
	return e
}

// earlier adds the deliveries before the last one of a list, and what happened to each receiver until the next.
func (t *timeline) earlier(all []*ledger.ClientEvent) {
	const most = 5
	last := len(all) - 1
	for i, got := range all[:last] {
		if i == most {
			t.repeats(ledger.Consumed, last-i, got.At, all[last-1].At)
			break
		}
		until := all[i+1].At
		t.fetched(got)
		t.hitOrCrashed(got.Machine, got.At, until)
		t.removed(got.Machine, got.At, until)
		t.wrote(got.Machine, got.At, until)
	}
}

// committed adds a commit at the time at which it took effect.
func (t *timeline) committed(commit *ledger.ClientEvent) *Entry {
	e := commit.As(ledger.Committed)
	e.At = commit.Effective()
	return t.add(e)
}

// wrote adds the writes of a process to its volume between two times. A service may keep its position there, and not in its group.
func (t *timeline) wrote(machine string, from, to time.Duration) {
	const mostFiles = 2
	if t.Wrote == nil {
		return
	}
	to = min(to, t.FirstEnd(machine, from))
	writes := xslices.Filter(t.Wrote(machine), func(w ledger.Printed) bool { return from <= w.At && w.At <= to })
	if len(writes) == 0 {
		return
	}
	files := xslices.Distinct(xslices.Map(writes, func(w ledger.Printed) string { return w.Text }))
	if n := len(files) - mostFiles; n > 0 {
		files = append(files[:mostFiles], phrase.Count(n, "other file"))
	}
	t.add(ledger.Event{At: writes[0].At, Until: writes[len(writes)-1].At, Kind: ledger.FileWrite, Machine: machine, Args: files})
}

// calls adds the first and the last failed call for an id.
func (t *timeline) calls(id string) {
	failed := xslices.Filter(t.CallsFor(id), func(c ledger.Call) bool { return c.Status/100 != 2 })
	if last := len(failed) - 1; last >= 0 {
		if t.add(failed[0].Event()); last > 1 {
			t.repeats(ledger.Called, last-1, failed[1].At, failed[last-1].At)
		}
		t.add(failed[last].Event())
	}
}

// attempt adds an attempt for the record with an id.
func (t *timeline) attempt(a ledger.Attempt, id string) *Entry {
	switch a.Via {
	case ledger.BySend:
		return t.sent(a.Sent)
	case ledger.ByCall:
		return t.add(a.Call.Event())
	case ledger.ByStatement:
		return t.statement(a.Statement, id)
	}
	return note(ledger.Event{At: a.From, Kind: ledger.Processed, Machine: a.Machine})
}

// lastAttempt adds the last one of some attempts, with the number of those like it.
func (t *timeline) lastAttempt(all ledger.Attempts, id string) *Entry {
	last := all.Last()
	e := t.attempt(last, id)
	e.Tries = xslices.Count(all, func(a ledger.Attempt) bool { return a.Via == last.Via && a.Sent.Topic == last.Sent.Topic })
	return e
}

// rolledBack adds a transaction for an input whose connection broke.
func (t *timeline) rolledBack(r *ledger.Rollback, input ledger.Record) *Entry {
	return t.add(ledger.Event{At: r.At, Kind: ledger.DBRollback, Machine: r.Machine}).with("connection-broke", input)
}

// firstFailure adds the first attempt for an input that seemed to fail before a time. It returns nil without one.
func (t *timeline) firstFailure(r ledger.Record, before time.Duration) *Entry {
	all := t.AttemptsFor(r, r.ID())
	i := slices.IndexFunc(all, func(a ledger.Attempt) bool {
		return a.From < before && (a.Failed || a.Via == ledger.ByCall && a.Call.Status/100 != 2)
	})
	if i < 0 {
		return nil
	}
	e := t.attempt(all[i], r.ID())
	e.Other = r
	return e
}

// revoked adds that a machine gave up the partition between two times. It returns nil if it didn't.
func (t *timeline) revoked(machine string, from, to time.Duration) *Entry {
	if e := t.Revocation(machine, from, to); e != nil {
		return t.add(e.As(ledger.Revoked))
	}
	return nil
}

func (t *timeline) assigned(e *ledger.ClientEvent) *Entry {
	return t.add(e.As(ledger.Assigned)).minor()
}

// removed adds that the group removed a member of a machine between two times. It returns the last such entry, or nil.
func (t *timeline) removed(machine string, from, to time.Duration) (e *Entry) {
	for _, b := range t.Removals(t.Group) {
		isOwn := func(e *ledger.ClientEvent) bool { return e.Group != "" && e.Why == b.Member && e.Machine == machine }
		if b.At < from || b.At > to || t.Next(0, isOwn) == nil || !slices.Contains([]string{"expired", "late", "left"}, b.Why) {
			continue
		}
		b.Node = machine
		e = t.add(ledger.OfBroker(b))
		e.Minor = b.Why == "left"
		// For a record that still waits, the member that matters is the one at the end of the run.
		if now := t.Last(b.At, ledger.By(machine, history.Assigned)); now != nil && now.Why != b.Member || to == ledger.Forever && t.Tap.UseOf(machine).Member > b.At {
			e.as("earlier-member")
		}
	}
	return e
}

// eviction adds how a running process lost its membership through a timeout, after it was assigned the partition of a delivery and
// before a time. It returns nil if it didn't. The session of a process that was killed expires too, but that explains nothing.
func (t *timeline) eviction(got *ledger.ClientEvent, until time.Duration) *Entry {
	who := got.Machine
	owner := t.Last(got.At, ledger.By(who, history.Assigned))
	b := xslices.Find(t.Removals(t.Group), func(b *recording.BrokerEvent) bool {
		return owner != nil && b.Member == owner.Why && owner.At <= b.At && b.At <= until
	})
	if b == nil || t.FirstEnd(who, owner.At) <= b.At {
		return nil
	}
	use := t.Tap.UseOf(who)
	missedPoll := b.Why == "left" && use.Rebalance > 0 && b.At >= got.At+use.Rebalance && t.LastEffect(who) >= b.At // the client leaves by itself
	if b.Why != "expired" && b.Why != "late" && !missedPoll {
		return nil
	}
	e := t.removed(who, b.At, b.At)
	t.during(who, b.At, b.At)
	return t.withTimeout(e)
}

// withTimeout adds to the removal of a member the timeout that it had asked for.
func (t *timeline) withTimeout(removal *Entry) *Entry {
	if use := t.Tap.UseOf(removal.Machine); removal.Outcome == "expired" {
		removal.Lasted = use.Session
	} else {
		removal.Lasted = use.Rebalance
	}
	return removal
}
