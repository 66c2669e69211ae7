package simtest

import (
	"maps"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/simtest/internal/testrun"
)

// A run can't start another one. So a run with suspect records only notes that it needs a reference (see promise.References). The
// runner then makes one, and repeats the run with it. Later runs of the same plan get it from the start.

// reversesFeeds reports whether this run is the reversed reference.
func (c *Cluster) reversesFeeds() bool {
	return c.attempt.References.Makes && len(c.attempt.References.Made) > 0
}

// lastOutputs is how long a reference waits for the further outputs of the last records.
const lastOutputs = 6 * time.Second

// keepReference follows the wait of a check.
func (e *Effects) keepReference(of promise.Records) {
	c := e.c
	if !c.attempt.References.Makes || e.topic == nil || c.hasHadFaults() {
		return
	}
	c.judge(c.runFor(lastOutputs))
	defer c.own()()
	found := e.guarantee(promise.AtLeastOnce, of).Check().Reference(c.saw)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seen.Compared.Reference == nil {
		c.seen.Compared.Reference = testrun.Reference{}
	}
	maps.Insert(found, maps.All(c.seen.Compared.Reference[e.name])) // of an earlier check with other records
	c.seen.Compared.Reference[e.name] = found
}

// compareOutputs completes a check of a topic. The caller owns the simulation.
func (e *Effects) compareOutputs(g *sequence.Guarantee) {
	b := &g.Base
	var references promise.References
	if first := xslices.Find(g.Run.Faults, func(f *promise.Fault) bool { return f.Own >= 0 && f.At > 0 }); first != nil {
		// The earlier half of the records before the first fault have all their outputs by then.
		early := xslices.Filter(b.Records, func(r promise.Record) bool { return r.At < time.Duration(first.At) })
		early = early[:len(early)/2]
		ids := map[string]bool{}
		for _, r := range early {
			ids[r.ID()] = true
		}
		b.Fanout = promise.LearnFanout(early, xslices.Filter(b.Effects, func(x promise.Effect) bool { return ids[x.ID] && x.At < time.Duration(first.At) }))
		references = e.reference
	}
	b.Compared = g.CompareOutputs(references)
}

// reference implements promise.References.
func (e *Effects) reference(reversed bool) promise.Reference {
	c, needs := e.c, 1
	if reversed {
		needs = 2
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Compared.Needs = max(c.seen.Compared.Needs, needs)
	if needs > len(c.attempt.References.Made) {
		return nil
	}
	return c.attempt.References.Made[needs-1][e.name]
}

// shortCounter returns a function that counts the records with only some of their outputs.
func (e *Effects) shortCounter(of promise.Records, p promise.Kind) func(all []promise.Effect) int {
	seen, short := 0, 0
	return func(all []promise.Effect) int {
		if len(all) != seen && len(all) > len(of) && e.topic != nil {
			defer e.c.own()()
			compared := e.guarantee(p, of).Base.Compared
			seen, short = len(all), xslices.Count(of, func(r promise.Record) bool { return compared.Lacks(r.ID()) })
		}
		return short
	}
}

const optionalOutput = "If it is optional, accept this warning. To require it, check a second Cluster.Topic whose id function matches only that output."

// noteOutputs adds the warnings and notes about a check that has passed. The caller owns the simulation.
func (c *Cluster) noteOutputs(b sequence.Comparison) {
	var disturbed time.Duration
	if s := c.situation; s != nil && !s.odd && len(s.Injections) > 0 {
		disturbed = s.Injections[0].Due
	}
	c.warn(b.Warnings(optionalOutput, b.Strays(), disturbed))
	notes := b.Notes("it has no fault-free run with the same records")
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Notes = append(c.seen.Notes, notes...)
}

// warn adds warnings to the run.
func (c *Cluster) warn(found []exits.Warning) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range found {
		(*exits.Told)(&c.seen.Warnings).Add(w)
	}
}
