package result

import (
	"maps"
	"slices"
	"sync"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/compare"
	"trial/sim/service/spec"
	"trial/try/internal/load"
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

// longestRest has two commits of Kafka Streams, a job that runs each minute, or the next write of a slower service.
func (c *Reader) longestRest() time.Duration {
	return max(70*time.Second, c.w.Witness.Pace.NextWrite())
}

// baseline returns that of the trial. The error says why its first run has failed.
func (c *Reader) baseline(p *spec.Promise) (*baseline, error) {
	kept := &c.refs.baseline
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.baseline == nil || !kept.epoch.Equal(c.w.Epoch) {
		b, err := c.measureBaseline(p)
		if err != nil || c.w.Over() {
			return b, err
		}
		kept.baseline, kept.epoch = b, c.w.Epoch
	}
	return kept.baseline, nil
}

func (c *Reader) measureBaseline(p *spec.Promise) (*baseline, error) {
	rests := []time.Duration{3 * time.Second, 15 * time.Second, c.longestRest()}
	sample := c.Refer(Errand{Seed: 1, sample: true, Rests: rests, chatty: true})
	if sample.Err != nil {
		return nil, sample.Err
	}
	runs := Alike(sample,
		c.Refer(Errand{Seed: 2, Sends: load.Slowed(sample.Sends), Rests: rests, chatty: true}),
		c.Refer(Errand{Seed: 1, future: 1, Sends: load.Rushed(c.w.Spec, sample.Sends), Rests: rests, chatty: true}))
	b := &baseline{sample: sample, results: lastResults(runs), rest: c.longestRest()}
	if len(runs) == baselineRuns { // fewer do not show that an id is random
		b.origins = c.traceOrigins(p, b)
	}
	b.model = compare.Learn(p.Rules, b.origins, b.results)
	b.chatty = slices.ContainsFunc(runs, func(x *Reference) bool { return x.Chatty })
	for i, rest := range rests {
		if !slices.ContainsFunc(runs, func(x *Reference) bool { return len(b.model.Compare(x.Readings[i].Result, x.Last().Result)) > 0 }) {
			b.rest = min(2*rest, c.longestRest())
			break
		}
	}
	return b, nil
}

// baselineRuns is the number of runs that get the whole sample.
const baselineRuns = 3

// traceOrigins finds out which fields are generated. If the inputs leave a doubt, a further run gets only the later half of the sample.
func (c *Reader) traceOrigins(p *spec.Promise, b *baseline) compare.Origins {
	sample := b.sample
	origins := compare.Trace(sample.inputs, sample.Last().Result, nil)
	if !compare.Learn(p.Rules, origins, b.results).HasDoubts() {
		return origins
	}
	early := map[int]bool{}
	for _, s := range sample.Sends[:(len(sample.Sends)+1)/2] {
		early[s.Number] = true
	}
	thinned := c.Refer(Errand{Seed: 1, Sends: sample.Sends, Rests: []time.Duration{c.longestRest()}, chatty: true}.without(early))
	if thinned.Err != nil {
		return origins
	}
	return compare.Trace(sample.inputs, sample.Last().Result, thinned.Last().Result)
}

// Alike returns a reference, and the others whose load was accepted in the same way.
func Alike(first *Reference, others ...*Reference) []*Reference {
	return append([]*Reference{first}, xslices.Filter(others, func(x *Reference) bool { return x.Err == nil && maps.Equal(x.Answers, first.Answers) })...)
}

func lastResults(runs []*Reference) []compare.Result {
	return xslices.Map(runs, func(x *Reference) compare.Result { return x.Last().Result })
}
