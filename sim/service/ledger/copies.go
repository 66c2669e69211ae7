package ledger

import (
	"cmp"
	"slices"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// The record that a check names need not be the one that caused an effect. A retry or an aborted transaction leaves a copy in the log,
// and a service may pass the record on to another topic.

// Delivery is a record that a machine received.
type Delivery struct {
	*ClientEvent
	Record Record // with the offset at which it was received
}

// Copies returns the records of all topics with the same id as r, in the order of their sends. With mentions, they include the
// records of other topics that contain the id. Retries of an idempotent producer are one record.
func (l *Ledger) Copies(r Record, mentions bool) (out Records) {
	id := r.ID()
	word := WholeWord(id)
	for _, x := range l.Sends {
		other, ok := ForeignID(x, r)
		if (!ok || other != id) && !(mentions && id != "" && x.Topic != r.Topic && word.MatchString(x.Key+" "+x.Value)) {
			continue
		}
		i := slices.IndexFunc(out, func(y Record) bool { return x.sent.ID != 0 && x.sent.ID == y.sent.ID })
		if i < 0 {
			out = append(out, x)
		} else if x.sent.Answered > 0 && out[i].sent.Outcome != history.OK {
			out[i] = x // the attempt that got a response
		}
	}
	slices.SortStableFunc(out, func(a, b Record) int { return cmp.Compare(a.sent.At, b.sent.At) })
	return out
}

// Reaching returns the deliveries of a record's copies. If none of them can have caused the effect, records that only
// contain the id count as copies.
func (l *Ledger) Reaching(r Record, x Effect) []*Delivery {
	all := l.DeliveriesOf(l.Copies(r, false))
	if Preceding(all, x, nil) == nil {
		all = l.DeliveriesOf(l.Copies(r, true))
	}
	// A service may read its own outputs, such as to restore a cache. A redelivery of the input is the likelier cause then.
	if inputs := xslices.Filter(all, func(d *Delivery) bool { return d.Record.Topic != l.Output }); len(inputs) > 1 && Preceding(inputs, x, nil) != nil {
		return inputs
	}
	return all
}

// DeliveriesOf returns when the readers of the records received them, in order.
func (l *Ledger) DeliveriesOf(rs Records) (all []*Delivery) {
	byLog := map[wiretap.Partition]map[history.Label]Records{} // by checksum
	var logs Records
	for _, r := range rs {
		k := r.In()
		if r.sent == nil || r.sent.Outcome == history.Fail {
			continue
		}
		if byLog[k] == nil {
			byLog[k], logs = map[history.Label]Records{}, append(logs, r)
		}
		byLog[k][r.sent.Sum] = append(byLog[k][r.sent.Sum], r)
	}
	for _, log := range logs {
		for _, e := range l.PartitionOf(log).Where(Is(history.Delivered)) {
			if r, ok := sentAs(byLog[log.In()][e.Label], e); ok {
				all = append(all, &Delivery{e, r})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *Delivery) int { return cmp.Compare(a.At, b.At) })
	return all
}

// sentAs returns which of several records with equal content a machine received. A record whose offset the
// producer has not learned gets it here.
func sentAs(equal Records, e *ClientEvent) (r Record, ok bool) {
	for _, at := range []int64{e.Offset, -1} {
		if i := slices.IndexFunc(equal, func(r Record) bool { return r.Offset == at && r.sent.At <= e.At }); i >= 0 {
			equal[i].Offset = e.Offset
			return equal[i], true
		}
	}
	if len(equal) != 1 || equal[0].sent.Attempts < 2 {
		return r, false // a record with another id
	}
	r = equal[0]
	r.Offset = e.Offset
	return r, true
}

// Preceding returns the last delivery to the machine of an effect before the effect, or nil. If later is not nil, it is the
// cause of a later effect, and the result is another delivery.
func Preceding(all []*Delivery, x Effect, later *Delivery) *Delivery {
	for _, d := range slices.Backward(all) {
		switch {
		case d.At > x.At || d == later:
		case x.Machine == d.Machine, x.Machine == "" && (later == nil || later.Record.Topic == d.Record.Topic):
			return d
		}
	}
	return nil
}

// FirstRedelivery returns two deliveries of one record to the replicas of one service, or nil.
func FirstRedelivery(all []*Delivery) (got, again *Delivery) {
	first := map[[2]string]*Delivery{}
	for _, d := range all {
		key := d.reader()
		if first[key] != nil {
			return first[key], d
		}
		first[key] = d
	}
	return nil, nil
}

// reader identifies the deliveries of one record to the replicas of one service.
func (d *Delivery) reader() [2]string { return [2]string{d.Record.Place(), ServiceOf(d.Machine)} }

// IsUncommitted reports whether a consumer got the record from an open or aborted transaction.
func (d *Delivery) IsUncommitted() bool {
	return d != nil && d.Record.sent.Txn.Uncommitted() && !d.Committed
}

// DeliveryFor returns the delivery that led to an effect of a record, or nil.
func (l *Ledger) DeliveryFor(r Record, x Effect) *Delivery {
	return Preceding(l.Reaching(r, x), x, nil)
}

// AsEffect returns a sent record as the effect of its producer.
func AsEffect(r Record) Effect { return Effect{At: r.sent.At, Machine: r.sent.Producer, Record: &r} }
