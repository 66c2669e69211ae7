package simtest

import (
	"slices"
	"time"

	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/sim/bubble"
)

// The fault-free run of Live sends the whole workload, so it shows whether the first records of a topic have as many outputs as all
// later ones. Only then do the fault scenarios count that topic's outputs. They get its name with their input, so replay lines have it.

// lastOutputs is how long the fault-free run waits for the further outputs of the last records.
const lastOutputs = 6 * time.Second

// firstRecords returns the earlier half of those before a time. Their outputs are complete by then.
func firstRecords(of promise.Records, before time.Duration) promise.Records {
	early := xslices.Filter(of, func(r promise.Record) bool { return r.At < before })
	return early[:len(early)/2]
}

// fanout returns how many outputs the records need in this run.
func (e *Effects) fanout(of promise.Records) promise.Fanout {
	c := e.c
	if e.topic == nil || c.live == nil || !slices.Contains(c.live.counted, e.name) {
		return promise.Fanout{}
	}
	c.mu.Lock()
	first := xslices.Find(c.script.story, func(f *promise.Fault) bool { return f.Own >= 0 && f.At > 0 })
	c.mu.Unlock()
	if first == nil {
		return promise.Fanout{}
	}
	before := time.Duration(first.At)
	return promise.LearnFanout(e.name, firstRecords(of, before), xslices.Filter(e.all(), func(x promise.Effect) bool { return x.At < before }))
}

// shortCounter returns a function that counts the records with only some of their outputs.
func (e *Effects) shortCounter(of promise.Records, p promise.Kind) func(all []promise.Effect) int {
	var f promise.Fanout
	if p == promise.AtLeastOnce {
		f = e.fanout(of)
	}
	seen, short := 0, 0
	return func(all []promise.Effect) int {
		if len(all) != seen {
			seen, short = len(all), len(f.Short(of, all))
		}
		return short
	}
}

// measureFanout follows a check of the fault-free run that allows several outputs.
func (e *Effects) measureFanout(of promise.Records) {
	c := e.c
	if e.topic == nil || c.live == nil || c.situation != nil || c.hasHadFaults() || len(e.all()) <= len(of) {
		return
	}
	c.judge(c.runFor(lastOutputs))
	all := e.all()
	f := promise.LearnFanout(e.name, of, all)
	// A scenario learns from a part of the records, which may lack the variety that shows a rule.
	first := promise.LearnFanout(e.name, of[:min(len(of), promise.LeastSample)], all)
	if f.Several() && len(first.Short(of, all)) == 0 {
		c.live.fansOut = xslices.AppendNew(c.live.fansOut, e.name)
		if f.Unchecked == "" && first.Needs(of, all) < f.Needs(of, all) {
			f.Unchecked = "the first records have fewer outputs in " + e.name + " than some later ones, so Trial may not require each of them"
		}
	} else if f.Several() {
		f.Unchecked = "the first records have more outputs in " + e.name + " than some later ones, so Trial requires only one"
	}
	c.live.uncounted = xslices.Union(c.live.uncounted, xslices.Filter([]string{f.Unchecked}, func(text string) bool { return text != "" }))
}

// noteDuplicates adds the warnings about a check that has passed. The caller owns the simulation.
func (c *Cluster) noteDuplicates(b *promise.Check) {
	if c.live == nil || len(b.Records) == 0 { // the tap does not see simulated clients
		return
	}
	var d rounds.Disturbances
	for _, s := range c.hosted() {
		d.Exits = append(d.Exits, xslices.Map(s.Exits(), func(x bubble.Exit) time.Duration { return x.At })...)
	}
	c.mu.Lock()
	d.Faults = slices.Clone(c.faultLog)
	c.mu.Unlock()
	found := d.Duplicates(b, c.saw, c.db.committed())
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range found {
		(*exits.Told)(&c.seen.Repaired.Outputs).Add(w)
	}
}

// adoptFanout makes the fault scenarios count outputs.
func (x *executor) adoptFanout(s *survey) {
	x.base.counted = s.FansOut
	x.later(func() {
		x.t.Helper()
		for _, text := range s.Uncounted {
			x.t.Log("note:   " + text)
		}
	})
}
