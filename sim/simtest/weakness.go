package simtest

import (
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/engine/kafka/weakness"
	"trial/internal/report"
	"trial/internal/service/baseline"
	"trial/internal/service/identity"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// A check that fails inside the range of one of Kafka's weaknesses names it (see promise.Weakness). If only random faults have reached
// a weakness that no design avoids, the run is a finding about Kafka: it gives a warning, and doesn't count as a pass.

// weaknessKey begins the key of such a failure, so that shrinking never turns a bug of the service into it.
const weaknessKey = "weakness "

func keyWith(w *promise.Weakness, key string) string {
	if w == nil {
		return key
	}
	return weaknessKey + string(w.Kind) + " " + key
}

func isKafkas(f failure) bool { return strings.HasPrefix(f.key, weaknessKey) }

// placeOf returns the index at which a new failure belongs. Those of Kafka come last, so that they hide no other one. The caller holds c.mu.
func (c *Cluster) placeOf(key string) int {
	if i := slices.IndexFunc(c.fails, isKafkas); i >= 0 && !isKafkas(failure{key: key}) {
		return i
	}
	return len(c.fails)
}

// hasOwnFailure reports whether the run has a failure for which Kafka is not to blame.
func (c *Cluster) hasOwnFailure() bool { return c.placeOf("") > 0 }

// stalledBy ends the function after a wait that a weakness has kept from ending.
func (c *Cluster) stalledBy(w *promise.Weakness, headline string) {
	where := c.where()
	key, text := keyWith(w, where), where+": "+headline+" ["+w.Name()+"]"+promise.Labelled("cause", w.Cause())+promise.Labelled("fix", w.Helps())
	c.mu.Lock()
	e := ownMistake(where, c.script.tally)
	e.Known = string(w.Kind)
	c.noteMistake(key, e)
	c.noteBrief(text, brief{Codes: []string{e.Known}, Weakness: w})
	c.mu.Unlock()
	c.failed(failure{key, c.now(), text})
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
	if len(affecting) > 0 && c.hasOwnFailure() && c.seen.Briefs[c.fails[0].text].Told == nil {
		c.line("%s", promise.Unrelated(affecting))
	}
}

// isFinding reports whether a failed run is only a finding about Kafka. To learn whether the test's own faults reach the weakness, it
// calls run for the attempt without its random faults.
func (r *runner) isFinding(a attempt, o *outcome, run func(attempt) outcome) bool {
	blamed := xslices.Map(o.fails, func(f failure) *promise.Weakness { return o.Briefs[f.text].Weakness })
	isOther := func(w *promise.Weakness) bool { return !w.Unavoidable() || r.cfg.WantCode == string(w.Kind) }
	if len(blamed) == 0 || slices.ContainsFunc(blamed, isOther) || len(a.plan.Faults)+len(a.round) == 0 {
		return false
	}
	written, err := r.cfg.planWith(a.plan.Seed, func(p *plan.Plan) { p.Faults = nil }) // Config.Plan may add faults
	if err != nil {
		return false
	}
	a.plan.Faults, a.round, a.window, a.tolerance = written.Faults, nil, nil, nil
	control := run(a)
	return control.result.Virtual > 0 && !slices.ContainsFunc(blamed, func(w *promise.Weakness) bool { return slices.Contains(control.Weaknesses, w.Kind) })
}

// tellFinding reports such a run of the search. Shrinking takes long, so only a strict test, which fails anyway, shrinks its first one.
func (x *executor) tellFinding(t testing.TB, judged *search.Outcome) {
	t.Helper()
	in, o := ranOf(judged).in, &ranOf(judged).outcome
	isFirst := !slices.ContainsFunc(x.warnings, isAboutKafka)
	if isFirst && x.cfg.Strict && !in.final && x.cfg.ShrinkRuns > 0 && x.repeats() {
		if small, again, _ := x.shrink(judged, x.repeatWhole); again != nil && again.key() == o.key() {
			in.attempt, o = small, again
		}
	}
	x.skip = x.warnOfFailed(t, in, o, x.warningOfFinding(in, o))
}

// warningOfFinding returns the warning for a run for which isFinding holds.
func (r *runner) warningOfFinding(in input, o *outcome) report.Warning {
	kind := string(o.Briefs[o.fails[0].text].Weakness.Kind)
	return r.warningOf(in, o, report.Cause{Code: kind, Known: kind}, identity.NoHarmShown)
}

func isAboutKafka(w report.Warning) bool { return baseline.Entry{Known: w.Known}.IsWeakness() }
