package service

import (
	"fmt"

	"trial/sim/service/internal/covering"
)

// Tuples counts the pairs or the triples of values that dense rounds can have.
type Tuples struct {
	// Occurred are those in a round that has happened as planned, and has passed.
	Occurred int `json:"occurred"`
	Possible int `json:"possible"`
}

func (t Tuples) String() string { return fmt.Sprintf("%d of %d", t.Occurred, t.Possible) }

// Pairs returns nil unless a required dense round was tried.
func (c Coverage) Pairs() *Tuples {
	if c.In(Dense).Tried() == 0 || c.pairs() == 0 {
		return nil
	}
	return &Tuples{c.With(Occurred).pairs(), c.pairs()}
}

func (c Coverage) pairs() int {
	seen := map[[2]Ingredient]bool{}
	for _, r := range c {
		for i, a := range r.Values {
			for _, b := range r.Values[:i] {
				if a.Value != "" || b.Value != "" {
					seen[[2]Ingredient{a, b}] = true
				}
			}
		}
	}
	return len(seen)
}

// triples is the state of the dense rounds after the list.
type triples struct {
	planned *covering.Array
	repeats uint64         // how often all triples were planned
	passed  [][]Ingredient // of the rounds that have occurred
}

// nextTriples returns a round with triples that earlier ones lack. After the last triple it begins again, with other ways and times.
func (s *Search) nextTriples() (Situation, bool) {
	t, p := &s.triples, s.dense().whole
	switch {
	case len(p) == 0:
		return Situation{}, false
	case t.planned == nil:
		t.planned = s.occurredTriples()
	}
	if t.planned.Missing() == 0 {
		t.planned = p.array(3)
		t.repeats++
	}
	x := p.situation(t.planned.Next(s.random), s.Seed+t.repeats, nil)
	x.rank = rare
	if t.repeats > 0 {
		x.Name += fmt.Sprint(", variant ", t.repeats)
	}
	return x, s.Coverage.Of(x) == nil
}

func (s *Search) occurredTriples() *covering.Array {
	p := s.dense().whole
	a := p.array(3)
	for _, ingredients := range s.triples.passed {
		if r, ok := p.rowOf(valuesOf(ingredients)...); ok {
			a.Add(r)
		}
	}
	return a
}

// Triples counts those of all required dense rounds so far. It returns nil if the services have none.
func (s *Search) Triples() *Tuples {
	p := s.dense().whole
	if len(p) < 3 {
		return nil
	}
	all := p.array(3).Missing()
	return &Tuples{all - s.occurredTriples().Missing(), all}
}
