package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// checkSubscribed checks G2 for a member of a consumer group (KIP-848) that subscribes by name, after a batch with one of its records.
// It has only partitions of the subscribed topics, even if the target assignment is older than the subscription
// (CurrentAssignmentBuilder.updateCurrentAssignment).
func (c *Checker) checkSubscribed(p *partition, r *bytes.ConsumerGroupRecord) {
	g := p.consumerGroups[r.Group]
	if g == nil || !p.isComplete() {
		return
	}
	s, current := g.metadata[r.Member], g.current[r.Member]
	if s == nil || current == nil || s.Type != bytes.ConsumerGroup || s.Regex != "" {
		return
	}
	if s.SessionMs > 0 && current.Epoch == current.PreviousEpoch {
		return // a converted member keeps its assignment from the classic group until it joins again
	}
	if was := g.converted[r.Member]; was != nil && slices.Equal(was.Topics, s.Topics) {
		return // a change of the protocol alone starts no reconciliation (GroupMetadataManager.maybeReconcile)
	}
	c.r.g2.Evaluated++
	c.subject.group = r.Group
	for _, h := range current.Has {
		if o := c.index[partKey{view.TopicID(h.Topic), h.Partition}]; o != nil && !slices.Contains(s.Topics, o.topic.Name) {
			c.r.g2.Fail(-1, c.now, p.where(r.RecordAt), "group %q assigns %s to %v in epoch %d, but the member does not subscribe to the topic",
				r.Group, o.name, checks.Member(r.Member), current.Epoch)
			return
		}
	}
}
