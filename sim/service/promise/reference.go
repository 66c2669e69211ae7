package promise

import (
	"cmp"
	"hash/crc32"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// A record's outputs are compared with those of the same record in a fault-free run, never with those of other records.

// Reference has the outputs of the records of a fault-free run, by id.
type Reference map[string]Usual

// Usual is what one record gets without faults.
type Usual struct {
	Input   uint32 // a checksum, because a Go test may use the id for another record in each run
	Outputs []Output
}

func checksum(r Record) uint32 {
	if r.IsRequest() { // it may contain values that the service has generated
		return 0
	}
	return crc32.ChecksumIEEE([]byte(r.Key + " " + r.Value))
}

// References returns the reference for a check, or nil if there is none. Each costs a run. The reversed one gets the input in the
// opposite order, which shows the outputs that depend on earlier records, as after a cache miss.
type References func(reversed bool) Reference

// Reference returns the outputs of a check without faults. It omits the records that a rebalance has delivered again.
func (b *Check) Reference(w *Witness) Reference {
	all, outputs, deliveries := Reference{}, b.outputsByID(), w.DeliveriesByPosition()
	for _, r := range b.Records {
		if own, ok := outputs[r.ID()]; ok && len(redeliveries(deliveries[ledger.PositionOf(r)])) == 0 {
			all[r.ID()] = Usual{checksum(r), xslices.Map(own, outputOf)}
		}
	}
	return all
}

// outputsByID returns the outputs of the records that can be compared.
func (b *Check) outputsByID() map[string][]Effect {
	effects := b.spread()
	outputs := countable(b.Records, effects)
	if b.Unguarded {
		has := xslices.Keys(effects, ledger.IDOf)
		for _, r := range xslices.Filter(b.Records, func(r Record) bool { return !has[r.ID()] }) {
			outputs[r.ID()] = nil
		}
	}
	return outputs
}

// outputVerdict says how a record's outputs differ from its usual ones.
type outputVerdict int

const (
	outputLost     outputVerdict = iota + 1 // one is missing, and it was attempted or the record was interrupted
	outputMissing                           // one is missing, and nothing shows why
	outputVaries                            // one is missing that also comes and goes without faults
	outputReplaced                          // the record has another outcome
	outputAdded                             // it has a further kind of output, which once allows from a single delivery
	outputRepeated                          // it has too many for once
)

// difference is the result for one record.
type difference struct {
	verdict outputVerdict
	need    int      // its usual outputs
	missing []Output // those that it lacks
	outputs []Effect // that show a repetition or another outcome
	key     outputKey
}

// Compared is the result of CompareOutputs.
type Compared struct {
	// Incomplete says that some records look suspect, and no reference has them.
	Incomplete bool

	byID map[string]difference
}

// Lacks reports whether a record lacks an output that it reliably has without faults.
func (c Compared) Lacks(id string) bool {
	return c.byID[id].verdict == outputLost || c.byID[id].verdict == outputMissing
}

// HasFindings reports whether there is anything to report.
func (c Compared) HasFindings() bool { return c.Incomplete || len(c.byID) > 0 }

// Replaced reports whether a record has another outcome than without faults.
func (c Compared) Replaced(id string) bool { return c.byID[id].verdict == outputReplaced }

// outputComparer is the state of one CompareOutputs.
type outputComparer struct {
	*Check
	Compared
	evidence *outputEvidence
	outputs  map[string][]Effect
	words    constants
}

// CompareOutputs finds the records whose outputs differ from their usual ones. It asks for a reference only if a record looks suspect.
// references is nil in a run without faults, which is its own reference.
func (b *Check) CompareOutputs(w *Witness, faults Faults, d Disturbances, references References) Compared {
	if b.Kind == InOrderByKey || b.Kind == AtMostOnce || references == nil && !b.forbidsRepeats() {
		return Compared{}
	}
	c := &outputComparer{Check: b, Compared: Compared{byID: map[string]difference{}}, outputs: b.outputsByID()}
	if b.Fanout.Most <= 1 && !b.Unguarded && !b.Suspect && !hasSeveral(c.outputs) {
		return Compared{}
	}
	c.evidence = &outputEvidence{check: b, w: w, faults: faults, disturbances: d, outputs: c.outputs}
	records := xslices.Filter(b.Records, func(r Record) bool { _, ok := c.outputs[r.ID()]; return ok })
	if references == nil {
		for _, r := range xslices.Filter(records, c.evidence.spansDeliveries) {
			c.repeated(r, c.outputs[r.ID()])
		}
	} else if b.Suspect || c.hasSuspect(records) {
		c.compare(records, references)
	}
	return c.Compared
}

// hasSuspect reports whether a record has fewer outputs than another one, or more than once may allow.
func (c *outputComparer) hasSuspect(records Records) bool {
	var counts []int
	c.words = constantsIn(records, c.outputs)
	for _, r := range records {
		own, key := c.outputs[r.ID()], c.words.signer(r)
		n := len(groupBy(own, verbatim))
		isOpen := c.forbidsRepeats() && len(groupBy(own, key)) == len(own) // an evident duplicate needs no reference
		if n < c.Fanout.Most || isOpen && (n > max(c.Fanout.Most, 1) || c.evidence.spansDeliveries(r)) {
			return true
		}
		if c.Fanout.Most == 1 { // a plain duplicate with another instance name must not cost a run
			key = c.words.typeOf
		}
		counts = xslices.AppendNew(counts, len(groupBy(own, key)))
	}
	return len(counts) > 1
}

func (c *outputComparer) compare(records Records, references References) {
	reference, most, unknown := references(false), max(c.Fanout.Most, 1), 0
	c.words = constantsIn(records, c.outputs, reference)
	for _, usual := range reference { // unordered: a maximum
		most = max(most, len(usual.Outputs))
	}
	for _, r := range records {
		own := c.outputs[r.ID()]
		if usual, ok := reference[r.ID()]; ok && usual.Input == checksum(r) {
			c.compareRecord(r, usual.Outputs)
			continue
		}
		unknown++
		if len(own) > most { // nothing shows that they are intended
			c.repeated(r, own)
		}
	}
	c.Incomplete = !c.Suspect && 2*unknown > len(records) // a few are always unknown, such as the varied ones
	short := xslices.Filter(records, func(r Record) bool { return c.Lacks(r.ID()) })
	if len(short) == 0 {
		return
	}
	c.weigh(short, c.varyingTypes(records, reference, references(true)))
}

// weigh decides which of the records that lack an output have lost it.
func (c *outputComparer) weigh(short Records, varying map[Output]bool) {
	var interrupted Records
	omitted := map[Output]bool{} // the types that the service also leaves out when nothing interrupts it
	for _, r := range short {
		d := c.byID[r.ID()]
		switch d.missing = xslices.Filter(d.missing, func(x Output) bool { return !varying[c.words.typeOf(x)] }); {
		case len(d.missing) == 0:
			d.verdict = outputVaries
		case len(c.outputs[r.ID()]) == 0: // it is simply lost
		case c.Unguarded || c.evidence.wasAttempted(r, d, c.words):
			d.verdict = outputLost
		case c.evidence.wasInterrupted(r, d.need):
			interrupted = append(interrupted, r)
		default:
			omitted[c.words.typeOf(d.missing[0])] = true
		}
		c.byID[r.ID()] = d
	}
	for _, r := range interrupted {
		if d := c.byID[r.ID()]; !omitted[c.words.typeOf(d.missing[0])] {
			d.verdict = outputLost
			c.byID[r.ID()] = d
		}
	}
}

// unmatched returns the outputs of a that remain when each output of b cancels one of its type. Identical ones cancel first.
func (c constants) unmatched(a, b []Output) []Output {
	left := map[Output]int{}
	for _, x := range xslices.Filter(b, func(x Output) bool { return !slices.Contains(a, x) }) {
		left[c.typeOf(x)]++
	}
	return xslices.Filter(a, func(x Output) bool {
		if slices.Contains(b, x) {
			return false
		}
		left[c.typeOf(x)]--
		return left[c.typeOf(x)] < 0
	})
}

// ofOtherType returns the outputs of a whose type none in b has.
func (c constants) ofOtherType(a, b []Output) []Output {
	types := xslices.Map(b, c.typeOf)
	return xslices.Filter(a, func(x Output) bool { return !slices.Contains(types, c.typeOf(x)) })
}

func (c *outputComparer) compareRecord(r Record, usual []Output) {
	own := c.outputs[r.ID()]
	usual, got := xslices.DistinctBy(usual, verbatim), xslices.DistinctBy(xslices.Map(own, outputOf), verbatim)
	d, sign := difference{need: len(usual), key: verbatim}, c.words.signer(r)
	// After a redelivery, a duplicate with a new timestamp must not stand in for a missing output of the same type.
	if len(got) > 1 && len(xslices.DistinctBy(got, sign)) < len(got) && len(xslices.DistinctBy(usual, sign)) == len(usual) && c.evidence.spansDeliveries(r) {
		got, d.key = xslices.DistinctBy(got, sign), sign
	}
	d.missing = c.words.unmatched(usual, got)
	extra, foreign := c.words.unmatched(got, usual), c.words.ofOtherType(got, usual)
	switch {
	case c.forbidsRepeats() && len(extra) > len(foreign):
		twice := c.words.typeOf(c.words.unmatched(extra, foreign)[0])
		c.repeated(r, xslices.Filter(own, func(x Effect) bool { return c.words.typeOf(outputOf(x)) == twice }))
		return
	case c.forbidsRepeats() && len(foreign) > 0 && len(own) > 1 && (c.evidence.spansDeliveries(r) || len(got) > len(usual) && c.evidence.isIndirect(r)):
		c.repeated(r, own)
		return
	case len(foreign) > 0 && len(d.missing) > 0:
		d.verdict = outputReplaced
	case len(foreign) > 0:
		d.verdict = outputAdded
	case len(d.missing) > 0:
		d.verdict = outputMissing
	default:
		return
	}
	d.outputs = xslices.Filter(own, func(x Effect) bool { return slices.Contains(foreign, outputOf(x)) })
	c.byID[r.ID()] = d
}

// repeated notes that the first and the last of some outputs are one too many for once.
func (c *outputComparer) repeated(r Record, outputs []Effect) {
	if c.forbidsRepeats() && c.resent[r.ID()] == 0 {
		c.byID[r.ID()] = difference{verdict: outputRepeated, outputs: []Effect{outputs[0], outputs[len(outputs)-1]}}
	}
}

// varyingTypes returns the types of output that a record has in one run and simply lacks in another, such as a greeting for each
// customer that an instance hasn't seen yet. Faults may rightly move those to other records.
func (c *outputComparer) varyingTypes(records Records, first, second Reference) map[Output]bool {
	varying := map[Output]bool{}
	for _, r := range records {
		a, inFirst := first[r.ID()]
		b, inSecond := second[r.ID()]
		var optional []Output
		if inFirst && inSecond {
			onlyA, onlyB := c.words.unmatched(a.Outputs, b.Outputs), c.words.unmatched(b.Outputs, a.Outputs)
			if len(onlyA) == 0 || len(onlyB) == 0 {
				optional = append(onlyA, onlyB...)
			}
		}
		if d := c.byID[r.ID()]; d.verdict == outputAdded && !c.evidence.spansDeliveries(r) {
			optional = append(optional, xslices.Map(d.outputs, outputOf)...)
		}
		for _, x := range optional {
			varying[c.words.typeOf(x)] = true
		}
	}
	return varying
}

// firstWith returns the first record with a verdict, and how many have it.
func (b *Check) firstWith(v outputVerdict) (Record, int) {
	all := xslices.Filter(b.Records, func(r Record) bool { return b.Compared.byID[r.ID()].verdict == v })
	return cmp.Or(all...), len(all)
}
