package result

import (
	"errors"
	"maps"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/compare"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/checker"
	"trial/try/internal/load"
	"trial/try/internal/ruling"
)

// Comparer compares the result of a run with those of its references.
type Comparer struct {
	*Reader
	promise  *spec.Promise
	base     *baseline
	Model    *compare.Model
	errand   Errand
	Got      Reading
	releases []compare.Result    // of the new and the previous releases, after a rollout
	gaps     []verdict.Shortfall // about the databases that were not read
	confirms bool                // a difference
	ruling   ruling.Ruling
}

// CheckSameResult checks that promise for the load so far, if the spec has it.
func (c *Reader) CheckSameResult() ruling.Ruling {
	p := c.w.Spec.SameResult()
	if p == nil || c.w.Over() {
		return ruling.Ruling{}
	}
	c.w.Enter("the result is compared")
	b, err := c.baseline(p)
	if err != nil {
		return ruling.Ruling{Failure: ruling.NotWorking(ruling.NoResult, c.w.OnTrial(), "a run without faults has failed, so there is no result to compare with: %v", err)}
	}
	sample := b.sample.Last()
	x := &Comparer{Reader: c, promise: p, base: b, Model: b.model, gaps: append(sample.gaps(p), c.unknownStores(p)...)}
	c.Comparison.Scopes = b.model.Scopes(sample.Result)
	x.ruling = checker.Comparable(c.effects.Observe(), p, checker.Sample{Model: b.model, Before: b.sample.before.Result, After: sample.Result,
		Answers: b.sample.Answers, Unread: coverage.Texts(x.gaps), Standstill: b.sample.standsStill(b.model)})
	if x.ruling.Failed() || c.w.Over() {
		return x.ruling
	}
	compared := x.await()
	c.nextLoad = 0
	if len(x.gaps) > 0 && compared.Status.Held() {
		compared.Status, compared.Why = coverage.Unreadable, x.gaps[0].Text
	}
	v := ruling.Ruling{Gaps: x.gaps}
	v.Add(x.ruling)
	v.Add(compared.Ruling(c.effects.Observe(), p, c.traffic.Inputs(), c.storesByService()))
	return v
}

func (c *Reader) storesByService() map[string][]string {
	all := map[string][]string{}
	for _, machine := range slices.Sorted(maps.Keys(c.stores)) {
		name := c.w.Machine(machine).Service.Name
		all[name] = append(all[name], machine)
	}
	return all
}

// await first compares with one cheap reference. A difference counts only if it outlasts the timeouts of the clients,
// and if three more references agree with each other about it.
func (c *Comparer) await() (compared checker.Compared) {
	if c.w.Round() == 0 { // the baseline has compared the runs without faults
		return checker.Compared{Status: coverage.Checked}
	} else if c.effects.Observe().SuspendedUntil(c.promise) > 0 {
		return checker.Compared{Status: coverage.Suspended, Why: checker.WhySuspended}
	}
	c.errand = Errand{Seed: c.w.Seed, Sends: load.Packed(c.w.Spec, c.traffic.Sends()), Rests: []time.Duration{c.base.rest}, chatty: c.base.chatty}
	if c.w.Rolled() && c.w.Spec.HasPrevious() {
		err := c.learnReleases()
		if err != nil {
			return checker.Uncompared(err)
		}
	}
	sent := c.w.Now()
	c.effects.Watch(c.base.rest)
	c.awaitResult(func() bool {
		c.Got = c.readResult()
		compared = c.compare()
		return len(compared.Differences) == 0 && !c.mayReadMore()
	})
	if len(compared.Differences) > 0 && !c.w.Waiting.Hasty() && !c.w.Over() {
		compared = c.confirm(c.w.Now() - sent)
	}
	c.gaps = append(c.gaps, c.Got.gaps(c.promise)...)
	return compared
}

// learnReleases leaves out of the comparison what differs between the releases without faults. After a rollout, the result has parts
// of both. It returns the error of a reference.
func (c *Comparer) learnReleases() error {
	previous := c.errand
	previous.Previous = true
	for _, e := range []Errand{c.errand, previous} {
		x := c.Refer(e)
		if x.Err != nil {
			return x.Err
		}
		c.releases = append(c.releases, x.Last().Result)
	}
	c.Model = compare.Learn(c.promise.Rules, c.base.origins, c.base.results, c.releases)
	c.ruling.Notes = append(c.ruling.Notes, verdict.Notef("rollout-compared", "after a rollout, same-result compares only the values on which both releases agree"))
	return nil
}

// mayReadMore reports whether a database could not be read that can be read without faults.
func (c *Comparer) mayReadMore() bool {
	return slices.ContainsFunc(c.Got.unreadServices(), func(service string) bool {
		return c.base.sample.Last().unread[service] == nil && !errors.Is(c.Got.unread[service], replicatedError{})
	})
}

// compare hands the result and the references of the errand to the checker.
func (c *Comparer) compare() checker.Compared {
	loose := c.traffic.Loose()
	most := c.ReferCheaply(c.errand.without(loose.Numbers))
	if most.Err == nil {
		c.noteScope(most)
	}
	return checker.SameResult(checker.Results{Model: c.Model, Got: c.Got.Result, Without: c.referWithout, Loose: loose.Numbers, LooseWords: loose.Words,
		HasOddInput: c.traffic.HasOddInput(), HasOptional: c.traffic.HasOptional()})
}

// noteScope notes what a comparison with a reference covers.
func (c *Comparer) noteScope(x *Reference) {
	want := x.Last()
	c.Comparison.Scopes = c.Model.Scopes(want.Result)
	c.Comparison.OnlyWithFaults = xslices.Filter(compare.Parts(c.Got.Result), func(p compare.Part) bool { return p.Kind != compare.LastValues && want.Result[p] == nil })
	c.gaps = append(c.gaps, want.gaps(c.promise)...)
	c.ruling.Gaps = append(c.ruling.Gaps, x.standsStill(c.Model)...)
}

func (c *Comparer) referWithout(left ...checker.Units) checker.Reference {
	e := c.errand
	for _, numbers := range left {
		e = e.without(numbers)
	}
	x := c.ReferCheaply(e)
	if x.Err != nil {
		return checker.Reference{Err: x.Err}
	}
	return checker.Reference{Result: x.Last().Without(c.Got.unreadServices()), Sent: len(e.Sends), Doubtful: func() checker.Units { return c.doubtful(x) }}
}

// doubtful returns the numbers of the units that may have all of their effects, some, or none: they got another answer than in the
// reference, or retention has deleted them, or a share group has archived them because of faults.
func (c *Reader) doubtful(ref *Reference) map[int]bool {
	b := &promise.Check{Kind: promise.AtLeastOnce, Records: c.traffic.Inputs().By(promise.Record.Place)}
	c.w.Witness.Excuse(b, c.w.Faults())
	b.Broken()
	archived, _ := b.Excused()
	return c.traffic.Doubtful(ref.Answers, func(x promise.Record) bool {
		return c.effects.HasExpired(x) || slices.ContainsFunc(archived, func(y promise.Record) bool { return x.Place() == y.ID() })
	})
}

// confirm compares with a reference that has the times of this run, without what another order or another seed changes. The
// baseline has too short a load to show, for example, that the order decides who gets the last item in stock.
func (c *Comparer) confirm(waited time.Duration) checker.Compared {
	sends := c.traffic.Sends()
	c.errand.Sends, c.errand.Rests = sends, []time.Duration{max(waited, c.longestRest())}
	c.errand.jumps, c.confirms = c.jumps(), true
	compared := c.compare()
	runs := []*Reference{c.Refer(c.errand)}
	others := []Errand{{Seed: c.w.Seed, future: 1, Sends: load.Rushed(c.w.Spec, sends)}, {Seed: c.w.Seed + 1, Sends: load.Packed(c.w.Spec, sends)}}
	for _, e := range append(c.skewedErrands(sends), others...) {
		if len(compared.Differences) == 0 {
			break
		}
		e.Rests, e.chatty = []time.Duration{c.longestRest()}, c.base.chatty
		runs = append(runs, c.Refer(e))
		c.Model = compare.Learn(c.promise.Rules, c.base.origins, c.base.results, c.releases, lastResults(Alike(runs[0], runs[1:]...)))
		compared = c.compare()
	}
	return compared
}
