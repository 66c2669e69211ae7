package promise

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/xslices"
)

// lane is a part of a log whose order matters.
type lane struct {
	topic     string
	partition int
	key       string
}

// order looks for effects that are not in the order of their records. It allows that a service goes back in the
// log. From there on, it must not leave out a record.
func (b *Check) order(byID map[string][]Effect) bool {
	ids, records := map[string]int{}, b.withoutRequeued(byID)
	for _, r := range records {
		ids[r.ID()]++
	}
	lanes := map[lane]Records{}
	for _, r := range records {
		if r.Key != "" && r.Offset >= 0 && ids[r.ID()] == 1 && len(byID[r.ID()]) > 0 && !b.inRange[r.ID()] {
			l := lane{r.Topic, r.Partition, r.Key}
			lanes[l] = append(lanes[l], r)
		}
	}
	for _, rs := range lanes { // unordered: the earliest effect wins
		slices.SortFunc(rs, func(a, b Record) int { return cmp.Compare(a.Offset, b.Offset) })
		b.follow(rs, byID)
	}
	if b.before == nil {
		return false
	}
	b.symptom = Reordered
	b.headline = fmt.Sprintf("%s: records with the key %q were reordered: %s", b.Title, b.record.Key, b.headline)
	return true
}

// withoutRequeued returns the records without the copies that a consumer has written back to their topic for a retry. Such a copy must not
// take its original out of the order.
func (b *Check) withoutRequeued(byID map[string][]Effect) Records {
	consumers, originals := map[string]bool{}, map[string]Record{}
	for _, x := range b.Effects {
		consumers[ServiceOf(x.Machine)] = true
	}
	isOfConsumer := func(r Record) bool { return r.sent != nil && consumers[ServiceOf(r.sent.producer)] }
	for _, r := range b.Records {
		if r.sent != nil && !isOfConsumer(r) {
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
	slices.SortStableFunc(all, func(a, b laneEffect) int { return cmp.Compare(a.n, b.n) })
	last := laneEffect{at: -1}
	for _, x := range all {
		if x.at > last.at+1 {
			b.misplace(rs, last, x, byID)
			return
		}
		last = x
	}
	if end := len(rs) - 1; last.at != end {
		newest := byID[rs[end].ID()]
		b.wrongOrder(rs[last.at], rs[end], []Effect{last.Effect, newest[len(newest)-1]},
			"%s came last, although %s is after it", rs[last.at].place(), rs[end].place())
	}
}

// misplace notes the effect x, which came too early after the effect last.
func (b *Check) misplace(rs Records, last, x laneEffect, byID map[string][]Effect) {
	skipped := rs[last.at+1]
	if last.at < 0 {
		b.wrongOrder(rs[x.at], skipped, []Effect{x.Effect, byID[skipped.ID()][0]}, "%s came before %s", rs[x.at].place(), skipped.place())
		return
	}
	other, effect := rs[last.at], last.Effect
	if i := slices.IndexFunc(byID[skipped.ID()], func(y Effect) bool { return y.n > x.n }); i >= 0 { // it shows why that record was late
		other, effect = skipped, byID[skipped.ID()][i]
	}
	b.wrongOrder(rs[x.at], other, []Effect{x.Effect, effect}, "%s came directly after %s, without %s between them", rs[x.at].place(), rs[last.at].place(), skipped.place())
}

func (b *Check) wrongOrder(r, other Record, pair []Effect, format string, args ...any) {
	if b.before == nil || cmp.Or(cmp.Compare(pair[0].n, b.at[0].n), cmp.Compare(pair[0].ID, b.at[0].ID)) < 0 {
		b.record, b.before, b.at, b.headline = r, &other, pair, fmt.Sprintf(format, args...)
	}
}
