package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
	"trial/sim/service/text"
)

// At-least-once allows duplicates, but a healthy service has only those that a fault or a rebalance forces on it. Each rule here
// needs positive evidence that a duplicate was avoidable, so one with a doubtful origin counts as justified.

// The causes of avoidable duplicates. Baselines store their values.
const (
	NeverCommitted   Code = "offsets-never-committed"
	NoHandoverCommit Code = "no-commit-at-handover"
	staleCommit      Code = "stale-commit"
	backwardCommit   Code = "backward-commit"
	belowCommitted   Code = "resumed-below-commit"
	workedEvicted    Code = "worked-after-eviction"
	withoutFault     Code = "duplicate-without-fault"
)

// surplusFinder compares the deliveries of duplicated records with their commits.
type surplusFinder struct {
	*windowFinder
	Disturbances
	w      *Witness
	events map[wiretap.Partition]ledger.ClientEvents // commits, lookups, assignments and positions
	found  []*surplus
	// latest has the previous delivery to each machine from each partition. avoidable are those that a handover repeated needlessly.
	latest    map[worker]*hold
	avoidable map[*hold]bool
}

// surplus is a kind of avoidable duplicates that still gains records.
type surplus struct {
	Suspicion
	ids   map[string]bool
	least int                         // records for a warning
	title func(records string) string // its headline
}

// Duplicates returns the avoidable duplicates of a check that allows duplicates, and is not broken.
func (a Audit) Duplicates(b *Check) (list []Suspicion) {
	if b.Kind != AtLeastOnce && b.Kind != Within && !b.MayRepeat {
		return nil
	}
	all, w := *b, a.Witness
	all.Effects = b.allEffects
	repeated := all.repeatedIDs()
	if len(repeated) == 0 {
		return nil
	}
	f := &surplusFinder{windowFinder: newWindowFinder(&all, Exposure{}), Disturbances: a.Disturbances(), w: w, latest: map[worker]*hold{}, avoidable: map[*hold]bool{}}
	sent := b.Sent()
	f.readCopies(w.Tap, sent)
	examined := f.examinedIDs(repeated)
	f.readEffects(sent, func(id string) bool { return examined[id] })
	f.events = w.EventsOf(history.CommitInvoked, history.GroupOffset, history.Positioned, history.Assigned, history.Revoked).ByPartition()
	holds := map[*carrier][]*hold{}
	for _, h := range slices.DeleteFunc(readHolds(w.Tap, f.carriers), func(h *hold) bool { return !slices.Contains(a.Machines, h.machine) }) {
		earlier := holds[h.carrier]
		for _, id := range h.ids {
			if repeated[id] && !w.UsesShareGroups() {
				f.examineHold(id, h, earlier)
				holds[h.carrier] = append(earlier, h)
			}
		}
		f.latest[worker{h.machine, h.In()}] = h
	}
	f.withoutFault(repeated, sent)
	for _, x := range f.found {
		if len(x.ids) >= x.least {
			x.Headline = x.title(phrase.Count(len(x.ids), "record"))
			list = append(list, x.Suspicion)
		}
	}
	return list
}

// repeatedIDs returns those of the records with more effects than different outputs.
func (b *Check) repeatedIDs() map[string]bool {
	repeated := map[string]bool{}
	for r, effects := range b.index().distinct() {
		if n := xslices.Count(effects, func(x Effect) bool { return isOwn(x) && !isLetter(x) }); n > 1 && n > len(b.tallies[r.ID()].groups) {
			repeated[r.ID()] = true
		}
	}
	return repeated
}

// examinedIDs returns those whose writes matter: the repeated ones, and for workedOnLater those of the next records.
func (f *surplusFinder) examinedIDs(repeated map[string]bool) map[string]bool {
	ids := map[string]bool{}
	for at, c := range f.carriers { // unordered: the result is a set
		if !slices.ContainsFunc(c.ids, func(id string) bool { return repeated[id] }) {
			continue
		}
		at.Offset++
		for _, id := range slices.Concat(c.ids, cmp.Or(f.carriers[at], c).ids) {
			ids[id] = true
		}
	}
	return ids
}

// note adds a record to the surplus with a cause. The first record describes it.
func (f *surplusFinder) note(id string, x surplus) {
	x.ids = map[string]bool{}
	(*xslices.FindOrAdd(&f.found, &x, func(old **surplus) bool { return (*old).Subject == x.Subject && (*old).Service == x.Service })).ids[id] = true
}

// work returns the writes that a delivery has led to.
func (f *surplusFinder) work(id string, h *hold) []timedWrite {
	isOwn := func(x timedWrite) bool {
		return x.machine == h.machine && x.left >= h.got && (h.again == 0 || x.left < h.again)
	}
	return append(xslices.Filter(f.effects[id], isOwn), xslices.Filter(f.copies[id], isOwn)...)
}

// isQuiet reports whether there was neither a fault nor a rebalance between two times.
func (f *surplusFinder) isQuiet(from, to time.Duration, ofLoad bool) bool {
	return !f.Any(from, to, ofLoad) && !slices.ContainsFunc(f.w.Tap.Churn(), func(c wiretap.Churn) bool { return from < c.At && c.At <= to })
}

// examineHold looks at a delivery of a duplicated record. earlier has the previous ones.
func (f *surplusFinder) examineHold(id string, h *hold, earlier []*hold) {
	did := f.work(id, h)
	if len(did) == 0 {
		return
	}
	f.afterEviction(id, h, did[0])
	for _, first := range earlier {
		done := f.work(id, first)
		if len(done) == 0 || done[0].done > h.got || ServiceOf(first.machine) != ServiceOf(h.machine) {
			continue
		}
		if first.freed != nil && first.freed.confirmed <= h.got {
			f.belowCommit(id, first, h, done[0])
		}
		f.uncommitted(id, first, h, done, len(did))
		return
	}
}

// last returns the last matching event in the partition of a delivery, up to that delivery. It returns nil without one.
func (f *surplusFinder) last(h *hold, is ledger.Match) *ledger.ClientEvent {
	return f.events[h.In()].Last(h.got, is)
}

// settles is how long after a commit a service may still be saving the same offset in a store of its own.
const settles = 100 * time.Millisecond

func (f *surplusFinder) belowCommit(id string, first, again *hold, done timedWrite) {
	confirmed := first.freed.confirmed
	commit := f.last(again, func(e *ledger.ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Err == 0 })
	resumed := f.last(again, ledger.By(again.machine, history.Positioned))
	wasToldTo := f.last(again, func(e *ledger.ClientEvent) bool {
		return e.At >= confirmed && e.Offset <= again.Offset && (e.Kind == history.GroupOffset || e.Kind == history.CommitInvoked)
	}) != nil
	wasReset := slices.ContainsFunc(f.w.Tap.Errors(), func(s wiretap.ErrorSeries) bool {
		return s.Machine == again.machine && s.Code == kerr.OffsetOutOfRange.Code
	})
	if commit == nil || commit.Done == 0 || resumed == nil || resumed.At < confirmed || wasToldTo || wasReset || len(f.w.Stage.AllowedLosses()) > 0 ||
		!f.isQuiet(first.got, max(confirmed, done.done)+settles, false) {
		return
	}
	service, cause, advice := ServiceOf(again.machine), "it resumed below its group's committed offset", "Resume at the committed offset, and don't seek to an older one."
	looked := f.last(again, ledger.By(again.machine, history.GroupOffset))
	if why := causes.OfFailedLookup(f.w.ledger(f.Sources).PartitionOf(again.Record), resumed, looked); why.Exists() {
		cause, advice = "its client ignored a failed OffsetFetch", text.Sentence(why)+". To fix that, "+text.RetryLookup+"."
	}
	f.note(id, surplus{Suspicion: Suspicion{Subject: string(belowCommitted), Service: service, At: again.got, Details: []string{
		fmt.Sprintf("%s  %s processed %s", When(done.done), first.machine, first.Place()),
		fmt.Sprintf("%s  %s committed offset %d", When(commit.At), commit.Machine, commit.Offset),
		fmt.Sprintf("%s  %s resumed at offset %d, and processed the record again", When(resumed.At), resumed.Machine, resumed.Offset),
		advice,
	}}, title: func(records string) string {
		return fmt.Sprintf("%s processed %s twice, because %s", service, records, cause)
	}})
}

// An evicted member may finish the few records that it has begun, until a heartbeat tells it of the eviction.
const leastAfterEviction, evictionNoticed = 10, 10 * time.Second

func (f *surplusFinder) afterEviction(id string, h *hold, did timedWrite) {
	if did.left < h.got+evictionNoticed {
		return
	}
	owner := f.last(h, ledger.By(h.machine, history.Assigned))
	evicted := xslices.Find(f.w.Brokers, func(e *recording.BrokerEvent) bool {
		return owner != nil && e.Kind == recording.Removed && e.Group == owner.Group && e.Member == owner.Why && h.got < e.At && e.At+evictionNoticed < did.left
	})
	if evicted == nil || f.Hinder(h.machine, h.got, did.left) || f.Stopped(h.machine, h.got, did.left) > 0 || len(f.CrashesOf(h.machine, h.got, did.left)) > 0 {
		return
	}
	why := cmp.Or(map[string]string{"late": "removed %s, because it did not join the rebalance in time", "expired": "removed %s, because its session timed out"}[evicted.Why],
		"no longer had %s as a member")
	f.note(id, surplus{least: leastAfterEviction, Suspicion: Suspicion{Subject: string(workedEvicted), Service: ServiceOf(h.machine), At: did.left, Details: []string{
		fmt.Sprintf("%s  %s fetched %s", When(h.got), h.machine, h.Place()),
		fmt.Sprintf("%s  group %s "+why, When(evicted.At), evicted.Group, h.machine),
		fmt.Sprintf("%s  %s still processed the record", When(did.left), h.machine),
		"Stop processing fetched records when a rebalance begins, or poll fewer records at once.",
	}}, title: func(records string) string {
		return fmt.Sprintf("%s kept working after it was evicted from group %s, which duplicated %s", h.machine, evicted.Group, records)
	}})
}

// withoutFault looks for identical outputs that nothing has provoked.
func (f *surplusFinder) withoutFault(repeated map[string]bool, sent Records) {
	if f.Untimed {
		return
	}
	outputs, subject := countable(f.Records, f.Effects), strings.TrimSuffix(string(withoutFault)+" in "+f.Name, " in ")
	for _, r := range xslices.Filter(f.Records, func(r Record) bool { return len(outputs[r.ID()]) > 1 && repeated[r.ID()] && !repeatsElement(r) }) {
		for _, same := range groupBy(outputs[r.ID()], verbatim) {
			last := same[len(same)-1]
			if len(same) < 2 || !f.isQuiet(r.At, last.At, true) || f.Any(r.At-f.w.Tap.Timeout()-ledger.LongestAttempt, r.At, true) {
				continue
			}
			if old := xslices.Find(f.found, func(x **surplus) bool { return (*x).Subject == subject }); old != nil { // attribute is costly
				(*old).ids[r.ID()] = true
				continue
			}
			same = ledger.Attribute(same[:2], sent)
			by := func(x Effect) string { return cmp.Or(x.Machine, "a service") }
			f.note(r.ID(), surplus{Suspicion: Suspicion{Subject: subject, Service: ServiceOf(same[1].Machine), At: same[1].At, Details: []string{
				fmt.Sprintf("%s  %s wrote an output for %s", When(same[0].At), by(same[0]), r.Place()),
				fmt.Sprintf("%s  %s wrote the same output again", When(same[1].At), by(same[1])),
			}}, title: func(records string) string {
				return fmt.Sprintf("%s had the same output twice in %s, without any fault or rebalance", records, f.Name)
			}})
		}
	}
}
