package promise

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// SplitKey warns if no single partition has the outputs for all records of a key, so that a consumer can get them in any order. That
// is no failure, because a service may change keys on purpose. Unless the guarantee is InOrderByKey, only outputs that share a key of
// their own are expected to stay together. It returns nil if no key is split.
func (b *Check) SplitKey() *Suspicion {
	byID := xslices.GroupBy(xslices.Filter(b.allEffects, func(x Effect) bool {
		return x.InTopic() && isOwn(x) && !isLetter(x) && (b.Kind == InOrderByKey || x.Record.Key != "")
	}), ledger.IDOf)
	var pair []Effect
	var key string
	for l, records := range b.lanes(byID) { // unordered: the earliest pair wins
		outputs := slices.Concat(xslices.Map(records, func(r Record) []Effect { return byID[r.ID()] })...)
		for _, together := range xslices.GroupBy(outputs, b.readTogether) { // unordered: likewise
			if own := splitPair(together); own != nil && (pair == nil || cmp.Or(own[1].Index-pair[1].Index, cmp.Compare(own[1].ID, pair[1].ID)) < 0) {
				pair, key = own, l.key
			}
		}
	}
	if pair == nil {
		return nil
	}
	first, second, writes := pair[0].Record, pair[1].Record, ledger.Attribute(pair, b.Sent())
	advice := "Kafka orders records only within a partition. Use a partitioner that hashes the key, and the same one in every instance."
	if first.Key == "" || first.Key != second.Key {
		advice = "Kafka orders records only within a partition. Give these outputs the same key, or accept this warning if no consumer needs their order."
	}
	var details []string
	for i, x := range writes {
		r := pair[i].Record
		details = append(details, fmt.Sprintf("%s  %s wrote %s%s", When(x.At), cmp.Or(x.Machine, "a service"), r.Place(), ledger.Content(r.Key, r.Value)))
	}
	return &Suspicion{Service: ServiceOf(writes[1].Machine), Subject: first.Topic, At: writes[1].At, Details: append(details, advice),
		Headline: fmt.Sprintf("the outputs for the key %.80q are in several partitions of %s, so a consumer can get them out of order", key, first.Topic)}
}

// readTogether is the same for those outputs of one key that a consumer expects in one partition.
func (b *Check) readTogether(x Effect) lane {
	if b.Kind == InOrderByKey {
		return lane{topic: x.Record.Topic}
	}
	return lane{topic: x.Record.Topic, key: x.Record.Key}
}

// splitPair returns outputs of two records that are in different partitions, or nil if some partition has an output of every record.
// Each record may also have outputs elsewhere, as a transfer has for both accounts.
func splitPair(outputs []Effect) []Effect {
	records := len(xslices.Keys(outputs, ledger.IDOf))
	partitions := xslices.GroupBy(outputs, func(x Effect) int { return x.Record.Partition })
	for _, own := range partitions { // unordered: the result is the same
		if len(xslices.Keys(own, ledger.IDOf)) == records {
			return nil
		}
	}
	inFirst := xslices.Keys(partitions[outputs[0].Record.Partition], ledger.IDOf)
	return []Effect{outputs[0], *xslices.Find(outputs, func(x *Effect) bool { return !inFirst[x.ID] })}
}
