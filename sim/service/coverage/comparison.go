package coverage

import (
	"slices"

	"trial/sim/service/promise"
)

// Comparison is a check of records and effects that has found no failure.
type Comparison struct {
	*promise.Check
	Excused promise.Records           // that need no effect
	InRound func(promise.Record) bool // nil if the run has only one round
	// WithoutIDs is the reason if no record has an id. It says how to select one.
	WithoutIDs string
}

// Reason says why nothing could have broken a promise.
type Reason = string

// The reasons of a Comparison.
const (
	NoEffect Reason = "it saw no output"
	EqualIDs Reason = "the ids of its records repeat, so earlier outputs would hide a loss"
	NoOrder  Reason = "no two of its records share a key and differ in their ids"

	NoRequestOrder Reason = "no request began after another one with the same key and a different id had succeeded"
)

// Round returns the account of the comparison, without its promise and its number. A record counts as checked only if a wrong
// effect of it could have been noticed.
func (c Comparison) Round() Round {
	x := Round{Status: Empty}
	oneEffectIsEnough := (c.Kind == promise.AtLeastOnce || c.Kind == promise.Within) && !c.Untimed // a row can get lost again
	ids, nameless := 0, 0
	for i, isFirst := range c.EachRecord() {
		in := c.Records[i]
		id := in.ID()
		switch {
		case c.InRound != nil && !c.InRound(in), slices.ContainsFunc(c.Excused, func(e promise.Record) bool { return e.ID() == id }):
		case id == "":
			nameless++
			x.Records.Unreadable++
		case !isFirst && oneEffectIsEnough:
			x.Records.Unreadable++
		default:
			x.Records.Checked++
		}
		if isFirst {
			ids++
		}
	}
	switch {
	case x.Records.Checked == 0 && nameless > 0:
		x.Status, x.Why = Unreadable, c.WithoutIDs
	case x.Records.Unreadable > 0 && (x.Records.Checked == 0 || ids == 1 && c.InRound == nil):
		x.Why = EqualIDs
	case x.Records.Checked == 0:
	case len(c.Effects) == 0:
		x.Why = NoEffect
	case c.Kind == promise.InOrderByKey && !c.HasOrder():
		x.Why = NoOrder
		if c.Records[0].IsRequest() {
			x.Why = NoRequestOrder
		}
	default:
		x.Status = Checked
		return x
	}
	x.Records = Records{Unreadable: x.Records.Checked + x.Records.Unreadable}
	return x
}
