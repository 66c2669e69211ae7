package result

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

// A brief round compares its result before and after its last load. A pair is one reference for both comparisons: it sends that load,
// too. The confirmation of a difference uses no pair.

// ExpectLoad tells that the next comparison is followed by the whole load for some time, and by another comparison.
func (c *Reader) ExpectLoad(d time.Duration) { c.nextLoad = d }

// playSequel sends the last load of a pair, and returns the result after it.
func (c *Reader) playSequel(e Errand) Reading {
	c.traffic.SendFor(e.sequel)
	c.w.Accept(c.effects.Settle(false))
	c.effects.Watch(e.Rests[0])
	if !e.chatty {
		c.effects.AwaitSilence()
	}
	return c.readResult()
}

// fromPair returns the half of a pair that has had the units of an errand, or nil.
func (c *Comparer) fromPair(e Errand) *Reference {
	s := c.w.Spec
	if c.confirms || slices.ContainsFunc(s.Loads, func(l *spec.Load) bool { return l.HasTimes() || l.IsCommand() }) {
		return nil
	}
	for _, x := range c.pairs {
		if load.Same(load.Packed(s, x.Sends), e.Sends) {
			return &Reference{Readings: []Reading{x.Sequel}, Answers: x.Answers}
		}
	}
	hasLatest := slices.ContainsFunc(e.Sends, func(x load.Send) bool { return x.Number == c.traffic.Sent }) // the last load continues there
	if c.nextLoad == 0 || !hasLatest {
		return nil
	}
	e.sequel = c.nextLoad
	x := c.Refer(e)
	if x.Err != nil || x.standsStill(c.Model) != nil {
		return nil
	}
	c.pairs = xslices.AppendNew(c.pairs, x)
	return x
}
