package group

import (
	"fmt"
	"maps"
	"slices"

	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
)

// Inconsistency describes an invariant that the coordinator breaks between two events, or returns "".
func (c *Coordinator) Inconsistency(except view.Exceptions) string {
	for _, id := range c.groupIDs() {
		why := ""
		switch g := c.groups[id].(type) {
		case *classicGroup:
			why = g.inconsistency()
		case *consumerGroup:
			why = g.inconsistency(c, slices.Contains(except.Targets, view.GroupTargetOverwritten{Group: id, Epoch: g.targetEpoch}))
		}
		if why != "" && !except.Groups {
			return fmt.Sprintf("group %q: %s", id, why)
		}
	}
	if p := &c.previous; len(p.changes) == 0 && len(p.offsets)+len(p.groups) > 0 {
		return "previous values are kept, although all changes are committed"
	}
	return ""
}

func (g *classicGroup) inconsistency() string {
	statics := 0
	for _, m := range g.members {
		if m.instance != nil {
			statics++
		}
		switch {
		case g.byID[m.id] != m || m.instance != nil && g.statics[*m.instance] != m:
			return "a member is not found by its ids"
		case m.awaitingSync != nil && g.phase != completing, m.pendingSync && g.phase == preparing:
			return "a SyncGroup is awaited or waits in the wrong state"
		case m.isNew && g.phase != preparing:
			return "a member of a generation counts as new"
		case m.pendingSync && !g.syncTimer.Armed():
			return "a missing SyncGroup has no timeout"
		}
	}
	// unordered: it only checks whether there is one
	for _, pm := range g.pendingMembers {
		if !pm.timer.Armed() {
			return "a pending member has no timeout"
		}
	}
	switch n := len(g.members); {
	case len(g.byID) != n || g.table.Len() != n || len(g.statics) != statics:
		return "a removed member is still found by an id"
	case n > 0 && (g.phase == empty || g.byID[g.leader] == nil), n == 0 && g.phase > preparing:
		return "the state or the leader does not agree with the members"
	case g.joinTimer.Armed() != (g.phase == preparing), g.inInitialDelay && g.phase != preparing:
		return "the rebalance timeout does not agree with the state"
	}
	return ""
}

func (g *consumerGroup) inconsistency(c *Coordinator, overwritten bool) string {
	owners, statics := map[assign.Partition]int{}, map[string]string{}
	for _, id := range g.memberIDs() {
		m, t := g.members[id], g.timers[id]
		for _, p := range append(sortedPartitions(m.assigned), sortedPartitions(m.revoking)...) {
			owners[p]++
		}
		if m.instance != nil {
			statics[*m.instance] = id
		}
		switch {
		case t == nil || !t.session.Armed():
			return "a member has no session timeout"
		case m.epoch > g.targetEpoch || g.targetEpoch > g.epoch:
			return "the epochs of member, assignment and group are not in order"
		case m.epoch > 0 && (m.state == unrevokedPartitions) != (len(m.revoking) > 0):
			return "the state of a member does not agree with the partitions that it must revoke"
		case m.epoch > 0 && m.classic == nil && m.state == unrevokedPartitions && !t.rebalance.Armed():
			return "a revocation has no timeout"
		}
	}
	if !maps.Equal(owners, g.owners) || !maps.Equal(statics, g.statics) || len(slices.Collect(g.memberOrder.All())) != len(g.members) || len(g.target) > len(g.members) {
		return "an index does not agree with the members"
	}
	// An assignment without a time is that of the leader of a classic group, from before the upgrade.
	if !overwritten && g.targetTimeMs != 0 && g.targetEpoch == g.epoch && g.topicsHash == c.hashTopics(g) {
		return g.inconsistentTarget(c)
	}
	return ""
}

// inconsistentTarget checks a target assignment that is up to date: each partition goes to one subscriber.
func (g *consumerGroup) inconsistentTarget(c *Coordinator) string {
	partitions, targets := map[assign.TopicID]int32{}, map[assign.Partition]bool{}
	total, upgraded := 0, false
	for _, id := range g.memberIDs() {
		m := g.members[id]
		if m.regex != "" { // its topics can change without a new epoch
			return ""
		}
		upgraded = upgraded || m.classic != nil
		var subscribed []assign.TopicID
		for _, name := range m.topicNames {
			if t, ok := c.env.Topic(name); ok {
				total += int(t.Partitions - partitions[t.ID])
				partitions[t.ID], subscribed = t.Partitions, append(subscribed, t.ID)
			}
		}
		for _, p := range g.target[id] {
			if targets[p] || !slices.Contains(subscribed, p.Topic) {
				return "the target assignment has a partition twice, or for a member that does not subscribe to it"
			}
			targets[p] = true
		}
	}
	if upgraded {
		// unordered: it only checks whether there is one
		for p := range targets {
			if p.Index >= partitions[p.Topic] { // the leader of a classic group has assigned it, and assignors keep it
				return ""
			}
		}
	}
	if len(targets) != total {
		return "the target assignment lacks a partition"
	}
	return ""
}
