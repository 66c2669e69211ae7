package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// At-least-once allows duplicates, but a healthy service has only those that a fault or a rebalance forces on it. Each rule here
// needs positive evidence that a duplicate was avoidable, so one with a doubtful origin counts as justified.

// Surplus is a kind of avoidable duplicates in a run.
type Surplus struct {
	Code     Code
	Service  string
	Headline string
	At       time.Duration // of the first duplicate
	Details  []string

	output string // its name, if the cause does not lie in how the input is consumed
}

// Subject tells the kinds apart. Baselines store it.
func (x Surplus) Subject() string { return strings.TrimSuffix(string(x.Code)+" in "+x.output, " in ") }

// The causes of avoidable duplicates. Baselines store their values.
const (
	NeverCommitted Code = "offsets-never-committed"
	BelowCommitted Code = "resumed-below-commit"
	WorkedEvicted  Code = "worked-after-eviction"
	WithoutFault   Code = "duplicate-without-fault"
)

// Disturbances tells a check what has happened to the services between two times.
type Disturbances interface {
	// Any reports whether a fault has lasted, or a process has ended. With ofLoad, a change of the workload also counts.
	Any(from, to time.Duration, ofLoad bool) bool
	// Hinder reports whether a fault may have kept a machine from answering its group in time.
	Hinder(machine string, from, to time.Duration) bool
	// HitOthers reports whether a fault has hit a node other than some services and brokers, such as a database.
	HitOthers(except []string, from, to time.Duration) bool
}

// surplusFinder compares the deliveries of duplicated records with their commits.
type surplusFinder struct {
	*windowFinder
	Disturbances
	w      *Witness
	events map[wiretap.Partition][]*ClientEvent // commits, lookups, assignments and positions
	found  []*surplus
}

// surplus is a Surplus that still gains records.
type surplus struct {
	Surplus
	ids   map[string]bool
	least int                         // records for a warning
	title func(records string) string // its headline
}

// Surplus returns the avoidable duplicates of a check that allows duplicates, and is not broken.
func (b *Check) Surplus(w *Witness, d Disturbances, statements []*wiretap.Statement) (list []Surplus) {
	all := *b
	all.Effects = b.allEffects
	repeated := all.repeatedIDs()
	if len(repeated) == 0 || b.Kind != AtLeastOnce && b.Kind != Within && !b.MayRepeat {
		return nil
	}
	f, sent := &surplusFinder{windowFinder: newWindowFinder(&all, Exposure{}), Disturbances: d, w: w}, b.Sent()
	f.readCopies(sent)
	f.readStatements(slices.Concat(w.Tap.Stores.Statements, statements))
	f.readEffects(sent)
	f.readEvents()
	holds := map[*carrier][]*hold{}
	for _, h := range readHolds(w.Tap, f.carriers) {
		for _, id := range xslices.Filter(h.ids, func(id string) bool { return repeated[id] && !w.UsesShareGroups() }) {
			f.examineHold(id, h, holds[h.carrier])
		}
		holds[h.carrier] = append(holds[h.carrier], h)
	}
	f.withoutFault(repeated, sent)
	for _, x := range f.found {
		if len(x.ids) >= x.least {
			x.Headline = x.title(phrase.Count(len(x.ids), "record"))
			list = append(list, x.Surplus)
		}
	}
	return list
}

// repeatedIDs returns those of the records with more effects than different outputs.
func (b *Check) repeatedIDs() map[string]bool {
	counts, repeated := map[string]int{}, map[string]bool{}
	for _, x := range b.Effects {
		if isOwn(x) && !x.isLetter() {
			counts[x.ID]++
		}
	}
	for _, r := range b.Records {
		if id := r.ID(); counts[id] > max(len(b.tallies[id].groups), 1) {
			repeated[id] = true
		}
	}
	return repeated
}

func (f *surplusFinder) readEvents() {
	f.events = map[wiretap.Partition][]*ClientEvent{}
	for _, e := range f.w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool {
		return k == history.CommitInvoked || k == history.GroupOffset || k == history.Assigned || k == history.Positioned
	}) {
		f.events[e.in] = append(f.events[e.in], e)
	}
}

// note adds a record to the surplus with a cause. The first record describes it.
func (f *surplusFinder) note(id string, x surplus) {
	x.ids = map[string]bool{}
	(*xslices.FindOrAdd(&f.found, &x, func(old **surplus) bool { return (*old).Code == x.Code && (*old).Service == x.Service })).ids[id] = true
}

// work returns the first write that a delivery has led to, or nil.
func (f *surplusFinder) work(id string, h *hold) *timedWrite {
	return xslices.Find(slices.Concat(f.effects[id], f.copies[id]), func(x *timedWrite) bool {
		return x.machine == h.machine && x.left >= h.got && (h.again == 0 || x.left < h.again)
	})
}

// isQuiet reports whether there was neither a fault nor a rebalance between two times.
func (f *surplusFinder) isQuiet(from, to time.Duration, ofLoad bool) bool {
	return !f.Any(from, to, ofLoad) && !slices.ContainsFunc(f.w.Tap.Churn(), func(c wiretap.Churn) bool { return from < c.At && c.At <= to })
}

// examineHold looks at a delivery of a duplicated record. earlier has the previous ones.
func (f *surplusFinder) examineHold(id string, h *hold, earlier []*hold) {
	did := f.work(id, h)
	if did == nil {
		return
	}
	f.afterEviction(id, h, *did)
	for _, first := range earlier {
		done := f.work(id, first)
		if done == nil || done.done > h.got || ServiceOf(first.machine) != ServiceOf(h.machine) {
			continue
		}
		if first.freed != nil {
			f.belowCommit(id, first, h, *done)
		} else if !first.asked {
			f.neverCommitted(id, first, h, *done)
		}
		return
	}
}

// last returns the last event of a kind for the partition of a delivery, up to that delivery. It returns nil without one.
func (f *surplusFinder) last(h *hold, is func(*ClientEvent) bool) *ClientEvent {
	for _, e := range slices.Backward(f.events[h.partition()]) {
		if e.At <= h.got && is(e) {
			return e
		}
	}
	return nil
}

// neverCommitted allows the slowest commit interval that Trial supports. The commits of one run can't show a shorter one for sure,
// because a timer or a count may have ended by chance.
func (f *surplusFinder) neverCommitted(id string, first, again *hold, done timedWrite) {
	if again.got < done.done+LongestPace || !f.isQuiet(first.got, done.done+LongestPace, false) {
		return
	}
	service := ServiceOf(first.machine)
	ofService := func(kind history.Kind) func(*ClientEvent) bool {
		return func(e *ClientEvent) bool { return e.Kind == kind && ServiceOf(e.Machine) == service }
	}
	began, resumed := xslices.Find(f.events[first.partition()], func(e **ClientEvent) bool { return ofService(history.Positioned)(*e) }), f.last(again, ofService(history.Positioned))
	if began == nil || resumed == nil || f.last(again, ofService(history.CommitInvoked)) == nil && resumed.Offset > (*began).Offset {
		return // it keeps its offsets elsewhere, where Trial can't see how often
	}
	f.note(id, surplus{Surplus: Surplus{Code: NeverCommitted, Service: service, At: again.got, Details: []string{
		fmt.Sprintf("%s  %s processed %s", When(done.done), first.machine, first.place()),
		fmt.Sprintf("%s  %s resumed at offset %d, and processed it again", When(resumed.At), resumed.Machine, resumed.Offset),
		"Commit each offset after its record is processed.",
	}}, title: func(records string) string {
		return fmt.Sprintf("%s processed %s twice, because their offsets were never committed, not even after %d minutes", service, records, LongestPace/time.Minute)
	}})
}

// settles is how long after a commit a service may still be saving the same offset in a store of its own.
const settles = 100 * time.Millisecond

func (f *surplusFinder) belowCommit(id string, first, again *hold, done timedWrite) {
	confirmed := first.freed.confirmed
	commit := f.last(again, func(e *ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Err == 0 })
	resumed := f.last(again, func(e *ClientEvent) bool { return e.Kind == history.Positioned && e.Machine == again.machine })
	wasToldTo := f.last(again, func(e *ClientEvent) bool {
		return e.At >= confirmed && e.Offset <= again.Offset && (e.Kind == history.GroupOffset || e.Kind == history.CommitInvoked)
	}) != nil
	wasReset := slices.ContainsFunc(f.w.Tap.Errors(), func(s wiretap.ErrorSeries) bool {
		return s.Machine == again.machine && s.Code == kerr.OffsetOutOfRange.Code
	})
	if commit == nil || commit.Done == 0 || resumed == nil || resumed.At < confirmed || wasToldTo || wasReset || len(f.w.stage.AllowedLosses()) > 0 ||
		!f.isQuiet(first.got, max(confirmed, done.done)+settles, false) {
		return
	}
	service, cause, advice := ServiceOf(again.machine), "it resumed below its group's committed offset", "Resume at the committed offset, and don't seek to an older one."
	story := recordStory{w: f.w}
	story.about(again.Record)
	if why := story.failedLookup(resumed, f.last(again, func(e *ClientEvent) bool { return e.Kind == history.GroupOffset && e.Machine == again.machine })); why.isKnown() {
		cause, advice = "its client ignored a failed OffsetFetch", why.text+". To fix that, "+retryLookup+"."
	}
	f.note(id, surplus{Surplus: Surplus{Code: BelowCommitted, Service: service, At: again.got, Details: []string{
		fmt.Sprintf("%s  %s processed %s", When(done.done), first.machine, first.place()),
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
	owner := f.last(h, func(e *ClientEvent) bool { return e.Kind == history.Assigned && e.Machine == h.machine })
	evicted := xslices.Find(f.w.events, func(e *brokerEvent) bool {
		return owner != nil && e.kind == removed && e.group == owner.Group && e.member == owner.Why && h.got < e.at && e.at+evictionNoticed < did.left
	})
	isNewProcess := func() bool {
		return slices.ContainsFunc(f.Crashes, func(c Crash) bool { return c.Machine == h.machine && h.got <= c.At && c.At <= did.left })
	}
	if evicted == nil || f.Hinder(h.machine, h.got, did.left) || isNewProcess() {
		return
	}
	why := cmp.Or(map[string]string{"late": "removed %s, because it did not join the rebalance in time", "expired": "removed %s, because its session timed out"}[evicted.why],
		"no longer had %s as a member")
	f.note(id, surplus{least: leastAfterEviction, Surplus: Surplus{Code: WorkedEvicted, Service: ServiceOf(h.machine), At: did.left, Details: []string{
		fmt.Sprintf("%s  %s fetched %s", When(h.got), h.machine, h.place()),
		fmt.Sprintf("%s  group %s "+why, When(evicted.at), evicted.group, h.machine),
		fmt.Sprintf("%s  %s still processed the record", When(did.left), h.machine),
		"Stop processing fetched records when a rebalance begins, or poll fewer records at once.",
	}}, title: func(records string) string {
		return fmt.Sprintf("%s kept working after it was evicted from group %s, which duplicated %s", h.machine, evicted.group, records)
	}})
}

// withoutFault looks for identical outputs that nothing has provoked.
func (f *surplusFinder) withoutFault(repeated map[string]bool, sent Records) {
	if f.Untimed {
		return
	}
	outputs := countable(f.Records, f.Effects)
	for _, r := range xslices.Filter(f.Records, func(r Record) bool { return repeated[r.ID()] && !repeatsElement(r) }) {
		for _, same := range groupBy(outputs[r.ID()], verbatim) {
			last := same[len(same)-1]
			if len(same) < 2 || !f.isQuiet(r.At, last.At, true) || f.Any(r.At-f.w.Tap.Timeout()-longestAttempt, r.At, true) {
				continue
			}
			if old := xslices.Find(f.found, func(x **surplus) bool { return (*x).Code == WithoutFault }); old != nil { // attribute is costly
				(*old).ids[r.ID()] = true
				continue
			}
			same = attribute(same[:2], sent)
			by := func(x Effect) string { return cmp.Or(x.Machine, "a service") }
			f.note(r.ID(), surplus{Surplus: Surplus{Code: WithoutFault, output: f.Name, Service: ServiceOf(same[1].Machine), At: same[1].At, Details: []string{
				fmt.Sprintf("%s  %s wrote an output for %s", When(same[0].At), by(same[0]), r.place()),
				fmt.Sprintf("%s  %s wrote the same output again", When(same[1].At), by(same[1])),
			}}, title: func(records string) string {
				return fmt.Sprintf("%s had the same output twice in %s, without any fault or rebalance", records, f.Name)
			}})
		}
	}
}
