package run

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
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
	v := checks.Violation{Rule: LossRule, Seq: -1, At: r.Now(), Offset: -1, Reason: res.CoordinatorLoss()}
	if res.Lost > 0 {
		v.Record = res.Losses[0].First
		v.Say("%v: %v", checks.Words(res.LostText()), res.Losses[0].Say())
	}
	if v.Reason != "" && !res.OutsideModel {
		res.Violations = append(res.Violations, v)
	}
}

// LostText counts the lost records. It calls them acknowledged unless some were sent with acks=0.
func (r *Result) LostText() string {
	kind := "acknowledged "
	if slices.ContainsFunc(r.Losses, func(l LossLine) bool { return l.Case == checks.CaseAcksZero }) {
		kind = ""
	}
	if r.Lost == 1 {
		return "1 " + kind + "record is lost"
	}
	return fmt.Sprintf("%d %srecords are lost", r.Lost, kind)
}

// InternalLoss returns the first loss in an internal topic, or nil. Lost doesn't count those, because no client reads them.
func (r *Result) InternalLoss() *PartitionLoss {
	return xslices.Find(r.LossesIn, func(l *PartitionLoss) bool { return isInternal(l.Topic) })
}

// CoordinatorLoss describes the InternalLoss, or returns "".
func (r *Result) CoordinatorLoss() string {
	l := r.InternalLoss()
	if l == nil {
		return ""
	}
	what := "records"
	if l.Topic == checks.GroupTopic {
		what = "offset commits or group metadata"
	}
	return fmt.Sprintf("the brokers lost acknowledged %s in %s", what, plan.PartitionName(l.Topic, l.Partition))
}

func isInternal(topic string) bool { return strings.HasPrefix(topic, "__") }

// CountWithheldAsLost adds the records of committed transactions that lack their marker. They are in the log, but
// read_committed consumers never get them.
func (r *Result) CountWithheldAsLost() {
	for _, a := range r.Allowed {
		if a.What == checks.Withheld {
			r.Lost += a.Count
			reason := "their transaction was committed, but read_committed consumers don't get them, because " + a.Reason
			r.Losses = append(r.Losses, LossLine{checks.Explained(reason, 0, a.Place), a.Case, a.Count})
		}
	}
}

// addTo completes a result that has its allowed losses.
func (m *marginWatch) addTo(res *Result) {
	im := m.w.NewestImage()
	for _, p := range m.parts {
		if p.acked.end > 0 { // an unclean election can also lose older records
			m.rate(im, p.state.Topic)
		}
		if p.state.Removed {
			p.addDeletedLoss(res)
		}
	}
	for _, l := range res.LossesIn {
		if isInternal(l.Topic) {
			m.rate(im, l.Topic)
		}
	}
	if m.w.Plan.Mode == plan.Lossless { // few seeds aim their power failure at the writes of coordinators
		for _, name := range []string{checks.GroupTopic, checks.TxnTopic, checks.ShareTopic} {
			m.rate(im, name)
		}
	}
	m.risks.add(res.SentZero > 0, riskAcksZero)
	res.Margin, res.Risks = m.result(), m.risks
}

// rate notes the risks of a topic. It skips one that was created automatically after the cluster had lost the metadata of the
// first: nobody has chosen its settings.
func (m *marginWatch) rate(im *image.Image, name string) {
	t := im.Topic(name)
	isForgotten := func(p *watchedPartition) bool {
		return p.state.Topic == name && p.state.ID != view.TopicID(t.ID) && !p.state.Removed
	}
	mayForget := slices.Contains(m.w.Emptied, true) || m.w.MetadataCorrupted
	if t != nil && !(mayForget && slices.ContainsFunc(m.parts, isForgotten)) {
		m.risks.addTopic(m.w, im, name)
	}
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
