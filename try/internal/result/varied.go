package result

import (
	"regexp"

	"trial/internal/xslices"
	"trial/try/internal/load"
	"trial/try/internal/result/compare"
	"trial/try/internal/spec"
)

// A reference that got a varied record would make the same mistake as the run. So references get ordinary records in the place of
// varied ones, or none, and the comparison is about the effects of the other records.

// without returns the errand without some units, by their numbers.
func (e Errand) without(numbers map[int]bool) Errand {
	e.sends = xslices.Filter(e.sends, func(s load.Send) bool { return !numbers[s.Number] })
	return e
}

// compareOthers compares the result of a run with loose units. least is its reference without them.
func (c *comparer) compareOthers(loose load.Loose, least *Reference) []compare.Difference {
	of := func(x *Reference) compare.Result { return x.last().Without(c.got.unreadServices()) }
	c.Comparison.Extent = Partly
	if doubtful := c.doubtful(least); len(doubtful) > 0 {
		least = c.refer(c.errand.without(loose.Numbers).without(doubtful))
	}
	if least.err != nil {
		c.Comparison.noteFailed(least.err)
		return nil
	}
	if len(c.model.CompareOthers(c.got.Result, of(least), of(least), loose.Words)) == 0 {
		return nil
	}
	most := c.refer(c.errand)
	if most.err != nil {
		c.Comparison.noteFailed(most.err)
		return nil
	}
	differences := c.model.CompareOthers(c.got.Result, of(least), of(most), loose.Words)
	if c.traffic.HasOptional() {
		return differences
	}
	return xslices.Filter(differences, func(d compare.Difference) bool { return d.How == compare.Missing }) // the situation may be required
}

var inputsWord = regexp.MustCompile(`\binputs\b`)

// isUndecided reports whether a statement depends on which optional records the services have skipped.
func (c *Checker) isUndecided(p *spec.Promise) bool {
	return p.Whole != nil && c.traffic.HasOptional() && inputsWord.MatchString(p.Whole.Text)
}
