// Package covering builds covering arrays: few rows that together have all pairs, or all triples, of the values of some
// dimensions. It adds one row after the other, each with as many missing tuples as a local search finds.
//
// # Invariants
//
//   - the value 0 of a dimension means that nothing happens: it conflicts with no value, and a tuple needs another value
//   - no row has two values that conflict, and each tuple without a conflict gets a row
//
// Not here: what the values mean (sim/service).
package covering

import (
	"slices"

	"trial/engine"
)

// Value is a value of a dimension. Both count from 0.
type Value struct{ Dimension, Index int }

// Row has the index of a value for each dimension.
type Row []int

// Array knows the tuples that its rows still lack.
type Array struct {
	sizes     []int
	conflicts func(a, b Value) bool
	groups    []group
	groupsOf  [][]group // by dimension
	missing   int
}

// group has the tuples of some dimensions.
type group struct {
	dimensions []int
	missing    []bool // see Array.place
}

// New returns an array without rows. sizes has the number of values of each dimension, and strength that of a tuple.
func New(sizes []int, strength int, conflicts func(a, b Value) bool) *Array {
	a := &Array{sizes: sizes, conflicts: conflicts, groupsOf: make([][]group, len(sizes))}
	for _, dimensions := range subsets(len(sizes), min(strength, len(sizes))) {
		tuples := 1
		for _, d := range dimensions {
			tuples *= sizes[d]
		}
		g := group{dimensions, make([]bool, tuples)}
		for place := 1; place < tuples; place++ {
			if a.Allows(a.tuple(g, place)) {
				g.missing[place] = true
				a.missing++
			}
		}
		a.groups = append(a.groups, g)
		for _, d := range dimensions {
			a.groupsOf[d] = append(a.groupsOf[d], g)
		}
	}
	return a
}

// subsets returns all choices of k numbers below n.
func subsets(n, k int) (all [][]int) {
	if k == 0 {
		return [][]int{nil}
	}
	for last := range n {
		for _, others := range subsets(last, k-1) {
			all = append(all, append(others, last))
		}
	}
	return all
}

// place returns the index of the tuple that a row has in a group.
func (a *Array) place(g group, r Row) (place int) {
	for _, d := range g.dimensions {
		place = place*a.sizes[d] + r[d]
	}
	return place
}

// tuple returns the row that has only the tuple at a place.
func (a *Array) tuple(g group, place int) Row {
	r := make(Row, len(a.sizes))
	for _, d := range slices.Backward(g.dimensions) {
		r[d], place = place%a.sizes[d], place/a.sizes[d]
	}
	return r
}

// Allows reports whether a row has no conflict.
func (a *Array) Allows(r Row) bool {
	for d := range r {
		if !a.fits(r, d) {
			return false
		}
	}
	return true
}

func (a *Array) fits(r Row, d int) bool {
	for other := range r {
		x, y := Value{d, r[d]}, Value{other, r[other]}
		if other != d && x.Index > 0 && y.Index > 0 && (a.conflicts(x, y) || a.conflicts(y, x)) {
			return false
		}
	}
	return true
}

// Missing returns the number of tuples that no row has.
func (a *Array) Missing() int { return a.missing }

// gain returns the number of missing tuples in a row.
func (a *Array) gain(r Row) int { return a.gainIn(a.groups, r) }

func (a *Array) gainIn(groups []group, r Row) (n int) {
	for _, g := range groups {
		if g.missing[a.place(g, r)] {
			n++
		}
	}
	return n
}

// Add marks the tuples of a row as covered.
func (a *Array) Add(r Row) {
	a.missing -= a.gain(r)
	for _, g := range a.groups {
		g.missing[a.place(g, r)] = false
	}
}

// Next adds a row and returns it. Some tuple must be missing.
func (a *Array) Next(random *engine.Stream) Row {
	const candidates = 6
	best := a.candidate(random)
	for range candidates - 1 {
		r := a.candidate(random)
		if a.gain(r) > a.gain(best) {
			best = r
		}
	}
	a.Add(best)
	return best
}

// Complete adds rows until no tuple is missing, and returns them.
func (a *Array) Complete(random *engine.Stream) (rows []Row) {
	for a.missing > 0 {
		rows = append(rows, a.Next(random))
	}
	return rows
}

// candidate begins with a tuple of the group that lacks most, because that group decides the number of rows.
func (a *Array) candidate(random *engine.Stream) Row {
	const passes = 2
	g, places := a.neediest()
	r, from := a.tuple(g, places[random.Pick(len(places))]), random.Pick(len(a.sizes))
	for i := range passes * len(r) {
		if d := (from + i) % len(r); !slices.Contains(g.dimensions, d) {
			a.improve(r, d, random)
		}
	}
	return r
}

func (a *Array) neediest() (neediest group, places []int) {
	var own []int
	for _, g := range a.groups {
		own = own[:0]
		for place, isMissing := range g.missing {
			if isMissing {
				own = append(own, place)
			}
		}
		if len(own) > len(places) {
			neediest, places = g, slices.Clone(own)
		}
	}
	return neediest, places
}

// improve gives one dimension of a row its best value.
func (a *Array) improve(r Row, d int, random *engine.Stream) {
	best, most, from := 0, -1, random.Pick(a.sizes[d])
	for i := range a.sizes[d] {
		r[d] = (from + i) % a.sizes[d]
		if gain := a.gainIn(a.groupsOf[d], r); gain > most && a.fits(r, d) { // the other groups gain the same with each value
			best, most = r[d], gain
		}
	}
	r[d] = best
}
