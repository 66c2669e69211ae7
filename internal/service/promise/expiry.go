package promise

import (
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/wiretap"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// expiry has what the brokers have deleted because of its age.
type expiry struct {
	deletions      []Deletion
	expiredOffsets []expiredOffsets
	expiredIDs     []expiredID
}

// Deletion is the removal of the records of a partition below an offset.
type Deletion struct {
	At time.Duration
	wiretap.Partition
	Below int64
	// Compaction says that the last of these records with each key has stayed.
	Compaction bool
}

// removes reports whether a record is gone. A record with its key whose offset is not known may have replaced it.
func (d *Deletion) removes(r Record, sameKey Records) bool {
	isBelow := func(x Record) bool { return x.Topic == d.Topic && x.Partition == d.Number && x.Offset < d.Below }
	replaces := func(x Record) bool { return isBelow(x) && (x.Offset > r.Offset || x.Offset < 0 && x.At > 0) }
	return r.Offset >= 0 && isBelow(r) && (!d.Compaction || slices.ContainsFunc(sameKey, replaces))
}

type expiredOffsets struct {
	at          time.Duration
	node, group string
	partitions  []view.TP
}

// expiredID is a transactional id.
type expiredID struct {
	at       time.Duration
	node, id string
}

func (x *expiry) fact(at time.Duration, node string, f engine.Fact) {
	switch f := f.(type) {
	case view.LogStartMoved:
		p := wiretap.Partition{Topic: f.Topic, Number: int(f.Partition)}
		if !strings.HasPrefix(f.Topic, "__") && f.To > 0 {
			x.deletions = append(x.deletions, Deletion{At: at, Partition: p, Below: f.To})
		}
	case view.LogCleaned:
		if !strings.HasPrefix(f.Topic, "__") {
			x.deletions = append(x.deletions, Deletion{At: at, Partition: wiretap.Partition{Topic: f.Topic, Number: int(f.Partition)}, Below: f.To, Compaction: true})
		}
	case view.GroupOffsetsRemoved:
		if f.Why == "expiry" {
			x.expiredOffsets = append(x.expiredOffsets, expiredOffsets{at, node, f.Group, slices.Clone(f.Partitions)})
		}
	case view.TxnChanged:
		if f.Removed {
			x.expiredIDs = append(x.expiredIDs, expiredID{at, node, f.Txn.ID})
		}
	}
}

// Deletions returns those of all replicas so far, without internal topics.
func (w *Witness) Deletions() []Deletion { return w.deletions }

// Unfinished returns the records that were deleted before each group that commits offsets for their topic had passed them. If the
// readers of a topic commit nothing, all its deleted records count.
func (w *Witness) Unfinished(records Records, deletions []Deletion) Records {
	commits := w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.CommitInvoked })
	groups, byPartition := map[string][]string{}, map[wiretap.Partition][]*ClientEvent{}
	for _, e := range commits {
		groups[e.in.Topic], byPartition[e.in] = xslices.AppendNew(groups[e.in.Topic], e.Group), append(byPartition[e.in], e)
	}
	byKey := map[string]Records{}
	for _, r := range records {
		byKey[r.Key] = append(byKey[r.Key], r)
	}
	return xslices.Filter(records, func(r Record) bool {
		p := wiretap.Partition{Topic: r.Topic, Number: r.Partition}
		d := xslices.Find(deletions, func(d *Deletion) bool { return d.removes(r, byKey[r.Key]) })
		if d == nil || !w.Tap.Reads(p) {
			return false
		}
		lags := func(group string) bool {
			return !slices.ContainsFunc(byPartition[p], func(e *ClientEvent) bool { return e.Group == group && e.At <= d.At && passes(r)(e) })
		}
		return len(groups[r.Topic]) == 0 || slices.ContainsFunc(groups[r.Topic], lags)
	})
}

// rereadAfterRemoval returns the lookup or the fetch with which the group came back for a record that it had fetched but not committed,
// if retention or compaction has removed that record. Otherwise it returns nil.
func (s *recordStory) rereadAfterRemoval(r Record) *ClientEvent {
	got, sameKey := s.last(forever, received(r)), xslices.Filter(s.all, func(x Record) bool { return x.Key == r.Key })
	removal := xslices.Find(s.w.deletions, func(d *Deletion) bool { return d.removes(r, sameKey) })
	if got == nil || removal == nil {
		return nil
	}
	next := s.next(max(got.At+1, removal.At), func(e *ClientEvent) bool {
		return passes(r)(e) || (e.Kind == history.Positioned || e.Kind == history.GroupOffset) && e.Offset <= r.Offset
	})
	if next == nil || s.last(next.At, passes(r)) != nil {
		return nil
	}
	return next
}

// forgetDiscarded tells such a fetch, and removes it from the events. The service was right to drop the record and leave it for later.
func (s *recordStory) forgetDiscarded(r Record) {
	if s.focus == nil { // baselines compare the first story
		return
	}
	if back := s.rereadAfterRemoval(r); back != nil {
		got := s.last(forever, received(r))
		s.receipt(got, false)
		s.during(got.Machine, got.At, back.At)
		s.events = slices.DeleteFunc(s.events, func(e *ClientEvent) bool { return e.Kind == history.Delivered && e.At <= back.At })
	}
}

// clocks tells the jumps of all clocks, and the faults of single ones.
func (s *recordStory) clocks() {
	for _, f := range s.faults {
		entry, err := service.ParseEntry("0s " + f.Text)
		if err != nil || !service.ChangesClocks(entry) {
			continue
		}
		at, end := time.Duration(f.At), f.At.Add(entry.For)
		if service.SetsClock(entry) {
			s.tell(at, f.data(EvFault, ""), "%s", faultLabel+f.Sentence())
		} else {
			jumps := run.JumpsOf(s.w.stage)
			s.tell(at, f.data(EvClockJump, ""), "no record was sent until %s, and all clocks jumped by %s%s", When(time.Duration(end)), longTime(jumps.Until(end)-jumps.Until(f.At)),
				map[bool]string{true: ", to the last second of a month"}[entry.Action == service.MonthEnd])
		}
		s.latest().fault = &f
	}
}

// longTime formats a duration in days and hours, if it has any.
func longTime(d clock.Duration) string {
	hours := int64((d + clock.Hour/2) / clock.Hour)
	switch {
	case d < clock.Hour:
		return d.String()
	case hours < 24:
		return phrase.Count(hours, "hour")
	case hours%24 == 0:
		return phrase.Count(hours/24, "day")
	}
	return phrase.Count(hours/24, "day") + " and " + phrase.Count(hours%24, "hour")
}

// offsetExpiry returns the first expiry of the group's offset for a partition since a time, or nil.
func (s *recordStory) offsetExpiry(topic string, partition int, since time.Duration) *expiredOffsets {
	return xslices.Find(s.w.expiredOffsets, func(x *expiredOffsets) bool {
		return x.at >= since && x.group == s.group && slices.ContainsFunc(x.partitions, func(p view.TP) bool { return p.Topic == topic && int(p.Partition) == partition })
	})
}

// expired tells what the brokers have deleted of the group, the transactional ids and the partition of the story.
func (s *recordStory) expired() {
	if len(s.events) == 0 {
		return
	}
	in := s.events[0].in
	if x := s.offsetExpiry(in.Topic, in.Number, 0); x != nil {
		s.tell(x.at, EvExpired.by(x.node).group(x.group).in(in.Topic, in.Number), "the offset of group %s for %s-%d expired, and %s deleted it (offsets.retention.minutes)", x.group, in.Topic, in.Number, x.node)
	}
	if ids := s.w.expiredIDs; len(ids) > 0 {
		s.tell(ids[0].at, EvExpired.by(ids[0].node), "the transactional id %q expired, and %s deleted it (transactional.id.expiration.ms)", ids[0].id, ids[0].node)
	}
	d := xslices.Find(s.w.deletions, func(d *Deletion) bool { return d.Partition == in && !d.Compaction })
	jumps := func(f Fault) bool { return service.Jumps(faults.Fault{Action: f.Action()}) }
	if d != nil && slices.ContainsFunc(s.faults, jumps) {
		s.detail(d.At, EvDeleted.by("").in(in.Topic, in.Number).offset(d.Below), "the records of %s-%d below offset %d were deleted (retention or DeleteRecords)", in.Topic, in.Number, d.Below)
	}
}
