package result

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/internal/xslices"
	"trial/sim/service/promise"
	"trial/try/internal/load"
	"trial/try/internal/result/compare"
	"trial/try/internal/spec"
)

// comparer compares the result of a run with those of its references.
type comparer struct {
	*Checker
	promise  *spec.Promise
	base     *baseline
	model    *compare.Model
	errand   Errand
	got      reading
	releases []compare.Result // of the new and the previous releases, after a rollout
}

// checkSameResult first compares with one cheap reference. A difference counts only if it outlasts the timeouts of the clients,
// and if three more references agree with each other about it.
func (c *Checker) checkSameResult(p *spec.Promise) {
	c.Enter("the result is compared")
	b := c.baseline(p)
	if b == nil {
		return
	}
	c.checkBaseline(p, b)
	if c.Over() || c.Rounds == 0 {
		return
	} else if c.effects.ExemptUntil(p) > 0 {
		c.Comparison.Extent = Excepted
		return
	}
	x := &comparer{Checker: c, promise: p, base: b, model: b.model}
	x.errand = Errand{Seed: c.Seed, sends: load.Packed(c.Spec, c.traffic.Sends()), rests: []time.Duration{b.rest}, chatty: b.chatty}
	if c.Rolled && c.Spec.HasPrevious() {
		known := x.learnReleases()
		if !known {
			return
		}
	}
	sent := c.Now()
	c.effects.Watch(b.rest)
	var differences []compare.Difference
	c.awaitResult(func() bool {
		x.got = c.readResult()
		differences = x.compare()
		return len(differences) == 0 && !x.mayReadMore()
	})
	if len(differences) > 0 && !c.Waiting.Hasty() && !c.Over() {
		differences = x.confirm(c.Now() - sent)
	}
	c.Comparison.noteUnread(p, x.got)
	if len(differences) > 0 && !c.Over() {
		x.report(differences)
	}
}

// learnReleases leaves out of the comparison what differs between the releases without faults. After a rollout, the result has parts
// of both. It reports whether both references have passed.
func (c *comparer) learnReleases() bool {
	previous := c.errand
	previous.Previous = true
	for _, e := range []Errand{c.errand, previous} {
		x := c.refer(e)
		if x.err != nil {
			c.Comparison.noteFailed(x.err)
			return false
		}
		c.releases = append(c.releases, x.last().Result)
	}
	c.model = compare.Learn(c.promise.Rules, c.base.origins, c.base.results, c.releases)
	c.Note("after a rollout, same-result compares only what both releases write alike")
	return true
}

// mayReadMore reports whether a database could not be read that can be read without faults.
func (c *comparer) mayReadMore() bool {
	return slices.ContainsFunc(c.got.unreadServices(), func(service string) bool {
		return c.base.sample.last().unread[service] == nil && !errors.Is(c.got.unread[service], replicatedError{})
	})
}

// compare compares with the reference of the errand, and notes how far that was possible.
func (c *comparer) compare() []compare.Difference {
	loose := c.traffic.Loose()
	most, told := c.refer(c.errand.without(loose.Numbers)), &c.Comparison
	if most.err != nil {
		told.noteFailed(most.err)
		return nil
	}
	of := func(x *Reference) compare.Result { return x.last().Without(c.got.unreadServices()) }
	told.Extent, told.Scopes = Whole, c.model.Scopes(most.last().Result)
	told.noteUnread(c.promise, most.last())
	told.noteStandstill(c.model, most)
	told.OnlyWithFaults = xslices.Filter(compare.Parts(c.got.Result), func(p compare.Part) bool { return p.Kind != compare.LastValues && most.last().Result[p] == nil })
	if len(loose.Numbers) > 0 && !c.traffic.HasOddInput() {
		return c.compareOthers(loose, most)
	}
	differences := c.model.Compare(c.got.Result, of(most))
	if len(differences) == 0 {
		return nil
	} else if c.traffic.HasOddInput() {
		told.Extent = Partly
		return xslices.Filter(differences, func(d compare.Difference) bool { return d.How == compare.Missing && d.Part.Kind != compare.Table })
	}
	doubtful := c.doubtful(most)
	if len(doubtful) == 0 {
		return differences
	}
	sure := c.errand.without(doubtful)
	least := c.refer(sure)
	if least.err != nil {
		told.noteFailed(least.err)
		return nil
	} else if len(c.model.Compare(c.got.Result, of(least))) == 0 && len(sure.sends) > 0 {
		return nil
	}
	told.Extent = Partly
	return c.model.CompareBetween(c.got.Result, of(least), of(most))
}

// doubtful returns the numbers of the units that may have all of their effects, some, or none: they got another answer than in the
// reference, or retention has deleted them, or a share group has archived them because of faults.
func (c *Checker) doubtful(ref *Reference) map[int]bool {
	b := &promise.Check{Kind: promise.AtLeastOnce, Records: c.traffic.Inputs().By(promise.Place)}
	c.Witness.Excuse(b, c.Faults)
	b.Broken()
	archived, _ := b.Excused()
	return c.traffic.Doubtful(ref.answers, func(x promise.Record) bool {
		return c.effects.HasExpired(x) || slices.ContainsFunc(archived, func(y promise.Record) bool { return promise.Place(x) == y.ID() })
	})
}

// confirm compares with a reference that has the times of this run, without what another order or another seed changes. The
// baseline has too short a load to show, for example, that the order decides who gets the last item in stock.
func (c *comparer) confirm(waited time.Duration) []compare.Difference {
	sends := c.traffic.Sends()
	c.errand.sends, c.errand.rests = sends, []time.Duration{max(waited, longestRest)}
	c.errand.jumps = c.jumps()
	differences := c.compare()
	runs := []*Reference{c.refer(c.errand)}
	others := []Errand{{Seed: c.Seed, future: 1, sends: load.Rushed(c.Spec, sends)}, {Seed: c.Seed + 1, sends: load.Packed(c.Spec, sends)}}
	for _, e := range append(c.skewedErrands(sends), others...) {
		if len(differences) == 0 {
			break
		}
		e.rests, e.chatty = []time.Duration{longestRest}, c.base.chatty
		runs = append(runs, c.refer(e))
		c.model = compare.Learn(c.promise.Rules, c.base.origins, c.base.results, c.releases, lastResults(alike(runs[0], runs[1:]...)))
		differences = c.compare()
	}
	return differences
}

// report ends the run with the difference that tells most.
func (c *comparer) report(all []compare.Difference) {
	const mostOthers = 3
	first := max(slices.IndexFunc(all, func(d compare.Difference) bool { return d.How == compare.Changed }), 0)
	d, hide := all[first], c.Spec.Hide
	f := c.failureOf(d, all)
	f.Subject = fmt.Sprint(d.Part, " ", d.How)
	ignore := d.Ignore()
	for i, other := range slices.Delete(all, first, first+1) {
		ignore = append(ignore, other.Ignore()...)
		if i < mostOthers {
			f.Also = append(f.Also, other.Text(hide))
		}
	}
	names := xslices.Map(xslices.Union(ignore), func(name string) string { return fmt.Sprintf("%q", name) })
	c.Note(fmt.Sprintf("if this rightly depends on order or on a timeout, write promises: [same-result: {ignore: [%s]}]", strings.Join(names, ", ")))
	c.FailWith(c.promise, f)
}

// failureOf returns the failure for d, one of all differences, with the story of the record behind it.
func (c *Checker) failureOf(d compare.Difference, all []compare.Difference) *promise.Failure {
	b := c.resultCheck(spec.SameResult)
	for _, x := range all {
		if x.Part.Kind == compare.Topic && x.How == compare.Missing {
			b.Lacking = append(b.Lacking, x.Part.Name)
		}
	}
	if d.Part.Kind == compare.Topic {
		b.Output = d.Part.Name
	}
	for _, name := range slices.Sorted(maps.Keys(c.stores)) {
		if d.Part.Kind == compare.Table && strings.HasPrefix(d.Part.Name, c.Machine(name).Service.Name+".") {
			b.Stores = append(b.Stores, name)
		}
	}
	b.Excess = d.Excess()
	b.Got, b.Want = d.Changes()
	return b.ExplainResult(c.Witness, c.Faults, d.Text(c.Spec.Hide), d.Words(), d.How == compare.Missing)
}
