package simtest

import (
	"cmp"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/simtest/internal/testrun"
)

// riskCode turns an unsafe setting into its code: acks=1 into acks-1, and min.insync.replicas=1 into min-insync-replicas-1.
var riskCode = strings.NewReplacer(".", "-", "=", "-", " ", "-")

// judgeLosses fails a run that has violated no rule, but has lost records. Without Config.Lossless it reports them only as a
// possible cause of another failure.
func (c *Cluster) judgeLosses(r *run.Result) {
	if c.cfg.Lossless && r.Plan.Mode != plan.Lossless { // in that mode, the run has done it
		r.CountWithheldAsLost()
	}
	var loss testrun.Loss
	permitted := ""
	if slices.ContainsFunc(r.Risks, func(risk run.Risk) bool { return run.Allows(risk, r) }) {
		permitted = testrun.PermittedLoss
	}
	switch hasFailed := c.log.HasOwnFailure(); {
	case r.OutsideModel:
		c.log.Fails, c.seen.Claims, c.seen.Broken, c.seen.Unchecked = nil, nil, "", true
		c.line("this run is not checked: a random crash overlapped another unclean shutdown, such as one of the test, and Kafka may then lose records")
		return
	case r.Lost > 0 && (c.cfg.Lossless || hasFailed || r.First() == run.LossRule):
		loss.Count = r.LostText() + permitted
		if len(r.Losses) > 0 {
			first := r.Losses[0]
			loss.Reason, loss.Detail = ": "+cmp.Or(first.Reason, first.Sentence), ": "+first.Say().With(c.nameOf)
		}
	case r.CoordinatorLoss() != "" && (c.cfg.Lossless || r.First() == run.LossRule):
		loss.Count = r.CoordinatorLoss() + permitted
		if permitted != "" {
			loss.Settings = "\n  Topic.Set doesn't apply to internal topics, so use Config.Set"
		}
	default:
		return
	}
	loss.Codes = []string{string(promise.Lost)}
	for _, risk := range r.Risks {
		if run.Allows(risk, r) { // a test must not be able to expect the others
			loss.Settings += "\n  unsafe: " + risk.String()
			loss.Codes = xslices.AppendNew(loss.Codes, riskCode.Replace(risk.Setting))
		} else {
			c.line("also unsafe, but not the cause of this loss: %v", risk)
		}
	}
	c.seen.Loss = loss
	f, i := testrun.Failure{Key: testrun.LosslessKey, At: clock.Instant(r.Virtual), Text: loss.String()}, len(c.log.Fails)
	if c.cfg.Lossless && r.Lost > 0 && c.seen.Broken != "" { // a check of outputs cannot hold without these records
		i = 0
	}
	c.log.Fails = slices.Insert(c.log.Fails, i, f)
}

// surveyServices notes how the services of a complete run have used the brokers.
func (c *Cluster) surveyServices() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Services, c.seen.Silent = len(c.services), len(c.services) > 0
	c.seen.Instances, c.seen.Clients = run.Machines(c.stage), run.Clients(c.stage)
	for _, v := range c.services {
		s := rounds.Survey(c.saw.Tap, v.Name(), v.Machines())
		c.seen.Silent = c.seen.Silent && len(s.Requests) == 0
		if len(s.WeakAcks) == 0 {
			continue
		}
		for _, b := range c.saw.Tap.AckedBatches() {
			if slices.Contains(s.Machines, b.Machine) {
				c.seen.LostWrites = append(c.seen.LostWrites, xslices.Map(s.LostWrites(c.brokers), func(x service.Situation) testrun.LostWrites {
					return testrun.LostWrites{Name: s.Name + ": " + x.Name, Round: x.Round.Shifted(clock.Ms(b.Sent.Milliseconds()))}
				})...)
				break
			}
		}
	}
}
