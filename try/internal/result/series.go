package result

import (
	"trial/try/internal/load"
)

// The runs of a search send the same units, and differ only in their number. So one reference can serve many of them: it sends its last
// units one by one, and reads the result after each. That is a series. It can only show that a result is right. Any other result gets a
// reference of its own.

// A series has SeriesSteps results. Few runs send more than longestSeries units.
const SeriesSteps, longestSeries = 32, 160

// playSteps sends the steps of an errand, and returns the result after each.
func (c *Reader) playSteps(e Errand) (steps []Reading) {
	for _, s := range e.Steps {
		c.traffic.Resend(s)
		c.effects.Watch(e.Rests[0])
		steps = append(steps, c.readResult())
	}
	return steps
}

// ReferCheaply is Refer. It takes the reference from a series that has the result of this run, or else from a pair.
func (c *Comparer) ReferCheaply(e Errand) *Reference {
	x := c.fromSeries(e)
	if x == nil || len(c.Model.Compare(c.Got.Result, x.Last().Result)) > 0 {
		x = c.fromPair(e)
	}
	if x == nil {
		return c.Refer(e)
	}
	return x
}

// fromSeries returns the step of a series that has had the units of an errand, or nil.
func (c *Comparer) fromSeries(e Errand) *Reference {
	n := len(e.Sends)
	// With the longest rest, a step would cost as much as a reference.
	isWorthIt := len(c.w.Spec.Situations) > 0 && e.Rests[0] < c.longestRest() && 0 < n && n <= longestSeries
	if !isWorthIt {
		return nil
	}
	before := (n - 1) / SeriesSteps * SeriesSteps
	whole, series := e, e
	whole.Sends = load.Continued(c.w.Spec, e.Sends, before+SeriesSteps)
	if whole.Sends == nil {
		return nil
	}
	series.Sends, series.Steps = whole.Sends[:before], whole.Sends[before:]
	x, plain := c.Refer(series), c.Refer(whole)
	if !c.endAlike(x, plain) {
		return nil
	}
	return &Reference{Readings: []Reading{x.Steps[n-1-before]}, Answers: x.Answers}
}

// endAlike reports whether the pauses of a series have changed nothing, and the services have worked up to its end.
func (c *Comparer) endAlike(series, plain *Reference) bool {
	return plain.Err == nil && len(Alike(plain, series)) == 2 && plain.standsStill(c.Model) == nil &&
		len(c.Model.Compare(series.Steps[SeriesSteps-1].Result, plain.Last().Result)) == 0
}
