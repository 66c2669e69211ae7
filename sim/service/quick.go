package service

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/xslices"
)

// quickLength is the number of situations in the quick list.
const quickLength = 10

// quickFamilies are those in which most mistakes show.
var quickFamilies = []Family{Ends, Pairs, Refusals, PeerFails, Sequences, Releases}

// Quick reports whether the situation is in the quick list.
func (s Situation) Quick() bool { return s.quick }

// markQuick chooses the quick list among situations in the order of their ranks. Services and families take turns, and the
// first rank has a lead.
func markQuick(list []Situation) {
	const leadOfFirst = 2 // turns
	type candidate struct {
		*Situation
		turn int
	}
	var all []candidate
	for i, x := range list {
		isLong := slices.ContainsFunc(x.Round, func(f faults.Fault) bool { return f.Longest() > clock.Minute })
		if x.Likely() && !x.Advisory && !isLong && slices.Contains(quickFamilies, x.Family) {
			before := xslices.Count(all, func(c candidate) bool { return c.Family == x.Family && (c.Service == x.Service || x.Service == "") })
			all = append(all, candidate{&list[i], before + leadOfFirst*int(x.rank)})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return a.turn - b.turn })
	for _, c := range all[:min(len(all), quickLength)] {
		c.quick = true
	}
}
