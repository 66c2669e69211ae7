package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
)

// Input is a variation that a load allows.
type Input struct {
	Variation
	// Situation is the name of the situation that has it. A failure hides the later records of its run, so the kinds of variations
	// have different ones.
	Situation string
	// Valid says that the user's description proves the record valid, and Rare that many correct services cannot read it.
	Valid, Rare bool
}

// The situations with varied records.
const (
	ValidValues   = "values that the schema allows"
	EventTimes    = "times that are late or ahead"
	UnusualValues = "unusual values"
	MissingValues = "missing values"
)

// TimeInputs returns the variations of a time. Those that are ahead come last, because they can make all further records late.
func TimeInputs(field string) []Input {
	shifts := []clock.Duration{-4 * clock.Second, -28 * clock.Hour, 2 * clock.Hour, 48 * clock.Hour}
	if field == Timestamp { // by default, brokers refuse one that is more than an hour ahead
		shifts = append(shifts[:2], 32*clock.Minute)
	}
	return xslices.Map(shifts, func(d clock.Duration) Input {
		return Input{Variation: Variation{Field: field, Shift: d}, Situation: EventTimes}
	})
}

// A situation has at most mostVaried records, one in each variedEvery.
const mostVaried, variedEvery = 48, 50 * clock.Millisecond

func (l *lister) inputs() {
	l.require(likely, Load, "a hot key", "0s %s for 2s", HotKey)
	l.advise(likely, OddInput, "concurrent copies", "0s %s", ConcurrentCopies)
	l.advise(likely, OddInput, "the parts of an entity in reverse order", "0s %s", ReversedParts)
	for _, name := range xslices.Union(xslices.Map(l.Inputs, func(x Input) string { return x.Situation })) {
		l.variedRecords(name)
	}
}

// variedRecords lists the variations of one kind. If there are too many for one run, the seed chooses those of the short list.
func (l *lister) variedRecords(name string) {
	own := engine.NewStream(l.seed, "service/inputs/"+name)
	type placed struct {
		Input
		place, lot int
	}
	var all []placed
	for _, x := range xslices.Filter(l.Inputs, func(x Input) bool { return x.Situation == name }) {
		x.Shift += x.Shift / 4 * clock.Duration(own.Pick(4))
		lot := own.Pick(1 << 20)
		if x.Rare {
			lot += 1 << 20
		}
		all = append(all, placed{x, len(all), lot})
	}
	slices.SortStableFunc(all, func(a, b placed) int { return cmp.Compare(a.lot, b.lot) })
	short := min(xslices.Count(all, func(x placed) bool { return !x.Rare }), mostVaried)
	for i, part := range append([][]placed{all[:short]}, slices.Collect(slices.Chunk(all[short:], mostVaried))...) {
		if len(part) == 0 {
			continue
		}
		slices.SortStableFunc(part, func(a, b placed) int { return cmp.Compare(a.place, b.place) })
		var events []string
		for k, x := range part {
			events = append(events, fmt.Sprint(variedEvery*clock.Duration(k), " ", VariedRecord, " ", x.Variation))
		}
		x := Situation{Family: OddInput, Name: name, rank: rankIf(i == 0), Advisory: !part[0].Valid}
		if i > 0 {
			x.Name = fmt.Sprintf("more %s, part %d", name, i)
		}
		l.addAs(x, strings.Join(events, "; "))
		if i == 0 && name == MissingValues {
			l.inOneBatch(x, events)
		}
	}
}

// inOneBatch lets varied records wait among ordinary ones. A record that fails halfway can damage the rest of its batch, and a dense
// round has only one of them. Mostly only a comparison of values shows that.
func (l *lister) inOneBatch(x Situation, events []string) {
	if slices.ContainsFunc(l.Services, l.readsLoad) && l.everyReplica() != "" {
		x.Name, x.rank = x.Name+" in a batch", rankIf(l.Compares)
		l.addAs(x, "0s pause "+l.everyReplica()+" for 4s; "+l.of.roundOf(strings.Join(events, "; "), 0).Shifted(clock.Second).String())
	}
}
