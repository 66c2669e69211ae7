package promise

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// lane is a part of a log whose order matters.
type lane struct {
	topic     string
	partition int
	key       string
}

// orderKey returns the key within which a record or a request has an order, or "".
func orderKey(r Record) string {
	if r.IsRequest() {
		return r.Send().Order.OrderKey
	}
	return r.Key
}

// byEnd sorts a lane so that the predecessors of each record are a prefix of it.
func byEnd(a, b Record) int {
	if a.IsRequest() && a.At != b.At {
		return cmp.Compare(a.At, b.At)
	}
	return cmp.Compare(a.Offset, b.Offset)
}

// HasOrder reports whether Broken has compared the effects of two records of which one precedes the other.
func (b *Check) HasOrder() bool { return b.hasOrder }

// lanes returns the records that have a key, a unique id and an effect.
func (b *Check) lanes(byID map[string][]Effect) map[lane]Records {
	records := b.withoutRequeued(byID)
	ids := xslices.CountBy(records, Record.ID)
	lanes := map[lane]Records{}
	for _, r := range records {
		if orderKey(r) != "" && r.Offset >= 0 && ids[r.ID()] == 1 && len(byID[r.ID()]) > 0 && !b.inRange[r.ID()] {
			l := lane{r.Topic, r.Partition, orderKey(r)}
			lanes[l] = append(lanes[l], r)
		}
	}
	return lanes
}

// order looks for effects that are not in the order of their records. It allows that a service goes back in the
// log. From there on, it must not leave out a record. A request that failed may take effect at any time, and is not among the records.
func (b *Check) order(byID map[string][]Effect) bool {
	for _, rs := range b.lanes(byID) { // unordered: the earliest effect wins
		slices.SortFunc(rs, byEnd)
		b.hasOrder = b.hasOrder || slices.ContainsFunc(rs, func(r Record) bool { return ledger.Precedes(rs[0], r) })
		b.follow(rs, byID)
	}
	if b.before == nil {
		return false
	}
	inputs := "records"
	if earlier, later := b.record, *b.before; earlier.IsRequest() {
		if ledger.Precedes(later, earlier) {
			earlier, later = later, earlier
		}
		inputs = "requests"
		b.headline += fmt.Sprintf("; %s began at %s, after %s had succeeded at %s", later.Place(), When(later.Send().Order.Began), earlier.Place(), When(earlier.At))
	}
	b.symptom = Reordered
	b.headline = fmt.Sprintf("%s: %s with the key %q were reordered: %s", b.Title, inputs, orderKey(b.record), b.headline)
	return true
}

// withoutRequeued returns the records without the copies that a consumer has written back to their topic for a retry. Such a copy must not
// take its original out of the order.
func (b *Check) withoutRequeued(byID map[string][]Effect) Records {
	consumers, originals := xslices.Keys(b.Effects, func(x Effect) string { return ServiceOf(x.Machine) }), map[string]Record{}
	isOfConsumer := func(r Record) bool { return r.Send() != nil && consumers[ServiceOf(r.Send().Producer)] }
	for _, r := range b.Records {
		if r.Send() != nil && !isOfConsumer(r) {
			originals[r.ID()] = r
		}
	}
	return xslices.Filter(b.Records, func(r Record) bool {
		first, found := originals[r.ID()]
		return !found || !isOfConsumer(r) || r.Value != first.Value && len(byID[r.ID()]) > 1 // a further step has its own effect
	})
}

// laneEffect is one effect of a lane.
type laneEffect struct {
	Effect
	at int // index of the record
}

// follow checks one lane. It keeps the first wrong effect of all lanes.
func (b *Check) follow(rs Records, byID map[string][]Effect) {
	var all []laneEffect
	bundled := slices.ContainsFunc(rs, func(r Record) bool { return !slices.ContainsFunc(byID[r.ID()], isOwn) }) // else mentions only refer
	for i, r := range rs {
		for _, x := range byID[r.ID()] {
			if bundled || isOwn(x) {
				all = append(all, laneEffect{x, i})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b laneEffect) int { return cmp.Compare(a.Index, b.Index) })
	// A record is done from its effect until a predecessor has another one. All records below next are done, and none from end on.
	done, next, end := make([]bool, len(rs)), 0, 0
	for i, x := range all {
		if next < len(rs) && ledger.Precedes(rs[next], rs[x.at]) {
			b.misplace(rs, rs[next], all[:i], x, byID)
			return
		}
		done[x.at] = true
		for j := x.at + 1; j < end; j++ {
			if ledger.Precedes(rs[x.at], rs[j]) {
				done[j], next = false, min(next, j)
			}
		}
		for end = max(end, x.at+1); !done[end-1]; {
			end--
		}
		for next < len(rs) && done[next] {
			next++
		}
	}
	for i, r := range slices.Backward(rs) {
		if done[i] {
			continue
		}
		last, newest := lastBefore(rs, r, all), byID[r.ID()]
		format := "%s came last, although %s is after it"
		if r.IsRequest() {
			format = "%s had another output after the last one of %s"
		}
		b.wrongOrder(rs[last.at], r, []Effect{last.Effect, newest[len(newest)-1]}, format, rs[last.at].Place(), r.Place())
		return
	}
}

// lastBefore returns the last of some effects whose record precedes r, or nil.
func lastBefore(rs Records, r Record, effects []laneEffect) *laneEffect {
	for _, x := range slices.Backward(effects) {
		if ledger.Precedes(rs[x.at], r) {
			return &x
		}
	}
	return nil
}

// misplace notes the effect x, which followed some earlier ones although its predecessor skipped was not done.
func (b *Check) misplace(rs Records, skipped Record, earlier []laneEffect, x laneEffect, byID map[string][]Effect) {
	r, last, first := rs[x.at], lastBefore(rs, skipped, earlier), byID[skipped.ID()][0]
	if last == nil || r.IsRequest() && first.Index > x.Index {
		b.wrongOrder(r, skipped, []Effect{x.Effect, first}, "%s came before %s", r.Place(), skipped.Place())
		return
	}
	other, effect := rs[last.at], last.Effect
	if i := slices.IndexFunc(byID[skipped.ID()], func(y Effect) bool { return y.Index > x.Index }); i >= 0 { // it shows why that record was late
		other, effect = skipped, byID[skipped.ID()][i]
	}
	format := "%s came directly after %s, without %s between them"
	if r.IsRequest() { // concurrent ones may be between them
		format = "%s came after %s, without %s between them"
	}
	b.wrongOrder(r, other, []Effect{x.Effect, effect}, format, r.Place(), rs[last.at].Place(), skipped.Place())
}

func (b *Check) wrongOrder(r, other Record, pair []Effect, format string, args ...any) {
	if b.before == nil || cmp.Or(cmp.Compare(pair[0].Index, b.at[0].Index), cmp.Compare(pair[0].ID, b.at[0].ID)) < 0 {
		b.record, b.before, b.at, b.headline = r, &other, pair, fmt.Sprintf(format, args...)
	}
}
