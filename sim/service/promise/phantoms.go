package promise

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/ledger"
)

// An output without an input is often intended: a heartbeat, or an aggregate. It counts as the result of a phantom input only if the
// service wrote none before something happened to its input, and if it follows a transaction marker or has the form of a record's output.

// Phantoms returns the warning about outputs that belong to no record, or nil. strays are in the order of time. From the time disturbed
// on, faults may have upset the consumers. It is 0 without faults, and if the workload has sent records without an id.
func (b *Check) Phantoms(w *Witness, strays []Effect, disturbed time.Duration) *Suspicion {
	if len(strays) == 0 {
		return nil
	}
	if x := b.phantomsAmong(w, strays, disturbed); x != nil {
		return x
	}
	// Heartbeats in the same topic must not hide the others.
	words := constantsIn(b.Records, countable(b.Records, b.Effects))
	for _, ofType := range groupBy(strays, words.typeOf) {
		if x := b.phantomsAmong(w, ofType, disturbed); x != nil {
			return x
		}
	}
	return nil
}

func (b *Check) phantomsAmong(w *Witness, strays []Effect, disturbed time.Duration) *Suspicion {
	first, count := strays[0], phrase.Count(len(strays), "output")
	x := &Suspicion{Subject: b.Name, At: first.At,
		Details: []string{fmt.Sprintf("%s  the first such output is %s", When(first.At), b.excerpt(Output{Content: strings.TrimSpace(cmp.Or(contentOf(first), first.ID))}))}}
	if m := b.markerBefore(w, strays); m != nil {
		x.Headline = fmt.Sprintf("%s processed transaction markers as records, which caused %s in %s", ServiceOf(m.Machine), count, b.Name)
		x.Details = slices.Insert(x.Details, 0, fmt.Sprintf("%s  %s fetched the marker %s-%d@%d", When(m.At), m.Machine, m.Topic, m.Number, m.Offset))
		if slices.ContainsFunc(w.Tap.UseOf(m.Machine).Clients, func(id string) bool { return strings.Contains(id, "segmentio/kafka-go") }) {
			x.Headline += " (a known bug in kafka-go, which ignores the control flag of a batch)"
		}
		return x
	}
	if disturbed == 0 || first.At < disturbed || !b.lookOrdinary(strays) {
		return nil
	}
	x.Headline = fmt.Sprintf("the service processed something that no producer sent: %s in %s had the usual form, but no record's id", count, b.Name)
	x.Details = append(x.Details, "Check whether it goes on with an empty message after a failed poll or a closed channel.")
	return x
}

// markerBefore returns the fetch of a marker that explains the first stray output, or nil unless markers explain all.
func (b *Check) markerBefore(w *Witness, strays []Effect) (first *wiretap.Marker) {
	const reaction, leastCoincidences = 5 * time.Second, 3
	fetched := w.Tap.Markers
	markers := xslices.Keys(fetched, func(m wiretap.Marker) ledger.Position { return ledger.Position{In: m.Partition, Offset: m.Offset} })
	for _, x := range strays {
		i := xslices.CountBelow(fetched, x.At+1, func(m wiretap.Marker) time.Duration { return m.At })
		if i == 0 || !b.Untimed && x.At > fetched[i-1].At+reaction+w.Pace.NextWrite() {
			return nil
		}
		first = cmp.Or(first, &fetched[i-1])
	}
	const commitKey = "\x00\x00\x00\x01"
	text := strays[0].ID + " " + contentOf(strays[0])
	if strings.HasPrefix(text, commitKey) || strings.Contains(text, " "+commitKey) || len(strays) >= max(leastCoincidences, len(markers)/2) && len(strays) <= len(fetched) {
		return first
	}
	return nil
}

// lookOrdinary reports whether each stray output has the type of a record's output, and no word of its own, such as "total".
func (b *Check) lookOrdinary(strays []Effect) bool {
	outputs := countable(b.Records, b.Effects)
	words, types := constantsIn(b.Records, outputs), map[string]bool{}
	known := map[string]bool{"null": true, "nil": true, "None": true, "undefined": true, "false": true}
	for _, r := range b.Records {
		maps.Copy(known, inputWords(r))
		for _, x := range outputs[r.ID()] {
			types[words.typeOf(outputOf(x)).Content] = true
		}
	}
	return xslices.Count(strays, func(x Effect) bool {
		hasOwnWord := slices.ContainsFunc(plainWords(contentOf(x)), func(word string) bool { return digitsIn(word) == 0 && !words[word] && !known[word] })
		own := words.typeOf(outputOf(x)).Content
		return own != "" && types[own] && !hasOwnWord
	}) == len(strays)
}

// Strays returns the effects whose id no record has that was sent, to any topic but that of the outputs.
func (b *Check) Strays() []Effect {
	ids, known := b.index(), map[string]bool{}
	isStray := func(x Effect) bool { return !ids.hasRecord(x.ID) && !known[x.ID] && !isLetter(x) }
	if b.Others || len(b.Records) == 0 || !slices.ContainsFunc(b.allEffects, isStray) {
		return nil
	}
	for _, r := range xslices.Filter(b.Sent(), func(r Record) bool { return r.Topic != b.Output }) {
		if id, ok := ledger.ForeignID(r, b.Records[0]); ok {
			known[id] = true
		}
	}
	return xslices.Filter(b.allEffects, isStray)
}
