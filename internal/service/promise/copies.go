package promise

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks/history"
	"trial/internal/service"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// The record that a check names need not be the one that caused an effect. A retry or an aborted transaction leaves a
// copy in the log, and a service may pass the record on to another topic.

// delivery is a record that a machine received.
type delivery struct {
	*ClientEvent
	record Record // with the offset at which it was received
}

// acked reports whether a record was acknowledged, with its transaction if it has one.
func (r Record) acked() bool {
	return r.sent.outcome == history.OK && (r.sent.txn == nil || r.sent.txn.State == wiretap.TxnCommitted)
}

// copies returns the records of all topics with the same id as r, in the order of sending. With mentions, they include the
// records of other topics that contain the id. Retries of an idempotent producer are one record.
func (s *recordStory) copies(r Record, mentions bool) (out Records) {
	id := r.ID()
	word := wholeWord(id)
	for _, x := range s.all {
		other, ok := foreignID(x, r)
		if (!ok || other != id) && !(mentions && id != "" && x.Topic != r.Topic && word.MatchString(x.Key+" "+x.Value)) {
			continue
		}
		i := slices.IndexFunc(out, func(y Record) bool { return x.sent.id != 0 && x.sent.id == y.sent.id })
		if i < 0 {
			out = append(out, x)
		} else if x.sent.answered > 0 && out[i].sent.outcome != history.OK {
			out[i] = x // the attempt that got a response
		}
	}
	slices.SortStableFunc(out, func(a, b Record) int { return cmp.Compare(a.sent.at, b.sent.at) })
	return out
}

// reaching returns the deliveries of a record's copies. If none of them can have caused the effect, records that only
// contain the id count as copies.
func (s *recordStory) reaching(r Record, x Effect) []*delivery {
	all := s.deliveries(s.copies(r, false))
	if cause(all, x, nil) == nil {
		all = s.deliveries(s.copies(r, true))
	}
	// A service may read its own outputs, such as to restore a cache. A redelivery of the input is the likelier cause then.
	if inputs := xslices.Filter(all, func(d *delivery) bool { return d.record.Topic != s.check.Output }); len(inputs) > 1 && cause(inputs, x, nil) != nil {
		return inputs
	}
	return all
}

// deliveries returns when the readers of the records received them, in order.
func (s *recordStory) deliveries(rs Records) (all []*delivery) {
	byLog := map[lane]map[history.Label]Records{} // by checksum
	var logs Records
	for _, r := range rs {
		k := lane{topic: r.Topic, partition: r.Partition}
		if r.sent == nil || r.sent.outcome == history.Fail {
			continue
		}
		if byLog[k] == nil {
			byLog[k], logs = map[history.Label]Records{}, append(logs, r)
		}
		byLog[k][r.sent.sum] = append(byLog[k][r.sent.sum], r)
	}
	for _, log := range logs {
		view, bySum := recordStory{w: s.w, effects: s.effects}, byLog[lane{topic: log.Topic, partition: log.Partition}]
		view.about(log)
		for _, e := range view.events {
			if e.Kind != history.Delivered {
				continue
			}
			if r, ok := sentAs(bySum[e.Label], e); ok {
				all = append(all, &delivery{e, r})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *delivery) int { return cmp.Compare(a.At, b.At) })
	return all
}

// sentAs returns which of several records with equal content a machine received. A record whose offset the
// producer has not learned gets it here.
func sentAs(equal Records, e *ClientEvent) (r Record, ok bool) {
	for _, at := range []int64{e.Offset, -1} {
		if i := slices.IndexFunc(equal, func(r Record) bool { return r.Offset == at && r.sent.at <= e.At }); i >= 0 {
			equal[i].Offset = e.Offset
			return equal[i], true
		}
	}
	if len(equal) != 1 || equal[0].sent.attempts < 2 {
		return r, false // a record with another id
	}
	r = equal[0]
	r.Offset = e.Offset
	return r, true
}

// located returns a record with the offset at which it was received, if its producer did not learn the offset.
func located(r Record, all []*delivery) Record {
	if i := slices.IndexFunc(all, func(d *delivery) bool { return d.record.sent == r.sent }); i >= 0 && r.Offset < 0 {
		return all[i].record
	}
	return r
}

// cause returns the last delivery to the machine of an effect before the effect, or nil. If later is not nil, it is the
// cause of a later effect, and the result is another delivery.
func cause(all []*delivery, x Effect, later *delivery) *delivery {
	for _, d := range slices.Backward(all) {
		switch {
		case d.At > x.At || d == later:
		case x.Machine == d.Machine, x.Machine == "" && (later == nil || later.record.Topic == d.record.Topic):
			return d
		}
	}
	return nil
}

// delivered tells a delivery. If its record is not the subject of the story, it also tells how the record was sent.
func (s *recordStory) delivered(d *delivery, subject Record) {
	what := "it"
	if d.record.place() != subject.place() {
		what = d.record.place()
		s.sent(d.record)
	}
	if !d.record.sent.txn.Uncommitted() || d.Committed {
		s.tellDelivery(d.ClientEvent, what, s.asMember(d.Machine))
		return
	}
	s.tellDelivery(d.ClientEvent, what, " (uncommitted)")
	s.latest().blame("", d.Machine)
	s.latest().Data = s.latest().within(d.record.sent.txn)
	s.because(whyReadUncommitted, "%s read %s from %s", d.Machine, d.record.place(), unfinished(d.record.sent.txn))
	s.should = advise(readsUncommitted, d.Machine, "set isolation.level=read_committed")
	s.blameSetting(d.Machine, ReadUncommitted)
}

// follow tells how services passed a record on to the topic from which the effects come, and from there to topics for
// retries. It returns the last record of this chain that was acknowledged.
// stopped is true if a service sent the next one without success.
func (s *recordStory) follow(r Record) (last Record, stopped bool) {
	copies, source := s.copies(r, true), s.source(r.Topic)
	working := map[string]bool{}
	for _, x := range s.effects {
		working[x.Machine] = true
	}
	read, retried := map[string]bool{}, map[string]bool{} // topics with a consumer, and with one on a machine with effects
	for _, e := range s.w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool {
		return k == history.Positioned || k == history.Assigned
	}) {
		if service.IsChangelog(e.in.Topic) || e.Kind == history.Assigned && !e.shared {
			continue
		}
		read[e.in.Topic] = true
		retried[e.in.Topic] = retried[e.in.Topic] || working[e.Machine]
	}
	seen := map[string]bool{s.check.Output: true}
	for r.sent != nil {
		if seen[r.Topic] = true; r.Topic == source {
			read = retried
		}
		later := slices.DeleteFunc(slices.Clone(copies), func(x Record) bool { return seen[x.Topic] || x.sent.at < r.sent.at || !read[x.Topic] })
		if len(later) == 0 {
			break
		}
		i := slices.IndexFunc(later, func(x Record) bool { return x.Topic == later[0].Topic && x.acked() })
		if i < 0 {
			s.sent(later[0])
			stopped = true
			break
		}
		next := later[i]
		if got := cause(s.deliveries(Records{r}), Effect{At: next.sent.at, Machine: next.sent.producer}, nil); got != nil {
			s.tellDelivery(got.ClientEvent, r.place(), "")
			s.latest().detail = true
		}
		s.sent(next)
		r, s.records = next, nil
	}
	if s.focus != nil && r.sent != nil {
		s.focus.path = maps.Clone(read)
		maps.Copy(s.focus.path, seen)
		delete(s.focus.path, s.check.Output)
		if !stopped {
			r = s.requeued(r, copies)
		}
	}
	return r, stopped
}

// source returns the topic whose records cause the effects for the records of a topic; "" if no effect shows it.
func (s *recordStory) source(topic string) string {
	first := firstEffects(s.effects)
	for _, r := range s.records {
		if x, has := first[r.ID()]; has && r.Topic == topic {
			if got := cause(s.reaching(r, x), x, nil); got != nil {
				return got.record.Topic
			}
			break
		}
	}
	return ""
}
