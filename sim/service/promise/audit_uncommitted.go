package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// uncommitted examines a record that was processed again because its offset wasn't committed. That is avoidable if the first
// machine missed a chance to commit: a graceful shutdown, a rebalance, or the slowest commit interval that Trial supports. work has
// the writes after the first delivery, and redone counts those after the second.
func (f *surplusFinder) uncommitted(id string, first, again *hold, work []timedWrite, redone int) {
	service := ServiceOf(first.machine)
	done := slices.MaxFunc(work, func(a, b timedWrite) int { return cmp.Compare(a.done, b.done) }).done
	resumed := f.last(again, func(e *ledger.ClientEvent) bool {
		return e.Kind == history.Positioned && e.Machine == again.machine && e.Offset <= again.Offset
	})
	if resumed == nil || len(work) < redone { // with fewer writes, it hadn't finished the record
		return
	}
	// A process may read the partition in two groups. The one that counts has told it where to resume.
	told := f.last(again, func(e *ledger.ClientEvent) bool {
		return e.Kind == history.GroupOffset && e.Machine == again.machine && e.Offset == resumed.Offset
	})
	commit := f.last(again, func(e *ledger.ClientEvent) bool {
		isOwn := e.Kind == history.CommitInvoked && e.Machine == first.machine && (told == nil || e.Group == told.Group)
		return isOwn && e.At >= first.got && e.Offset > first.Offset
	})
	if commit != nil {
		return
	}
	// A commit stops at the first unfinished record, so only the finished ones before that count.
	previous := f.latest[worker{again.machine, again.In()}]
	isNext := f.avoidable[previous] || (previous == nil || previous.got <= resumed.At) && (told != nil || f.resumesAtStart(again, resumed))
	if !isNext || f.w.OutOfRange(resumed) != nil { // after that error, auto.offset.reset chooses the position whatever was committed
		return
	}
	x := surplus{Suspicion: Suspicion{Service: service, At: again.got, Committer: first.machine}}
	processed := fmt.Sprintf("%s  %s processed %s", When(done), first.machine, first.Place())
	repeated := fmt.Sprintf("%s  %s resumed at offset %d, and processed the record again", When(resumed.At), resumed.Machine, resumed.Offset)
	switch at, how := f.handover(first, again, done); {
	case again.got >= done+LongestPace && f.isQuiet(first.got, done+LongestPace, false):
		x.Subject, x.Details = string(NeverCommitted), []string{processed, repeated, "Commit each offset after its record is processed."}
		x.title = func(records string) string {
			return fmt.Sprintf("%s processed %s twice, because their offsets were never committed, not even after %d minutes", service, records, LongestPace/time.Minute)
		}
	case at > 0:
		x.Subject, x.Details = string(NoHandoverCommit), []string{processed, fmt.Sprintf("%s  %s %s without committing offset %d", When(at), first.machine, how, first.Offset+1),
			repeated, "Commit the offsets of finished records on SIGTERM, and when partitions are revoked."}
		cause := how + " without committing finished work"
		if f.isOffByOne(first, done, again.got) {
			cause = fmt.Sprintf("committed offset %d after it had processed that record, and not %d", first.Offset, first.Offset+1)
			x.Details[len(x.Details)-1] = "Commit the offset of the next record to read: the last finished one plus 1."
		}
		x.title = func(records string) string {
			return fmt.Sprintf("%s processed %s twice, because %s %s", service, records, first.machine, cause)
		}
	default:
		return
	}
	f.avoidable[again] = true
	f.note(id, x)
}

// isOffByOne reports whether the offset of a record itself was first committed between the end of its work and its redelivery. If the
// next record was finished too, the commit was only late.
func (f *surplusFinder) isOffByOne(h *hold, done, again time.Duration) bool {
	c := f.events[h.In()].Next(0, func(e *ledger.ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Offset == h.Offset })
	return c != nil && c.Machine == h.machine && done <= c.At && c.At <= again && !f.workedOnLater(h, c.At)
}

// resumesAtStart reports whether a service went back to where it first began. One that resumes neither there nor at its group's offset
// keeps its offsets elsewhere, where Trial can't see when it saves them.
func (f *surplusFinder) resumesAtStart(again *hold, resumed *ledger.ClientEvent) bool {
	began := f.events[again.In()].Next(0, func(e *ledger.ClientEvent) bool {
		return e.Kind == history.Positioned && ServiceOf(e.Machine) == ServiceOf(again.machine)
	})
	return resumed.Offset <= began.Offset
}

// A record whose last write is older than finishing is finished, even if the service has steps that Trial doesn't see.
const finishing = time.Second

// handover returns when and how a machine gave up the partition of a finished record, although it could have committed. The time is
// 0 if it didn't.
func (f *surplusFinder) handover(first, again *hold, done time.Duration) (at time.Duration, how string) {
	if f.Hinder(first.machine, first.got-ledger.Lingering, again.got) || len(f.CrashesOf(first.machine, first.got, again.got)) > 0 {
		return 0, ""
	}
	revoked := f.events[first.In()].Next(first.got, func(e *ledger.ClientEvent) bool {
		return e.Kind == history.Revoked && e.Machine == first.machine && e.At <= again.got
	})
	isEvicted := func(b recording.BrokerEvent) bool {
		return b.Kind == recording.Removed && b.Member == revoked.Why && b.At <= revoked.At+finishing
	}
	switch stopped := f.Stopped(first.machine, first.got, again.got); {
	case stopped > 0 && revoked == nil: // it has no signal handler, or no group to leave
		at, how = stopped, "shut down"
	case stopped > 0 && stopped <= revoked.At:
		if at, how = revoked.At, "shut down"; f.workedOnLater(first, at) {
			return at, how
		}
	case revoked != nil && !slices.ContainsFunc(f.w.Brokers, isEvicted):
		at, how = revoked.At, "gave up a partition in a rebalance"
	}
	if done+finishing > at {
		return 0, ""
	}
	return at, how
}

// workedOnLater reports whether a machine had written the outputs of a record and of the next one in its partition by a time.
func (f *surplusFinder) workedOnLater(h *hold, by time.Duration) bool {
	next := f.carriers[ledger.Position{In: h.In(), Offset: h.Offset + 1}]
	return next != nil && !slices.ContainsFunc(slices.Concat(h.ids, next.ids), func(id string) bool {
		work := f.work(id, h)
		return len(work) == 0 || slices.ContainsFunc(work, func(x timedWrite) bool { return x.done > by })
	})
}
