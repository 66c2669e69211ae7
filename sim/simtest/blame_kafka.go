package simtest

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// stalledBy ends the function after a wait that a weakness has kept from ending.
func (c *Cluster) stalledBy(w *promise.Weakness, headline string) {
	where := c.where()
	key, why := testrun.KeyWith(w, where), report.Failure{Cause: w.Cause(), Should: w.Helps()}.Lines()
	c.mu.Lock()
	e := testrun.OwnMistake(where, c.log.Script.Tally)
	e.Known = string(w.Kind)
	c.noteMistake(key, e)
	c.mu.Unlock()
	c.failed(testrun.Failure{Key: key, At: c.now(), Text: where + ": " + headline + " [" + w.Name() + "]" + why.Below(),
		Pointers: why.Strings(), Codes: []string{e.Known}, Weakness: w})
	c.stop()
}

// blameKafka returns the weakness that keeps all the conditions from holding, or nil. The range of a condition from That is not known.
func (c *Cluster) blameKafka(unmet []Condition) (w *promise.Weakness) {
	defer c.own()()
	for _, x := range unmet {
		if x.blame == nil {
			return nil
		}
		own := x.blame(c)
		if own == nil {
			return nil
		} else if w == nil || !own.Unavoidable() {
			w = own
		}
	}
	return w
}

// impaired is Condition.blame for a wait for the replicas of some topics, or of all.
func impaired(topics ...string) func(*Cluster) *promise.Weakness {
	return func(c *Cluster) *promise.Weakness {
		return c.saw.Impairing(func(topic string, _ int) bool { return len(topics) == 0 || slices.Contains(topics, topic) })
	}
}

// withheld is Condition.blame for a wait for the acknowledged records of the group's topics.
func (g *GroupConsumer) withheld(c *Cluster) *promise.Weakness {
	var machines []string
	got := map[string]bool{}
	for _, m := range g.g.Members() {
		machines = append(machines, m.Name())
		for _, r := range deliveredRecords(m.Records()) {
			got[promise.Record.Place(promise.Record(r))] = true
		}
	}
	return c.saw.Withholding(xslices.Filter(c.acked(g.topics...), func(r promise.Record) bool { return !got[r.Place()] }), machines)
}

// noteWeaknesses keeps the weaknesses that have taken effect in the run. A failed assertion has no range, so the log only mentions them.
func (c *Cluster) noteWeaknesses(all []checks.Weakness) {
	affecting := promise.AffectingClients(all)
	c.seen.Weaknesses = xslices.Union(xslices.Map(affecting, func(w checks.Weakness) weakness.Kind { return w.Kind }))
	if len(affecting) > 0 && c.log.HasOwnFailure() && c.log.Fails[0].Told == nil {
		c.line("%s", promise.Unrelated(affecting))
	}
}
