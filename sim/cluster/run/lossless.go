package run

import (
	"fmt"
	"strings"

	"trial/checks"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// LossRule is the rule that a lost record violates in mode lossless.
const LossRule = "LOSS"

// checkLossless reports the allowed losses of a run in mode lossless as a violation.
func (r *run) checkLossless(res *Result) {
	if r.Plan.Mode != plan.Lossless {
		return
	}
	res.CountWithheldAsLost()
	res.OutsideModel = r.CrashesOverlapped() && len(res.LossesIn) > 0
	if res.Lost > 0 && !res.OutsideModel {
		res.Violations = append(res.Violations, checks.Violation{Rule: LossRule, Seq: -1, At: r.Now(), Offset: -1, Record: res.Losses[0].First,
			Reason: fmt.Sprintf("%d acknowledged records are lost: %s", res.Lost, res.Losses[0].Sentence)})
	}
}

// CountWithheldAsLost adds the records of committed transactions that lack their marker. They are in the log, but
// read_committed consumers never get them.
func (r *Result) CountWithheldAsLost() {
	for _, a := range r.Allowed {
		if a.What == checks.Withheld {
			r.Lost += a.Count
			r.Losses = append(r.Losses, LossLine{Case: a.Case, Lost: a.Count,
				Sentence: "their transaction was committed, but read_committed consumers don't get them, because " + a.Sentence})
		}
	}
}

// addTo completes a result that has its allowed losses.
func (m *marginWatch) addTo(res *Result) {
	im := m.w.NewestImage()
	for _, p := range m.parts {
		// An unclean election can also lose older records. A cluster that has lost its metadata creates topics anew, with other settings.
		if p.acked.end > 0 && res.Forgot == "" {
			m.risks.addTopic(m.w, im, p.state.Topic)
		}
		if p.state.Removed {
			p.addDeletedLoss(res)
		}
	}
	for _, l := range res.LossesIn {
		if strings.HasPrefix(l.Topic, "__") {
			m.risks.addTopic(m.w, im, l.Topic)
		}
	}
	m.risks.add(res.SentZero > 0, riskAcksZero)
	res.Margin, res.Risks = m.result(), m.risks
}

// addDeletedLoss adds the records that a partition has lost before its topic was deleted. The final read cannot show them.
func (p *watchedPartition) addDeletedLoss(res *Result) {
	g, name := p.gap, plan.PartitionName(p.state.Topic, p.state.Partition)
	line := LossLine{Case: checks.CaseAcksOne, Lost: g.to - g.from,
		Sentence: fmt.Sprintf("%s became the leader of %s without the offsets from %d on, before the topic was deleted", plan.NodeName(g.leader), name, g.from)}
	if l := xslices.Find(res.LossesIn, func(l *PartitionLoss) bool { return plan.PartitionName(l.Topic, l.Partition) == name }); l != nil {
		line.Case, g.certain = l.Case, true
	}
	if g.certain && line.Lost > 0 {
		res.Lost, res.Losses = res.Lost+line.Lost, append(res.Losses, line)
	}
}
