package view

import (
	"slices"

	"trial/engine"
)

// Lent is the memory for the facts that each batch causes. Pointers to these facts are an
// engine.LentFact.
type Lent struct {
	Appended        Appended
	FetchServed     FetchServed
	FollowerFetched FollowerFetched
	FetchApplied    FetchApplied
	HWMoved         HWMoved
	ProduceAcked    ProduceAcked
}

// Copy implements engine.LentFact.
func (f *Appended) Copy() engine.Fact { return *f }

// Copy implements engine.LentFact.
func (f *FetchServed) Copy() engine.Fact { return *f }

// Copy implements engine.LentFact.
func (f *FollowerFetched) Copy() engine.Fact { return *f }

// Copy implements engine.LentFact.
func (f *FetchApplied) Copy() engine.Fact { return *f }

// Copy implements engine.LentFact.
func (f *HWMoved) Copy() engine.Fact {
	c := *f
	c.MaximalISR = slices.Clone(f.MaximalISR)
	return c
}

// Copy implements engine.LentFact.
func (f *ProduceAcked) Copy() engine.Fact {
	c := *f
	c.MaximalISR = slices.Clone(f.MaximalISR)
	return c
}
