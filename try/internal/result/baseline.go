package result

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/try/internal/load"
	"trial/try/internal/result/compare"
	"trial/try/internal/spec"
)

// baseline is what three runs without faults show about the result: what varies anyway, and how long it takes.
type baseline struct {
	sample  *Reference
	results []compare.Result
	origins compare.Origins
	model   *compare.Model
	rest    time.Duration // after the load, until the result is complete
	chatty  bool
}

// keptBaseline is that of a trial. It does not depend on the seed of a run.
type keptBaseline struct {
	mu    sync.Mutex
	epoch time.Time
	*baseline
}

// longestRest has two commits of Kafka Streams, or a job that runs each minute.
const longestRest = 70 * time.Second

// baseline returns that of the trial, or nil if the run is over.
func (c *Checker) baseline(p *spec.Promise) *baseline {
	kept := &c.refs.baseline
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.baseline == nil || !kept.epoch.Equal(c.Epoch) {
		b := c.measureBaseline(p)
		if c.Over() {
			return nil
		}
		kept.baseline, kept.epoch = b, c.Epoch
	}
	return kept.baseline
}

func (c *Checker) measureBaseline(p *spec.Promise) *baseline {
	rests := []time.Duration{3 * time.Second, 15 * time.Second, longestRest}
	sample := c.refer(Errand{Seed: 1, sample: true, rests: rests, chatty: true})
	if sample.err != nil {
		c.Broken(c.OnTrial(), "a run without faults has failed, so there is no result to compare with: %v", sample.err)
		return nil
	}
	runs := alike(sample,
		c.refer(Errand{Seed: 2, sends: load.Slowed(sample.sends), rests: rests, chatty: true}),
		c.refer(Errand{Seed: 1, future: 1, sends: load.Rushed(c.Spec, sample.sends), rests: rests, chatty: true}))
	b := &baseline{sample: sample, results: lastResults(runs), rest: longestRest}
	if len(runs) == baselineRuns { // fewer do not show that an id is random
		b.origins = c.traceOrigins(p, b)
	}
	b.model = compare.Learn(p.Rules, b.origins, b.results)
	b.chatty = slices.ContainsFunc(runs, func(x *Reference) bool { return x.chatty })
	for i, rest := range rests {
		if !slices.ContainsFunc(runs, func(x *Reference) bool { return len(b.model.Compare(x.readings[i].Result, x.last().Result)) > 0 }) {
			b.rest = min(2*rest, longestRest)
			break
		}
	}
	return b
}

// baselineRuns is the number of runs that get the whole sample.
const baselineRuns = 3

// traceOrigins finds out which fields are generated. If the inputs leave a doubt, a further run gets only the later half of the sample.
func (c *Checker) traceOrigins(p *spec.Promise, b *baseline) compare.Origins {
	sample := b.sample
	origins := compare.Trace(sample.inputs, sample.last().Result, nil)
	if !compare.Learn(p.Rules, origins, b.results).HasDoubts() {
		return origins
	}
	early := map[int]bool{}
	for _, s := range sample.sends[:(len(sample.sends)+1)/2] {
		early[s.Number] = true
	}
	thinned := c.refer(Errand{Seed: 1, sends: sample.sends, rests: []time.Duration{longestRest}, chatty: true}.without(early))
	if thinned.err != nil {
		return origins
	}
	return compare.Trace(sample.inputs, sample.last().Result, thinned.last().Result)
}

// alike returns a reference, and the others whose load was accepted in the same way.
func alike(first *Reference, others ...*Reference) []*Reference {
	return append([]*Reference{first}, xslices.Filter(others, func(x *Reference) bool { return x.err == nil && maps.Equal(x.answers, first.answers) })...)
}

func lastResults(runs []*Reference) []compare.Result {
	return xslices.Map(runs, func(x *Reference) compare.Result { return x.last().Result })
}

// checkBaseline ends the run if there is nothing to compare, and notes what is not compared.
func (c *Checker) checkBaseline(p *spec.Promise, b *baseline) {
	last, told := b.sample.last(), &c.Comparison
	told.noteUnread(p, last)
	c.noteUnknownStores(p)
	told.Scopes = b.model.Scopes(last.Result)
	switch {
	case len(b.sample.answers) > 0 && !slices.Contains(slices.Collect(maps.Values(b.sample.answers)), ""):
		c.Broken(c.OnTrial(), "nothing of the load was accepted. The first result: %s", b.sample.answers[1])
	case len(last.Result) == 0 && len(told.Gaps) > 0:
		c.Broken(c.OnTrial(), "there is no result to compare: %s. Give same-result a command that prints the rows, with rows: and on:", strings.Join(told.Gaps, "; "))
	case len(last.Result) == 0:
		c.Broken(c.OnTrial(), "there is no result to compare: no record in a topic, no call of the endpoint, and no row in a database. %s",
			c.Activity(&spec.Promise{From: c.Spec.Loads[0].Source()}))
	case len(b.model.Compare(b.sample.before.Result, last.Result)) == 0:
		told.Gaps = append(told.Gaps, "after its first records the load changes nothing that is compared")
	default:
		told.noteStandstill(b.model, b.sample)
	}
	for _, name := range p.Rules.Ignore {
		means := func(s compare.Scope) bool {
			return slices.ContainsFunc(append([]string{""}, s.LeftOut...), func(field string) bool { return compare.Names(name, s.Part, field) })
		}
		if !slices.ContainsFunc(told.Scopes, means) && last.unread[name] == nil && c.Spec.Service(name) == nil {
			parts := xslices.Union(xslices.Map(told.Scopes, func(s compare.Scope) string { return s.Part.Name }))
			c.Note(fmt.Sprintf("%s: ignore: %s names nothing in the result without faults, which has %s", p.Place, name, phrase.List(parts, "and")))
		}
	}
}
