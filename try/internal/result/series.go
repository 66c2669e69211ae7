package result

import (
	"trial/try/internal/load"
)

// The runs of a search send the same units, and differ only in their number. So one reference can serve many of them: it sends its last
// units one by one, and reads the result after each. That is a series. It can only show that a result is right. Any other result gets a
// reference of its own.

// A series has seriesSteps results. Few runs send more than longestSeries units.
const seriesSteps, longestSeries = 32, 160

// playSteps sends the steps of an errand, and returns the result after each.
func (c *Reader) playSteps(e Errand) (steps []reading) {
	for _, s := range e.steps {
		c.traffic.Resend(s)
		c.effects.Watch(e.rests[0])
		steps = append(steps, c.readResult())
	}
	return steps
}

// referCheaply is refer. It takes the reference from a series that has the result of this run, or else from a pair.
func (c *comparer) referCheaply(e Errand) *Reference {
	x := c.fromSeries(e)
	if x == nil || len(c.model.Compare(c.got.Result, x.last().Result)) > 0 {
		x = c.fromPair(e)
	}
	if x == nil {
		return c.refer(e)
	}
	return x
}

// fromSeries returns the step of a series that has had the units of an errand, or nil.
func (c *comparer) fromSeries(e Errand) *Reference {
	n := len(e.sends)
	// With the longest rest, a step would cost as much as a reference.
	isWorthIt := len(c.w.Spec.Situations) > 0 && e.rests[0] < c.longestRest() && 0 < n && n <= longestSeries
	if !isWorthIt {
		return nil
	}
	before := (n - 1) / seriesSteps * seriesSteps
	whole, series := e, e
	whole.sends = load.Continued(c.w.Spec, e.sends, before+seriesSteps)
	if whole.sends == nil {
		return nil
	}
	series.sends, series.steps = whole.sends[:before], whole.sends[before:]
	x, plain := c.refer(series), c.refer(whole)
	if !c.endAlike(x, plain) {
		return nil
	}
	return &Reference{readings: []reading{x.steps[n-1-before]}, answers: x.answers}
}

// endAlike reports whether the pauses of a series have changed nothing, and the services have worked up to its end.
func (c *comparer) endAlike(series, plain *Reference) bool {
	return plain.err == nil && len(alike(plain, series)) == 2 && plain.standsStill(c.model) == nil &&
		len(c.model.Compare(series.steps[seriesSteps-1].Result, plain.last().Result)) == 0
}
