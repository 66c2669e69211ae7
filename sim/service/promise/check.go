package promise

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// Kind is what a service guarantees for its effects.
type Kind string

// The kinds of promises, with their names in Go.
const (
	Once         Kind = "Once"
	AtLeastOnce  Kind = "AtLeastOnce"
	AtMostOnce   Kind = "AtMostOnce"
	InOrderByKey Kind = "InOrderByKey"
	Within       Kind = "Within" // AtLeastOnce, checked at a deadline
)

// Check compares records with effects, and describes the first record for which a promise does not hold.
type Check struct {
	ledger.Sources
	Title   string // of the promise, at the beginning of a headline
	Kind    Kind
	Records Records
	Aborted Records // of the load, with ids that no other record has
	Effects []Effect
	Sent    func() Records // every attempt to send a record, acknowledged or not

	ledger.Difference // of a wrong result
	// RowKey has the words that identify a missing row, if the result has another version of it.
	RowKey []string

	Others  bool   // records are sent that Sent does not have
	Unknown bool   // an effect may belong to no record
	Late    string // of Within: the deadline in words
	// HowToMatch and HowToCount tell how to select other ids, if no effect has the id of a record, and if records share an id.
	HowToMatch, HowToCount string

	// Fanout describes the records before the first fault, and Compared is the result of CompareOutputs. Both may be zero.
	Fanout   Fanout
	Compared Compared
	// Unguarded says that no guarantee names the outputs, so CompareOutputs also covers the records without any. Suspect makes it ask
	// for a reference although each record looks fine.
	Unguarded, Suspect bool
	// MayRepeat, with Once, allows duplicates at one end, so that only a second end breaks the promise.
	MayRepeat bool
	// Excuses, unless it is nil, accepts a record without an effect; see Witness.Excuse.
	Excuses func(Record) bool

	allEffects []Effect         // before Broken has set some aside
	tallies    map[string]tally // by id
	indexed    *idIndex         // see index

	spared  Records
	inRange map[string]bool // the ids of wrong records that Kafka's weaknesses explain; see blameKafka
	resent  map[string]int  // by id; see Witness.AllowResent

	hasOrder bool // see HasOrder

	record Record   // the first one with a wrong effect
	before *Record  // for a wrong order: the other record
	at     []Effect // the effects of record, and for a wrong order those of both

	symptom   Symptom
	headline  string  // "" for lost and duplicated records; see countHeadline
	violating Records // all of those

	affected, checked int // records
}

// Broken looks for a record whose effects are wrong. If it finds one, Explain returns the failure.
func (b *Check) Broken() bool {
	if b.allEffects != nil {
		b.Effects = b.allEffects
	}
	b.Effects = b.spread()
	b.Effects, b.spared = b.withLetters(), nil
	b.isolateDroppedTombstones()
	b.allEffects = b.Effects
	b.Effects = b.lastOutputs()
	b.Effects = b.withoutResent()
	if b.MayRepeat {
		b.Effects = withoutRepeats(b.Effects)
	}
	byID := b.index()
	matched := slices.ContainsFunc(b.Records, func(r Record) bool { return len(byID.effectsOf(r.ID())) > 0 || b.isPartial(r.ID()) })
	switch {
	case !matched && len(b.Effects) > 0:
		b.symptom, b.headline = Unmatched, b.Title+": no effect has the id of a record. "+b.HowToMatch
		return true
	case b.aborted():
		return true
	case b.Kind == InOrderByKey:
		return b.order(xslices.GroupBy(b.Effects, ledger.IDOf))
	}
	isLost := func(id string, n int) bool { return n == 0 && !b.isPartial(id) }
	lacksOutputs := func(id string, _ int) bool { return b.isPartial(id) }
	return b.Kind != AtMostOnce && (b.count(Lost, isLost) || b.count(Lost, lacksOutputs)) ||
		b.Kind != AtLeastOnce && b.Kind != Within && (b.duplicated() || b.foreign())
}

// Lost returns the records for which Broken has missed an effect.
func (b *Check) Lost() Records {
	if b.symptom != Lost {
		return nil
	}
	return b.violating
}

// duplicated looks for records with several effects.
func (b *Check) duplicated() bool {
	ambiguous := b.AmbiguousIDs()
	return b.count(Repeated, func(id string, n int) bool { return n > 1 && !ambiguous[id] })
}

// foreign looks for effects without a record.
func (b *Check) foreign() bool {
	if !b.index().hasUnknown() || b.Others {
		return false
	}
	known := xslices.Keys(b.Records, Record.ID)
	uncommitted := map[string]Record{} // by id
	firstOf := map[string]int{}        // by topic, because joined lists can have different ids
	for at, r := range slices.Backward(b.Records) {
		firstOf[r.Topic] = at
	}
	for _, r := range b.Sent() {
		id, ok := ledger.ForeignID(r, b.Records[firstOf[r.Topic]])
		switch {
		case !ok || known[id]:
		case r.Send().Txn.Uncommitted() && !b.inRange[id]:
			uncommitted[id] = r
		default:
			known[id] = true
		}
	}
	for _, x := range b.Effects {
		if known[x.ID] {
			continue
		}
		b.at = []Effect{x}
		if r, ok := uncommitted[x.ID]; ok {
			b.uncommitted(r, x)
			return true
		}
		if b.Unknown {
			continue
		}
		b.symptom = Stray
		b.headline = fmt.Sprintf("%s: an output matches no input: %q at %s belongs to no record that was sent", b.Title, x.ID, When(x.At))
		return true
	}
	b.at = nil
	return false
}

// count looks for records with a wrong number of effects.
func (b *Check) count(symptom Symptom, wrong func(id string, n int) bool) bool {
	ids := b.index()
	b.violating = nil
	for r, effects := range ids.distinct() {
		if id, x := r.ID(), own(effects); wrong(id, len(x)) && !b.inRange[id] {
			if len(x) == 0 && b.Excuses != nil && b.Excuses(r) {
				b.spared = append(b.spared, r)
				continue
			}
			if b.violating = append(b.violating, r); len(b.violating) == 1 {
				b.record, b.at = r, slices.Clone(x)
			}
		}
	}
	if len(b.violating) == 0 {
		return false
	}
	b.symptom, b.affected, b.checked = symptom, len(b.violating), int(ids.ofRecords)
	return true
}

// aborted looks for an effect of a record that the load has aborted.
func (b *Check) aborted() bool {
	for _, r := range b.Aborted {
		if x := xslices.Find(b.index().effectsOf(r.ID()), func(x *Effect) bool { return !x.Mention }); x != nil && !b.inRange[r.ID()] {
			b.uncommitted(r, *x)
			return true
		}
	}
	return false
}

func (b *Check) uncommitted(r Record, x Effect) {
	b.record, b.symptom, b.at = r, Uncommitted, []Effect{x}
	b.headline = fmt.Sprintf("%s: an uncommitted record was processed: %s is from a transaction that was not committed", b.Title, spelledOut(r))
}
