package promise

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"trial/internal/wiretap"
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
	Name    string // of the effects
	Title   string // of the promise, at the beginning of a headline
	Kind    Kind
	Records Records
	Aborted Records // of the load, with ids that no other record has
	Effects []Effect
	Sent    func() Records // every attempt to send a record, acknowledged or not

	Output  string                // the topic whose records are the effects, if they are records
	IDs     func(Record) []string // of a record in Output
	Untimed bool                  // the effects have the time at which they were found
	// Stores are the machines that keep the effects and can lose them, such as a database. LastSeen has, by id, when an effect
	// was there last.
	Stores   []string
	LastSeen map[string]time.Duration
	// Transactions are the committed ones of a database that the tap does not see.
	Transactions []*wiretap.Statement
	// RolledBack are its transactions whose connection broke before their commit. They also name the ids of their side effects.
	RolledBack []*wiretap.Statement
	// Lacking are the topics that lack records of a run without faults.
	Lacking []string
	// Crashes are the ends of programs that no fault has caused.
	Crashes []Crash
	// Dependencies returns the machines that a machine needs for its work, and Printed its output. Hide removes secrets from a
	// line. Each may be nil.
	Dependencies func(machine string) []string
	Printed      func(machine string) []Printed
	// ThreadExit returns when the thread exited whose last output was at a time, or 0. It may be nil.
	ThreadExit func(machine string, printed time.Duration) time.Duration
	// Machines are those of all services.
	Machines []string
	Hide     func(string) string

	// KeepsIn returns the databases and volumes that a machine uses, and Calls the calls for a record. Each may be nil.
	KeepsIn func(machine string) []string
	Calls   func(id string) []Call
	// Wrote returns the writes of a machine to its volumes, each with the path of its file. It may be nil.
	Wrote func(machine string) []Printed
	// Excess is by how much a wrong number of a result is too high. It is negative if that is too low, and nil if it is not known.
	Excess *big.Rat
	// Got and Want are the words of the fields that differ in a wrong result: with faults, and without them.
	Got, Want []string
	// Table has the wrong row, or is "". RowKey has the words that identify a missing row, if the result has another version of it.
	Table  string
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

	allEffects []Effect         // before Broken has set some aside
	tallies    map[string]tally // by id

	excused func(Record) bool // see Witness.Excuse; may be nil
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

// missing reports whether the record of the failure has no effect.
func (b *Check) missing() bool { return b.record.Topic != "" && len(b.at) == 0 }

// Broken looks for a record whose effects are wrong. If it finds one, Explain returns the failure.
func (b *Check) Broken() bool {
	byID := map[string][]Effect{}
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
	for _, x := range b.Effects {
		byID[x.ID] = append(byID[x.ID], x)
	}
	matched := false
	for _, r := range b.Records {
		matched = matched || len(byID[r.ID()]) > 0 || b.isPartial(r.ID())
	}
	switch {
	case !matched && len(b.Effects) > 0:
		b.symptom, b.headline = Unmatched, b.Title+": no effect has the id of a record. "+b.HowToMatch
		return true
	case b.aborted(byID):
		return true
	case b.Kind == InOrderByKey:
		return b.order(byID)
	}
	isLost := func(id string, n int) bool { return n == 0 && !b.isPartial(id) }
	lacksOutputs := func(id string, _ int) bool { return b.isPartial(id) }
	return b.Kind != AtMostOnce && (b.count(Lost, isLost, byID) || b.count(Lost, lacksOutputs, byID)) ||
		b.Kind != AtLeastOnce && b.Kind != Within && (b.duplicated(byID) || b.foreign())
}

// duplicated looks for records with several effects.
func (b *Check) duplicated(byID map[string][]Effect) bool {
	ambiguous := b.AmbiguousIDs()
	return b.count(Repeated, func(id string, n int) bool { return n > 1 && !ambiguous[id] }, byID)
}

// foreign looks for effects without a record.
func (b *Check) foreign() bool {
	known := map[string]bool{}
	for _, r := range b.Records {
		known[r.ID()] = true
	}
	i := slices.IndexFunc(b.Effects, func(x Effect) bool { return !known[x.ID] })
	if i < 0 || b.Others {
		return false
	}
	uncommitted := map[string]Record{} // by id
	firstOf := map[string]int{}        // by topic, because joined lists can have different ids
	for at, r := range slices.Backward(b.Records) {
		firstOf[r.Topic] = at
	}
	for _, r := range b.Sent() {
		id, ok := foreignID(r, b.Records[firstOf[r.Topic]])
		switch {
		case !ok || known[id]:
		case r.sent.txn.Uncommitted() && !b.inRange[id]:
			uncommitted[id] = r
		default:
			known[id] = true
		}
	}
	for _, x := range b.Effects[i:] {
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

// foreignID returns the id of a record that is not in a list. The function of Records.By was written for the
// topics of the list, so it may panic for other records.
func foreignID(r, like Record) (id string, ok bool) {
	defer func() { ok = recover() == nil }()
	r.by = like.by
	return r.ID(), true
}

// count looks for records with a wrong number of effects.
func (b *Check) count(symptom Symptom, wrong func(id string, n int) bool, byID map[string][]Effect) bool {
	ids := map[string]bool{}
	b.violating = nil
	for _, r := range b.Records {
		id := r.ID()
		if ids[id] {
			continue
		}
		ids[id] = true
		if x := own(byID[id]); wrong(id, len(x)) && !b.inRange[id] {
			if len(x) == 0 && b.excused != nil && b.excused(r) {
				b.spared = append(b.spared, r)
				continue
			}
			if b.violating = append(b.violating, r); len(b.violating) == 1 {
				b.record, b.at = r, x
			}
		}
	}
	if len(b.violating) == 0 {
		return false
	}
	b.symptom, b.affected, b.checked = symptom, len(b.violating), len(ids)
	return true
}
