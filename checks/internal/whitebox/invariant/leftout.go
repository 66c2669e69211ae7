package invariant

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

// omittedMarker is a marker that a coordinator omitted when it completed a transaction.
type omittedMarker struct {
	order       int64 // txnStates.order when the completion was committed
	leaderEpoch int32 // leader epoch in which the partition had no leader
	epoch       int16 // producer epoch of the marker
}

// onMarkerLeftOut checks T6: a coordinator may omit a marker only if the partition has no leader
// (case T). The consequences are allowed as soon as the transaction is complete.
func (c *Checker) onMarkerLeftOut(n int, f *view.TxnMarkerLeftOut) {
	p := c.withoutMarker(f)
	if p == nil {
		c.unplaced = append(c.unplaced, *f)
		return
	}
	c.r.t6.Evaluated++
	if c.cfg.AwaitedMarkers || !slices.Contains(p.leaderless, f.LeaderEpoch) || !c.f.Excuse(weakness.MissingMarker, "T6") {
		c.r.t6.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "n%d omitted the transaction marker of %q (producer id %d, producer epoch %d) in %s, but the partition has a leader in leader epoch %d, or the coordinator must wait for one",
			c.id(n), f.ID, f.ProducerID, f.ProducerEpoch, p.name, f.LeaderEpoch)
		return
	}
	c.txns.leftOut = append(c.txns.leftOut, *f)
	if !c.txnsComplete() {
		c.omit(p, f)
	}
}

// withoutMarker returns the partition in which a marker was omitted; nil if it is unknown. Coordinators know
// only the names of topics. If a topic was created again, this is the newest one that had no leader in
// the leader epoch.
func (c *Checker) withoutMarker(f *view.TxnMarkerLeftOut) *partition {
	if p := c.named(bytes.NamedPartition{Topic: f.Topic, Partition: f.Partition}); p != nil {
		return p
	}
	for _, p := range slices.Backward(c.byName[partitionName(f.Topic, f.Partition)]) {
		if slices.Contains(p.leaderless, f.LeaderEpoch) {
			return p
		}
	}
	return nil
}

// omit notes that the producer's transaction in this partition has no marker.
func (c *Checker) omit(p *partition, f *view.TxnMarkerLeftOut) {
	p.txns.make()
	p.txns.left[f.ProducerID] = omittedMarker{c.txns.order, f.LeaderEpoch, f.ProducerEpoch}
	if t := p.txns.open[f.ProducerID]; t != nil && (t.unmarked == nil || t.doubt != nil) {
		t.unmarked, t.doubt = new(c.place(p, checks.Weakness{Kind: weakness.MissingMarker, Txn: f.ID})), nil
	}
}

// excuseOpen excuses T4 for the open transaction of a producer, which no coordinator may end.
func (c *Checker) excuseOpen(p *partition, producer int64, t *openTxn, k weakness.Kind) {
	if !c.f.Excuse(k, "T4") {
		return
	}
	t.unmarked = new(c.place(p, checks.Weakness{Kind: k}))
	if id := c.txns.byProducer[producer]; id != nil {
		t.unmarked.Txn = id.ID
	}
}

// endedTxn is a transaction that the marker of another decision has ended, unless its doubt turns out harmless.
type endedTxn struct {
	checks.Weakness
	doubt *doubt
}

func (t *openTxn) lacksMarker() bool {
	return t.unmarked != nil && (t.doubt == nil || !t.doubt.harmless)
}

// weakness returns the records of a transaction without its own marker. Another marker has ended it at until, or clock.Never.
func (t *openTxn) weakness(until clock.Instant) checks.Weakness {
	w := *t.unmarked
	w.Until, w.Open, w.Ranges, w.Commits = until, until == clock.Never, t.ranges, t.commits
	if len(t.groups) == 1 {
		w.Group = t.groups[0]
	}
	return w
}

// registerAllOmitted is called when __transaction_state is no longer complete. From now on the checker cannot see when a
// transaction ends, so it registers omitted markers at once.
func (c *Checker) registerAllOmitted() {
	for i := range c.txns.leftOut {
		f := &c.txns.leftOut[i]
		if p := c.withoutMarker(f); p != nil {
			c.omit(p, f)
		}
	}
}

// registerOmitted registers the omitted markers of a transaction that is now complete. Markers that
// an earlier coordinator omitted do not count: the next coordinator sends the markers for all
// partitions again.
func (c *Checker) registerOmitted(o *knownBatch, was *bytes.TxnState) {
	c.txns.leftOut = slices.DeleteFunc(c.txns.leftOut, func(f view.TxnMarkerLeftOut) bool {
		if f.ProducerID != was.ProducerID {
			return false
		}
		q := c.withoutMarker(&f)
		if f.Epoch != o.LeaderEpoch || f.ProducerEpoch != was.ProducerEpoch || q == nil {
			return true
		}
		c.omit(q, &f)
		return true
	})
}

// omits reports whether the marker of the transaction that has just completed was omitted in this
// partition.
func (p *partition) omits(producer, order int64) bool {
	l, found := p.txns.left[producer]
	return found && l.order == order
}

// Unmarked returns the transactions for which a coordinator omitted a marker. A later marker of the
// same producer has ended them, or none has followed yet. If their offsets are unknown, because the
// checks were disabled, it returns the whole partition, which find looks up by name.
func (c *Checker) Unmarked(find func(name bytes.NamedPartition) (checks.Part, bool)) []checks.Weakness {
	var list []checks.Weakness
	for _, t := range c.unmarked {
		if t.doubt == nil || !t.doubt.harmless {
			list = append(list, t.Weakness)
		}
	}
	for _, p := range c.parts {
		for _, t := range p.txns.open { // unordered: sorted below
			if t.lacksMarker() {
				list = append(list, t.weakness(clock.Never))
			}
		}
	}
	unplaced := c.unplaced
	if c.muted || !c.txnsComplete() {
		unplaced = slices.Concat(unplaced, c.txns.leftOut)
	}
	for _, f := range unplaced {
		if key, found := find(bytes.NamedPartition{Topic: f.Topic, Partition: f.Partition}); found {
			list = append(list, checks.Weakness{Kind: weakness.MissingMarker, Until: clock.Never, Part: key, Name: partitionName(f.Topic, f.Partition), Txn: f.ID, Open: true})
		}
	}
	slices.SortStableFunc(list, func(a, b checks.Weakness) int {
		first := func(u checks.Weakness) int64 {
			if len(u.Ranges) == 0 {
				return -1
			}
			return u.Ranges[0].From
		}
		return cmp.Or(slices.Compare(a.Topic[:], b.Topic[:]), cmp.Compare(a.Partition, b.Partition), cmp.Compare(first(a), first(b)))
	})
	return list
}

// Withheld returns a function that gives the weakness by which read_committed consumers of a partition may now wait for a
// marker, or "". If a partition of __consumer_offsets lacks the marker, that may concern every partition that a group reads.
func (c *Checker) Withheld() func(name string) weakness.Kind {
	gaps := c.markerGaps()
	return func(name string) weakness.Kind {
		return gaps.cause(func(g markerGap) bool { return g.name == name || g.topic == checks.GroupTopic })
	}
}

// OffsetsWithheld reports whether a partition of __consumer_offsets lacks a marker. Members
// of groups then wait for offsets (RequireStable) until the same producer ends another transaction.
func (c *Checker) OffsetsWithheld() bool {
	return c.f.Excuse(c.markerGaps().cause(func(g markerGap) bool { return g.topic == checks.GroupTopic }), "V7")
}

// markerGap is a partition that still lacks a transaction marker.
type markerGap struct {
	topic, name string
	kind        weakness.Kind
	unplaced    bool // the checker doesn't know the partition
}

type markerGaps []markerGap

func (c *Checker) markerGaps() (gaps markerGaps) {
	for _, f := range c.unplaced {
		gaps = append(gaps, markerGap{f.Topic, partitionName(f.Topic, f.Partition), weakness.MissingMarker, true})
	}
	for _, p := range c.parts {
		for _, t := range p.txns.open { // unordered: cause takes a maximum
			if t.lacksMarker() {
				gaps = append(gaps, markerGap{p.topic.Name, p.name, t.unmarked.Kind, false})
			}
		}
	}
	return gaps
}

// cause returns the weakness behind the chosen gaps, or "" if there are none.
func (gaps markerGaps) cause(chosen func(markerGap) bool) (k weakness.Kind) {
	for _, g := range gaps {
		if !chosen(g) {
			continue
		}
		if g.unplaced {
			return g.kind
		}
		k = max(k, g.kind)
	}
	return k
}

func (p *partition) part() checks.Part {
	return checks.Part{Topic: history.TopicID(p.key.id), Partition: p.key.partition}
}

// add adds the records of another batch to the transaction.
func (t *openTxn) add(b *knownBatch) {
	for i := 0; b.content != nil && i < len(b.content.groups); i++ {
		if t.commits == nil {
			t.commits = map[string][]int64{}
		}
		r := &b.content.groups[i]
		name := fmt.Sprintf("%s-%d", r.At.Topic, r.At.Partition)
		t.commits[name], t.groups = append(t.commits[name], r.Offset), xslices.AppendNew(t.groups, r.Group)
	}
	if n := len(t.ranges); n > 0 && t.ranges[n-1].To == b.Base {
		t.ranges[n-1].To = b.Last + 1
		return
	}
	t.ranges = append(t.ranges, checks.Range{From: b.Base, To: b.Last + 1})
}
