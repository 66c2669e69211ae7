package simtest

import (
	"fmt"
	"slices"
)

// promise is what a service guarantees for its effects. The values are the names of the checks.
type promise string

const (
	once         promise = "Once"
	atLeastOnce  promise = "AtLeastOnce"
	atMostOnce   promise = "AtMostOnce"
	inOrderByKey promise = "InOrderByKey"
)

// noMatch is the key of a failure in which no effect belongs to a record.
const noMatch = "no id matches"

// broken compares records with effects, and describes the first record for which a promise does not hold.
type broken struct {
	name    string // of the effects
	promise promise
	records Records
	effects []effect
	sent    func() Records // every attempt to send a record, acknowledged or not
	others  bool           // clients of the plan send records, too

	key  string // what is wrong, without the record: shrinking looks for the same key
	text string

	record Record   // the first one with a wrong effect
	before *Record  // for a wrong order: the other record
	at     []effect // the effects of record, and for a wrong order those of both
}

// find looks for a record whose effects are wrong.
func (b *broken) find() bool {
	byID := map[string][]effect{}
	for _, x := range b.effects {
		byID[x.id] = append(byID[x.id], x)
	}
	matched := false
	for _, r := range b.records {
		matched = matched || len(byID[r.id()]) > 0
	}
	switch {
	case !matched && len(b.effects) > 0:
		b.key = noMatch
		return true
	case b.promise == inOrderByKey:
		return b.order(byID)
	}
	return b.promise != atMostOnce && b.count("has no effect", "have no effect", func(n int) bool { return n == 0 }, byID) ||
		b.promise != atLeastOnce && (b.count("has more than one effect", "have more than one effect", func(n int) bool { return n > 1 }, byID) || b.foreign())
}

// foreign looks for effects without a record.
func (b *broken) foreign() bool {
	known := map[string]bool{}
	for _, r := range b.records {
		known[r.id()] = true
	}
	i := slices.IndexFunc(b.effects, func(x effect) bool { return !known[x.id] })
	if i < 0 || b.others {
		return false
	}
	uncommitted := map[string]Record{} // by id
	for _, r := range b.sent() {
		id, ok := foreignID(r, b.records[0])
		switch {
		case !ok || known[id]:
		case r.sent.txn.Uncommitted():
			uncommitted[id] = r
		default:
			known[id] = true
		}
	}
	for _, x := range b.effects[i:] {
		if known[x.id] {
			continue
		}
		b.at = []effect{x}
		if r, ok := uncommitted[x.id]; ok {
			b.record, b.key = r, string(b.promise)+": not committed"
			b.text = fmt.Sprintf("%s.%s: %v has an effect, but its transaction was not committed", b.name, b.promise, r)
			return true
		}
		b.key = string(b.promise) + ": no record"
		b.text = fmt.Sprintf("%s.%s: the effect %q at %s belongs to no record that was sent", b.name, b.promise, x.id, when(x.at))
		return true
	}
	return false
}

// foreignID returns the id of a record that is not in a list. The function of Records.By was written for the
// topics of the list, so it may panic for other records.
func foreignID(r, like Record) (id string, ok bool) {
	defer func() { ok = recover() == nil }()
	r.by = like.by
	return r.id(), true
}

// count looks for records with a wrong number of effects.
func (b *broken) count(one, many string, wrong func(n int) bool, byID map[string][]effect) bool {
	ids, bad := map[string]bool{}, 0
	for _, r := range b.records {
		id := r.id()
		if ids[id] {
			continue
		}
		ids[id] = true
		if x := byID[id]; wrong(len(x)) {
			if bad++; bad == 1 {
				b.record, b.at = r, x
			}
		}
	}
	if bad == 0 {
		return false
	}
	b.key = string(b.promise) + ": " + many
	b.text = fmt.Sprintf("%s.%s: %v %s", b.name, b.promise, b.record, one)
	if bad > 1 {
		b.text = fmt.Sprintf("%s.%s: %d of %d acknowledged records %s. The first is %v", b.name, b.promise, bad, len(ids), many, b.record)
	}
	if len(b.at) > 1 && len(ids) < len(b.records) {
		b.text += fmt.Sprintf(". The %d records have only %s, and records with the same id must have one effect together: if each record has its own effect, select another id with Acked(...).By(...)", len(b.records), count(len(ids), "id"))
	}
	return true
}
