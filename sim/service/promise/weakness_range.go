package promise

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// A wrong record is inside the range of a weakness only if the clients' requests show how the weakness has caused that symptom. The
// same partition or time is not enough, because blaming Kafka for a bug of the service is a false pass.

// ranges finds the weaknesses that explain the wrong records of a check.
type ranges struct {
	*ledger.Ledger
	w      *Witness
	check  *Check
	list   []checks.Weakness
	events map[wiretap.Partition]ledger.ClientEvents // of the consumers that do the work
}

func newRanges(w *Witness, b *Check, l *ledger.Ledger) *ranges {
	return &ranges{l, w, b, w.weaknesses(), map[wiretap.Partition]ledger.ClientEvents{}}
}

func nameOf(r Record) string { return fmt.Sprintf("%s-%d", r.Topic, r.Partition) }

func isIn(x *checks.Weakness, r Record) bool { return x.Name == nameOf(r) }

func partitionOf(x *checks.Weakness) wiretap.Partition {
	topic, number, _ := strings.CutLast(x.Name, "-")
	n, _ := strconv.Atoi(number)
	return wiretap.Partition{Topic: topic, Number: n}
}

// lacksMarker reports whether the weakness is about records that have the marker of another transaction, or none.
func lacksMarker(x *checks.Weakness) bool { return x.Kind.ExcusesIn(weakness.Offsets, "V7") }

// hasOffsets reports whether those records are offset commits.
func hasOffsets(x *checks.Weakness) bool {
	return lacksMarker(x) && partitionOf(x).Topic == checks.GroupTopic && (x.Open || x.Commits != nil)
}

// blocksPartition reports whether the weakness can keep a partition from having a leader and a full ISR.
func blocksPartition(x *checks.Weakness) bool {
	return !lacksMarker(x) && (x.Kind.ExcusesIn(weakness.Partition, "V3") || x.Kind.ExcusesIn(weakness.Partition, "V18"))
}

// impairs reports whether it does so now.
func (w *Witness) impairs(x *checks.Weakness) bool {
	p := partitionOf(x)
	topic, n := p.Topic, int32(p.Number)
	_, isLed := w.Stage.Leader(topic, n)
	return blocksPartition(x) && x.Until == clock.Never && (!isLed || len(w.Stage.ISR(topic, n)) < len(w.Stage.Replicas(topic, n)))
}

func isOfGroup(x *checks.Weakness, e *ledger.ClientEvent) bool {
	return x.Group == "" || x.Group == e.Group
}

// of returns the events of one kind in the partition of a record.
func (g *ranges) of(r Record, kind history.Kind) ledger.ClientEvents {
	if _, known := g.events[r.In()]; !known {
		g.events[r.In()] = g.PartitionOf(r).ClientEvents
	}
	return g.events[r.In()].Where(ledger.Is(kind))
}

func (g *ranges) latest(r Record, kind history.Kind) *ledger.ClientEvent {
	return g.of(r, kind).Last(ledger.Forever, ledger.Is(kind))
}

func (g *ranges) deliveries(r Record) []*ledger.ClientEvent {
	return xslices.Filter(g.of(r, history.Delivered), func(e *ledger.ClientEvent) bool { return e.Offset == r.Offset })
}

// explain adds the wrong records of the broken check that weaknesses explain to Check.inRange, and returns a weakness for each. It stops
// at the first other one.
func (g *ranges) explain() (found []*checks.Weakness) {
	b := g.check
	wrong := b.violating
	if b.symptom != Lost && b.symptom != Repeated {
		wrong = Records{b.record}
	}
	for _, r := range wrong {
		var x *checks.Weakness
		switch b.symptom {
		case Lost:
			x = g.losing(r)
		case Repeated:
			x = g.repeating(r)
		case Uncommitted:
			x = g.publishing(r, b.at[0])
		case Reordered:
			r, x = g.reordering(r, *b.before)
		}
		if x == nil || b.inRange[r.ID()] {
			break
		}
		b.inRange[r.ID()], found = true, append(found, x)
	}
	return found
}

// losing returns the weakness by which a record has no effect, or nil.
func (g *ranges) losing(r Record) *checks.Weakness {
	outputs := g.outputs(r)
	hidesOutput := xslices.Find(g.list, func(x *checks.Weakness) bool {
		return slices.ContainsFunc(outputs, func(out Record) bool {
			return ledger.Acked(out) && hides(x, out) || isIn(x, out) && g.w.impairs(x) && !slices.ContainsFunc(outputs, ledger.Acked)
		})
	})
	if x := cmp.Or(hidesOutput, g.withholding(r), g.skipping(r, r)); x != nil {
		return x
	}
	last := g.Follow(r).Record
	return cmp.Or(g.withholding(last), g.skipping(last, r))
}

func (g *ranges) outputs(r Record) Records {
	if g.check.Output == "" || g.check.IDs == nil {
		return nil
	}
	return g.Outputs(r.ID())
}

// hides reports whether read_committed consumers can't see a committed record: the marker of another transaction may have aborted it,
// or it is at or behind a transaction that has no marker.
func hides(x *checks.Weakness, r Record) bool {
	return lacksMarker(x) && isIn(x, r) && len(x.Ranges) > 0 && (x.Covers(r.Offset) || x.Open && r.Offset >= x.Ranges[0].From)
}

// withholding returns the weakness that keeps a record from its consumer, or nil.
func (g *ranges) withholding(r Record) *checks.Weakness {
	if r.IsRequest() || r.Offset < 0 {
		return nil
	}
	owner, held := g.latest(r, history.Assigned), g.latest(r, history.FetchDone) // the latter has a last stable offset below the high watermark
	isPassed := slices.ContainsFunc(g.of(r, history.CommitInvoked), func(e *ledger.ClientEvent) bool { return e.Done > 0 && e.Offset > r.Offset })
	return xslices.Find(g.list, func(x *checks.Weakness) bool {
		lasts := x.Until == clock.Never && !isPassed
		switch {
		case hasOffsets(x):
			return lasts && g.awaitsOffset(x, r, owner)
		case len(g.deliveries(r)) > 0:
			return false
		case hides(x, r) && !x.Open:
			return slices.ContainsFunc(g.of(r, history.Delivered), func(e *ledger.ClientEvent) bool { return e.Committed }) || held != nil
		case hides(x, r):
			return lasts && held != nil && held.Offset == x.Ranges[0].From
		case x.Kind == weakness.DelayedHeartbeat, x.Kind == weakness.LostRebalance:
			return lasts && owner != nil && isOfGroup(x, owner) && (x.Name == "" || isIn(x, r))
		}
		return lasts && isIn(x, r) && g.w.impairs(x) && (x.Ranges == nil || r.Offset >= x.Ranges[0].From)
	})
}

// longestRetry is more than the pause between two attempts to fetch offsets, also if the process restarts in between.
const longestRetry = 2 * time.Minute

// waitsForOffsets returns since when a machine has been waiting for committed offsets that lack their marker, or 0 if it isn't now.
func (w *Witness) waitsForOffsets(x *checks.Weakness, machine string) (since time.Duration) {
	if !x.Open || !hasOffsets(x) || x.Group != "" && !slices.Contains(w.Tap.UseOf(machine).Groups, x.Group) {
		return 0
	}
	refusals := xslices.Find(w.Tap.Errors(), func(e *wiretap.ErrorSeries) bool {
		return e.Machine == machine && e.API == kmsg.OffsetFetch.Name() && e.Code == kerr.UnstableOffsetCommit.Code
	})
	if refusals == nil {
		return 0
	}
	for _, at := range slices.Backward(refusals.Times) {
		if cmp.Or(since, time.Duration(w.Stage.Now()))-at > longestRetry {
			break
		}
		since = at
	}
	return since
}

// awaitsOffset reports whether the owner of a record's partition waits for such offsets. A client fetches those of all its partitions at
// once, so the partition need not be among them, unless the owner has gone on reading it, or has kept its position behind the record.
func (g *ranges) awaitsOffset(x *checks.Weakness, r Record, owner *ledger.ClientEvent) bool {
	const fetchInFlight = 5 * time.Second
	reader := cmp.Or(owner, g.latest(r, history.GroupOffset)) // a consumer may assign its partitions itself
	if reader == nil || !isOfGroup(x, reader) {
		return false
	}
	since, last := g.w.waitsForOffsets(x, reader.Machine), g.latest(r, history.Delivered)
	if since == 0 || x.Commits[nameOf(r)] != nil || last == nil || last.Machine != reader.Machine {
		return since > 0
	}
	asked := cmp.Or(g.latest(r, history.GroupOffset), reader)
	return last.At <= since+fetchInFlight && (last.Offset < r.Offset || max(reader.At, asked.At) > last.At)
}

// uncertainCommits returns the transactional commits that pass a record for the first time, and have got the marker of another transaction.
func (g *ranges) uncertainCommits(x *checks.Weakness, r Record) (list []*ledger.ClientEvent) {
	if !hasOffsets(x) {
		return nil
	}
	for _, e := range g.of(r, history.CommitInvoked) {
		if e.Offset <= r.Offset || !isOfGroup(x, e) {
			continue
		}
		if e.Txn != nil && slices.Contains(x.Commits[nameOf(r)], e.Offset) {
			list = append(list, e)
		}
		if e.Done > 0 {
			break
		}
	}
	return list
}

// skipping returns the weakness that has committed the offset of a record, although the transaction with its output was aborted. The
// record is a copy of input.
func (g *ranges) skipping(r, input Record) *checks.Weakness {
	return xslices.Find(g.list, func(x *checks.Weakness) bool {
		return !x.Open && slices.ContainsFunc(g.uncertainCommits(x, r), func(e *ledger.ClientEvent) bool {
			writes := slices.Concat(g.outputs(input), g.Forwards(r, input.ID()))
			return e.Txn.State != wiretap.TxnCommitted && slices.ContainsFunc(writes, func(out Record) bool { return out.Send().Txn == e.Txn })
		})
	})
}

// published returns the weakness that has made a record visible although its transaction was not committed, or nil.
func (g *ranges) published(r Record) *checks.Weakness {
	if r.Send() == nil || r.Send().Txn == nil || r.Send().Txn.State == wiretap.TxnCommitted {
		return nil
	}
	return xslices.Find(g.list, func(x *checks.Weakness) bool { return !x.Open && hides(x, r) })
}

// publishing returns the weakness by which a record of an uncommitted transaction has an effect, or nil.
func (g *ranges) publishing(r Record, effect Effect) *checks.Weakness {
	if out := effect.Record; out != nil && out.In() == r.In() { // the check has read the record itself
		r.Offset = out.Offset
		return g.published(r)
	}
	if slices.ContainsFunc(g.deliveries(r), func(e *ledger.ClientEvent) bool { return e.Committed }) {
		return g.published(r)
	}
	return nil
}

// repeating returns the weakness by which a record has several effects. It is nil if there are more than weaknesses account for.
func (g *ranges) repeating(r Record) *checks.Weakness {
	effects := own(xslices.Filter(g.Effects, func(x Effect) bool { return x.ID == r.ID() }))
	causes := g.ghosts(effects)
	for _, x := range g.Copies(r, true) {
		if x.Topic == g.check.Output || x.Offset < 0 {
			continue
		}
		if cause := g.publishing(x, Effect{}); cause != nil {
			causes = append(causes, cause)
		}
		causes = append(causes, g.redelivering(x)...)
	}
	if len(causes) == 0 || len(causes) < len(effects)-1 {
		return nil
	}
	return causes[0]
}

// ghosts returns a weakness for each effect that is a published output of an uncommitted transaction.
func (g *ranges) ghosts(effects []Effect) (causes []*checks.Weakness) {
	for _, x := range effects {
		if x.Record != nil {
			causes = append(causes, g.published(*x.Record))
		}
	}
	return slices.DeleteFunc(causes, func(x *checks.Weakness) bool { return x == nil })
}

// redelivering returns the weaknesses that have each caused a further delivery of a record.
func (g *ranges) redelivering(r Record) (causes []*checks.Weakness) {
	all := g.deliveries(r)
	if len(all) < 2 {
		return nil
	}
	last := all[len(all)-1]
	for i := range g.list {
		x := &g.list[i]
		isAborted := slices.ContainsFunc(g.uncertainCommits(x, r), func(e *ledger.ClientEvent) bool { return !e.Txn.Uncommitted() && e.At < last.At })
		if isAborted || time.Duration(x.At) <= last.At && (g.rewinds(x, r) || g.hasTwoOwners(x, r, all)) {
			causes = append(causes, x)
		}
	}
	return causes
}

// rewinds reports whether a weakness has moved a consumer back to a record.
func (g *ranges) rewinds(x *checks.Weakness, r Record) bool {
	switch {
	case !isIn(x, r):
		return false
	case x.Kind == weakness.RestoredRecords:
		return x.Covers(r.Offset)
	}
	return x.Kind == weakness.StaleOffset && (x.Ranges == nil || x.Ranges[0].From <= r.Offset) && slices.ContainsFunc(g.of(r, history.CommitInvoked), func(e *ledger.ClientEvent) bool {
		return isOfGroup(x, e) && e.Offset > r.Offset && 0 < e.Done && e.Done <= time.Duration(x.At)
	})
}

// hasTwoOwners reports whether a weakness has given the partition of a record to two members, which have both received it.
func (g *ranges) hasTwoOwners(x *checks.Weakness, r Record, deliveries []*ledger.ClientEvent) bool {
	assigned, at := xslices.Filter(g.of(r, history.Assigned), func(e *ledger.ClientEvent) bool { return isOfGroup(x, e) }), time.Duration(x.At)
	receives := func(a *ledger.ClientEvent) bool { // under that assignment
		return slices.ContainsFunc(deliveries, func(d *ledger.ClientEvent) bool {
			return d.Machine == a.Machine && d.At >= a.At && !slices.ContainsFunc(assigned, func(e *ledger.ClientEvent) bool { return e.Machine == a.Machine && a.At < e.At && e.At <= d.At })
		})
	}
	i := slices.IndexFunc(assigned, func(e *ledger.ClientEvent) bool { return e.At >= at })
	if i < 1 {
		return false
	}
	old, next := assigned[i-1], assigned[i]
	isShared := x.Kind == weakness.DelayedJoin && isIn(x, r) || x.Kind == weakness.ReusedGeneration && old.Generation > 0 && old.Generation == next.Generation
	return isShared && old.Machine != next.Machine && receives(old) && receives(next)
}

// reordering returns the weakness by which the effects of two records are in the wrong order, or nil, and the record that it affects.
func (g *ranges) reordering(pair ...Record) (Record, *checks.Weakness) {
	for _, r := range pair {
		effects := xslices.Filter(g.Effects, func(x Effect) bool { return x.ID == r.ID() })
		twice := xslices.Find(g.list, func(x *checks.Weakness) bool { return g.hasTwoOwners(x, r, g.deliveries(r)) })
		if x := cmp.Or(append(g.ghosts(effects), twice)...); x != nil {
			return r, x
		}
	}
	return pair[0], nil
}
