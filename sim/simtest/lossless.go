package simtest

import (
	"cmp"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/service/promise"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// losslessKey is the key of a run in which the brokers have lost records without violating a rule.
const losslessKey = "lossless"

// permittedLoss follows the number of lost records in the text of that failure, if a setting is to blame.
const permittedLoss = ", as the configuration permits"

// riskCode turns an unsafe setting into its code: acks=1 into acks-1, and min.insync.replicas=1 into min-insync-replicas-1.
var riskCode = strings.NewReplacer(".", "-", "=", "-", " ", "-")

// durability is what a run shows about the safety of its acknowledged records.
type durability struct {
	Margin run.Margin
	Risks  []run.Risk
	Lost   bool // records of clients or of coordinators
	Aimed  bool // the run has also passed with a power failure at its margin
}

// judgeLosses fails a run that has violated no rule, but has lost records. Without Config.Lossless it reports them only as a
// possible cause of another failure.
func (c *Cluster) judgeLosses(r *run.Result) {
	if c.cfg.Lossless && r.Plan.Mode != plan.Lossless { // in that mode, the run has done it
		r.CountWithheldAsLost()
	}
	text, permitted := "", ""
	if slices.ContainsFunc(r.Risks, func(risk run.Risk) bool { return run.Allows(risk, r) }) {
		permitted = permittedLoss
	}
	switch hasFailed := c.hasOwnFailure(); {
	case r.OutsideModel:
		c.fails, c.seen.Claims, c.seen.Broken, c.seen.Unchecked = nil, nil, "", true
		c.line("this run is not checked: a random crash overlapped another unclean shutdown, such as one of the test, and Kafka may then lose records")
		return
	case r.Lost > 0 && (c.cfg.Lossless || hasFailed || r.First() == run.LossRule):
		text = r.LostText() + permitted
		if len(r.Losses) > 0 {
			text += ": " + c.named(r.Losses[0].Sentence)
		}
	case r.CoordinatorLoss() != "" && (c.cfg.Lossless || r.First() == run.LossRule):
		text = r.CoordinatorLoss() + permitted
		if permitted != "" {
			text += "\n  Topic.Set doesn't apply to internal topics, so use Config.Set"
		}
	default:
		return
	}
	c.seen.LossCodes = []string{string(promise.Lost)}
	for _, risk := range r.Risks {
		if run.Allows(risk, r) { // a test must not be able to expect the others
			text += "\n  unsafe: " + risk.String()
			c.seen.LossCodes = xslices.AppendNew(c.seen.LossCodes, riskCode.Replace(risk.Setting))
		} else {
			c.line("also unsafe, but not the cause of this loss: %v", risk)
		}
	}
	loss, i := failure{losslessKey, clock.Instant(r.Virtual), text}, len(c.fails)
	if c.cfg.Lossless && r.Lost > 0 && c.seen.Broken != "" { // a check of outputs cannot hold without these records
		i = 0
	}
	c.fails = slices.Insert(c.fails, i, loss)
}

// followsLoss reports whether the failure with an index is a check of outputs in a run that has lost their input.
func (o *outcome) followsLoss(i int) bool { return i == 1 && o.key() == losslessKey && o.Broken != "" }

// aimed adds a power failure to an attempt that has passed, at the instant when a record had the fewest copies. One crash cannot lose
// a record that a safe configuration keeps on two brokers, so it does that only for a sample of such runs.
func (r *runner) aimed(a attempt, o *outcome, isSample bool) (attempt, bool) {
	d := o.Durability
	isDue := isSample || d.Margin.Copies == 1
	if !a.aims || r.isSingle || !isDue || a.plan.Mode != plan.Lossless || o.key() != "" || o.skipped || !r.repeats() {
		return a, false
	}
	var ok bool
	a.plan, ok = run.Aim(a.plan, d.Margin)
	a.aims = false
	return a, ok
}

// followUp returns the run that must pass, too, after one that has passed.
func (x *executor) followUp(first *ran) (next *ran, ok bool) {
	in := first.in
	in.twice = false
	in.attempt, ok = x.aimed(in.attempt, &first.outcome, first.in.twice || in.aimsAtMargin || in.want == "" && len(first.Durability.Risks) > 0)
	return &ran{in: in}, ok && first.differs == ""
}

// takeFollowUp reports whether the run that has followed a pass replaces it. Otherwise it adds that run to the pass.
func (o *outcome) takeFollowUp(next *outcome) (replaces bool) {
	if next.key() != "" {
		return next.key() != clientLock
	}
	if m := next.Durability.Margin; m.Copies > 0 {
		o.Durability.Aimed, o.Durability.Margin.Copies = true, min(o.Durability.Margin.Copies, m.Copies)
	}
	return false
}

// durabilityTotals sums up the runs that have passed.
type durabilityTotals struct {
	copies int // the fewest; 0 if they are not known
	aimed  int // runs
	risks  []run.Risk
}

func (t *durabilityTotals) add(d durability) {
	if n := d.Margin.Copies; n > 0 {
		t.copies = min(cmp.Or(t.copies, n), n)
	}
	if d.Aimed {
		t.aimed++
	}
	for _, risk := range d.Risks {
		xslices.FindOrAdd(&t.risks, risk, func(known *run.Risk) bool { return known.Same(risk) })
	}
}

func listRisks(risks []run.Risk) string {
	return strings.Join(xslices.Map(risks, run.Risk.String), ". ")
}
