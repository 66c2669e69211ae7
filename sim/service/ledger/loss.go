package ledger

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
	"trial/sim/report/recording"
)

// Loss is the trace of an input without its effect. The fields are in the order of the record's way. Each pointer is nil, and each
// list empty, if the record did not get that far or that did not happen.
type Loss struct {
	*Partition // of Record
	Input      Record
	ID         string
	// Vanished is when the effect was last seen in a store, if it ever was. The trace then has nothing else.
	Vanished *time.Duration
	Path

	// The record did not reach a consumer, or not again:

	Removed   *Removal     // the brokers lost or deleted it
	Discarded *ClientEvent // a fetch that the group meant to repeat, and Reread where it tried; the record was removed in between
	Reread    *ClientEvent
	Skip      *Skip        // the group moved past it
	Blocked   *ClientEvent // the fetch that an open transaction held back
	ReadPast  *ClientEvent // the delivery of a later record to a consumer that had started before this one
	Idle      *ClientEvent // the last assignment of a partition that nobody reads any more
	// ShareStart is the start of a share group past the record.
	ShareStart *recording.ShareLoad

	// A machine had it:

	Deliveries []*ClientEvent
	Got        *ClientEvent    // the last of them before the commit
	Shares     []ShareDelivery // in place of those, in a share group
	Work       Work            // up to the step that decided about the record
	// Restarted is where a new process began past the record, by a position that the service keeps outside Kafka.
	Restarted *ClientEvent

	// It tried to write the output:

	ReusedSequence bool     // the brokers took its acknowledged batch for a retry
	OutputRemoved  *Removal // the brokers lost the acknowledged output
	NotRetried     *Event   // its producer went on after a failed send
	TimedOut       bool     // a longer delivery timeout might have saved that send

	// It let go of the record, or didn't:

	Held    bool // the group has not moved on
	Release *Release
	Stored  *Stored
	Handoff *Handoff
}

// TraceLoss follows an input as far as the run shows it. A service may requeue a record or derive several outputs from it, and then only
// one of them is missing. words are those of the missing output, if it is known.
func (l *Ledger) TraceLoss(input Record, words []string) *Loss {
	l = l.scopedTo(input, words)
	x := &Loss{Partition: &Partition{Ledger: l}, Input: input, ID: input.ID(), Path: Path{Record: input}}
	if l.Partial && l.Untimed { // statements don't show which of the rows they are for
		return x
	} else if at, seen := l.LastSeen[x.ID]; seen {
		x.Vanished = &at
		return x
	}
	if x.Path = l.Follow(input); x.Record.IsRequest() {
		x.traceRequest()
	} else {
		x.traceRecord()
	}
	if x.Release != nil {
		x.Handoff = x.findHandoff()
	}
	return x
}

func (x *Loss) traceRecord() {
	x.Partition = x.PartitionOf(x.Record)
	x.forgetDiscarded()
	if x.Unsent == nil {
		x.Removed = x.removal(x.Record)
	}
	switch x.Deliveries = x.Where(Delivers(x.Record)); {
	case x.Removed != nil:
		x.Deliveries = nil
	case x.IsShared():
		x.Deliveries = nil
		x.traceShare()
	case len(x.Deliveries) > 0:
		x.traceDelivered()
	case x.Unsent == nil:
		x.traceUndelivered()
	}
}

// forgetDiscarded removes a fetch that the service was right to drop: the group came back for the record, but retention or compaction
// had removed it by then.
func (x *Loss) forgetDiscarded() {
	r := x.Record
	got, sameKey := x.Last(Forever, Delivers(r)), xslices.Filter(x.Sends, func(y Record) bool { return y.Key == r.Key })
	removal := xslices.Find(x.Deletions, func(d *recording.BrokerEvent) bool { return r.IsRemovedBy(d, sameKey) })
	if got == nil || removal == nil {
		return
	}
	back := x.Next(max(got.At+1, removal.At), func(e *ClientEvent) bool {
		return Passes(r)(e) || Is(history.Positioned, history.GroupOffset)(e) && e.Offset <= r.Offset
	})
	if back != nil && x.Last(back.At, Passes(r)) == nil {
		x.Discarded, x.Reread = got, back
		x.ClientEvents = slices.DeleteFunc(x.ClientEvents, func(e *ClientEvent) bool { return e.Kind == history.Delivered && e.At <= back.At })
	}
}

func (x *Loss) traceUndelivered() {
	r := x.Record
	if x.Skip = cmp.Or(x.divergence(r), x.reusedOffset(r)); x.Skip != nil {
		return
	}
	if over := x.Next(0, func(e *ClientEvent) bool { return e.Kind == history.Delivered && e.Offset >= r.Offset }); over != nil {
		if began := x.Last(over.At, By(over.Machine, history.Positioned)); began != nil && began.Offset <= r.Offset && r.Offset >= 0 {
			x.ReadPast = over
			return
		}
	} else if held := x.Last(Forever, Is(history.FetchDone)); held != nil && held.Offset <= r.Offset && x.Next(0, func(e *ClientEvent) bool {
		return e.Kind == history.Delivered && e.Offset >= held.Offset || Beyond(r, history.Positioned)(e)
	}) == nil {
		x.Blocked = held
		return
	}
	commit, until := x.Next(0, Passes(r)), Forever
	if commit != nil {
		until = commit.At
	}
	// A consumer may commit its position before it fetches, as Spring Kafka does.
	if began := cmp.Or(x.Last(until, Beyond(r, history.Positioned)), commit); began != nil {
		x.Skip = x.jump(began)
	} else if x.Idle = x.Owner(Forever); x.Idle != nil {
		x.Work, x.Held = Work{x.Idle.Machine, max(x.Idle.At, r.At-Recently), Forever}, true
	}
}

func (x *Loss) traceDelivered() {
	x.Got = x.Deliveries[len(x.Deliveries)-1]
	commit := x.Next(x.Got.At, Passes(x.Record)) // an earlier one has not kept the record from coming
	if earlier := x.standingCommit(commit); earlier != nil {
		x.Got, commit = x.Last(earlier.At, Delivers(x.Record)), earlier
	}
	if x.Work = (Work{x.Got.Machine, x.Got.At, Forever}); commit != nil {
		x.Work.To = commit.At
	}
	if x.traceOutput() || x.traceRestart(commit) || x.traceSeek() {
		return
	}
	if x.Held = commit == nil; commit != nil {
		x.traceCommit(commit)
	}
}

// standingCommit returns a commit that had already passed the record before its last delivery. The commit must have stayed in effect:
// the consumer exited without committing again, or an OffsetFetch returned that offset. Otherwise the result is nil. next is the first
// commit after that delivery, or nil.
func (x *Loss) standingCommit(next *ClientEvent) *ClientEvent {
	r, ended := x.Record, x.FirstEnd(x.Got.Machine, x.Got.At)
	if resumed := x.Next(x.Got.At, Beyond(r, history.GroupOffset)); resumed != nil && next == nil {
		ended = min(ended, resumed.At)
	}
	latest := x.Last(ended, Confirmed)
	if ended == Forever || next != nil && next.At <= ended || latest == nil || !Passes(r)(latest) || x.Last(latest.At, Delivers(r)) == nil {
		return nil
	}
	return latest
}

// traceRestart looks for a new process that began past the record, although no commit had passed it. It reports whether that
// process reset its position to the end of the partition.
func (x *Loss) traceRestart(commit *ClientEvent) bool {
	r, got := x.Record, x.Got
	ended := x.FirstEnd(got.Machine, got.At)
	began := x.Next(got.At, func(e *ClientEvent) bool { // a new process that goes on at the old position shows that only by its records
		return e == commit || Beyond(r, history.Positioned, history.Delivered)(e) && e.At > ended
	})
	if began == nil || began.At <= ended || began.Machine == got.Machine && x.isStopping(got.Machine, ended, began.At) {
		return false
	}
	looked, end := x.Lookups(began)
	switch {
	case looked != nil && looked.Offset > r.Offset:
	case end != nil && end.At > ended:
		x.Skip, x.Work.To = x.jump(began), ended
	case began != commit:
		x.Restarted = began
	}
	return x.Skip != nil
}

// traceSeek reports whether a consumer moved to the end of the partition after the last delivery, and before any commit past the record.
func (x *Loss) traceSeek() bool {
	r, got := x.Record, x.Got
	ended := x.FirstEnd(got.Machine, got.At)
	began := x.Next(got.At, func(e *ClientEvent) bool { // if the end is the old position, the tap sees only its lookup
		return Beyond(r, history.Positioned)(e) || Beyond(r, history.ListDone)(e) && (e.At > ended && x.Tap.FetchesAt(&e.Event) || x.SoughtEnd(got.At, e))
	})
	if began == nil || began.At > x.Work.To || x.Restarted != nil {
		return false
	}
	if looked, end := x.Lookups(began); end != nil && end.At > got.At && (looked == nil || looked.Offset <= r.Offset) {
		x.Skip, x.Work.To = x.jump(began), min(ended, began.At)
		if began.Kind == history.ListDone && began.At <= ended {
			x.Skip = &Skip{Began: began, End: end, PastFetched: true}
		}
	}
	return x.Skip != nil
}

// traceOutput looks at the last send of the output. It reports whether that was acknowledged, and still is not in the log.
func (x *Loss) traceOutput() bool {
	all := x.Outputs(x.ID)
	if len(all) == 0 {
		return false
	}
	last := all[len(all)-1]
	switch m := last.sent; {
	case Acked(last) && m.Batch != nil && m.Batch.Reused():
		x.ReusedSequence = true
	case Acked(last):
		x.OutputRemoved = x.PartitionOf(last).removal(last)
	case m.Txn == nil && m.Acks != 0 && x.Rerun != RerunProcessed: // otherwise the producer had not given the output up
		x.traceFailedSend(last, len(all) > 1)
	}
	return x.ReusedSequence || x.OutputRemoved != nil
}

func (x *Loss) traceFailedSend(last Record, wasRepeated bool) {
	m := last.sent
	ended := x.FirstEnd(m.Producer, m.At)
	next := xslices.Find(x.Sends, func(r *Record) bool {
		return r.In() == last.In() && r.sent.Producer == m.Producer && Acked(*r) && m.End() <= r.sent.At && r.sent.At < ended
	})
	if next != nil {
		x.NotRetried = new(Event{At: next.sent.At, Kind: NotRetried, Machine: m.Producer}.On(*next))
	} else if ended == Forever && m.End() != Forever && (!wasRepeated || m.End()+Recently < x.Now) { // or else it may still be trying
		x.NotRetried = &Event{At: m.End(), Kind: NotRetried, Machine: m.Producer}
	}
	isRetriable := m.Batch == nil || m.Batch.Code == 0 || xkerr.TypedErrorForCode(m.Batch.Code).Retriable
	x.TimedOut = x.NotRetried != nil && isRetriable && (m.Outcome != history.Fail || wasRepeated)
}

func (x *Loss) traceShare() {
	if x.Shares = x.ShareLife().Deliveries(x.Group, x.Record); len(x.Shares) == 0 {
		if x.Unsent == nil {
			x.ShareStart = xslices.Find(x.ShareLoads, func(l *recording.ShareLoad) bool { return l.IsOf(x.Group, x.Record.In()) && l.Start > x.Record.Offset })
		}
		return
	}
	last := x.Shares[len(x.Shares)-1]
	x.Work = Work{last.Machine, last.At, cmp.Or(last.Ended, Forever)}
	if x.traceOutput() {
		return
	}
	if x.Held = last.End.Cause != view.ShareAccepted && last.End.Cause != view.ShareRejected; !x.Held {
		x.traceAcknowledgement(last)
	}
}

// Holder returns the machine that had the record last, with the time from its delivery to the commit.
func (x *Loss) Holder() Work {
	if r := x.Release; r != nil && r.Commit != nil {
		return Work{x.Got.Machine, x.Got.At, r.At}
	} else if m := x.Record.sent; x.Record.IsRequest() && !IsSQL(x.Record) && m.Broker != "" && x.Vanished == nil && x.Work.Machine != "" {
		return Work{m.Broker, m.At, m.Answered}
	}
	return x.Work
}

// IsOvertaken reports whether a consumer without a group has finished later records. No commit shows that it has left one behind.
func (x *Loss) IsOvertaken() bool { return x.Group == "" && !x.MissingToTheEnd(x.Input) }

// EndedStores returns the stores of the effects whose process has ended since a time.
func (x *Loss) EndedStores(since time.Duration) []string {
	return xslices.Filter(x.Stores, func(machine string) bool { return x.FirstEnd(machine, since) != Forever })
}

// LosingStore returns the store that went down after it had the vanished effect, unless a statement may have deleted that. It is ""
// without one.
func (x *Loss) LosingStore() string {
	for _, s := range x.StatementsWith(x.ID) {
		if s.Writes && s.Sent >= *x.Vanished {
			return ""
		}
	}
	return cmp.Or(x.EndedStores(*x.Vanished)...)
}
