package promise

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// AmbiguousIDs returns the ids whose effects may be those of a tombstone or of another record, as with the key of a deleted record.
// A dropped tombstone then goes unnoticed, and a processed one looks like a duplicate. So Broken requires only that such an id has
// some effect, and the caller reports a coverage gap.
func (b *Check) AmbiguousIDs() map[string]bool {
	checksTombstones := slices.ContainsFunc(b.Records, Record.IsTombstone)
	// Sent is costly, and another tombstone matters only for an id with several effects.
	if !checksTombstones && (!b.index().repeats || !slices.ContainsFunc(b.Sent(), Record.IsTombstone)) {
		return nil
	}
	effects := b.index().effectsOf
	// Equal records in a topic are duplicates. Equal lines or calls may also be those of a value and its tombstone.
	hasSeveral := func(r Record) bool {
		all := own(effects(r.ID()))
		return len(all) > 1 && (!all[0].InTopic() || len(groupBy(all, verbatim)) > 1)
	}
	count, topics := map[string]int{}, map[string]Record{}
	for _, r := range b.Records {
		count[r.ID()]++
		topics[r.Topic] = r
	}
	// A service also processes the records that the check leaves out.
	ofTombstone, ofValue := map[string]bool{}, map[string]bool{}
	for _, r := range b.Sent() {
		if like, isInput := topics[r.Topic]; isInput && r.IsTombstone() {
			for _, id := range b.effectIDs(r, like) {
				ofTombstone[id] = true
			}
		} else if isInput && checksTombstones {
			id, _ := ledger.ForeignID(r, like)
			ofValue[id] = true
		}
	}
	ambiguous := map[string]bool{}
	for _, r := range b.Records {
		id := r.ID()
		// The output of an earlier value mentions the tombstone's id if it keeps the key.
		onlyMentioned := len(effects(id)) > 0 && !slices.ContainsFunc(effects(id), isOwn)
		if r.IsTombstone() && (count[id] > 1 || ofValue[id] || onlyMentioned) || !r.IsTombstone() && ofTombstone[id] && hasSeveral(r) {
			ambiguous[id] = true
		}
	}
	return ambiguous
}

// isolateDroppedTombstones finds the tombstones whose id has had no effect since they were sent. It removes the earlier records and
// effects with that id, which would hide the loss.
func (b *Check) isolateDroppedTombstones() {
	if b.Untimed || b.Kind == AtMostOnce || b.Kind == InOrderByKey || !slices.ContainsFunc(b.Records, Record.IsTombstone) {
		return
	}
	last, latest, unmatched := map[string]Record{}, map[string]time.Duration{}, time.Duration(0)
	for _, r := range b.Records {
		last[r.ID()] = r
	}
	for _, x := range b.Effects {
		if _, known := last[x.ID]; known {
			latest[x.ID] = max(latest[x.ID], x.At)
		} else { // a forwarded tombstone has no value that could hold the id
			unmatched = max(unmatched, x.At)
		}
	}
	dropped := map[string]bool{}
	for id, r := range last { // unordered: the result is the same
		since := max(latest[id], unmatched)
		// The acknowledged batch of a real client may be the retry of one that the service has processed.
		isEarlierAttempt := func(x Record) bool {
			return x.IsTombstone() && x.Topic == r.Topic && x.Key == r.Key && x.EarliestEffect() <= since
		}
		dropped[id] = since < r.EarliestEffect() && (r.Send().Batch == nil || !slices.ContainsFunc(b.Sent(), isEarlierAttempt))
	}
	b.Records = xslices.Filter(b.Records, func(r Record) bool { return !dropped[r.ID()] || r == last[r.ID()] })
	b.Effects = xslices.Filter(b.Effects, func(x Effect) bool { return !dropped[x.ID] })
}

// effectIDs returns the id of a tombstone, and those that it has if a service forwards it.
func (b *Check) effectIDs(tombstone, like Record) (ids []string) {
	if id, ok := ledger.ForeignID(tombstone, like); ok {
		ids = append(ids, id)
	}
	defer func() { _ = recover() }() // as in ledger.ForeignID
	if b.IDs != nil {
		ids = append(ids, b.IDs(tombstone)...)
	}
	return ids
}
