package client

import (
	"cmp"
	"slices"

	"trial/client/assignor"
)

// AssignFunc is an assignor of the program, for GroupConfig.Assign. The group leader calls it in each rebalance, with
// the members and the partitions of all their topics. It returns the partitions of each member, by Subscriber.ID. Each
// partition must go to exactly one member that subscribes to its topic.
//
// The members are sorted by InstanceID and ID, and the partitions by topic and number.
type AssignFunc func(members []Subscriber, partitions []TopicPartition) map[string][]TopicPartition

// Subscriber is a member of a group, as an AssignFunc sees it.
type Subscriber struct {
	ID         string   // the member id; it begins with the InstanceID, or else with the client.id
	InstanceID string   // group.instance.id; "" for a dynamic member
	Topics     []string // subscribed
	// Owned are the partitions that it had before this rebalance and may keep. No other member has them in its list.
	Owned []TopicPartition
}

// strategy returns the name of the assignor in JoinGroup. The members of a group must agree on it.
func (c *GroupConfig) strategy() string {
	switch {
	case c.Assign == nil:
		return c.Assignor.String()
	case c.Cooperative:
		return "cooperative-custom"
	}
	return "custom"
}

// rebalancesAs returns the assignor of Kafka whose subscriptions and rebalances the member has. An AssignFunc needs those of a
// sticky one, which tell the group leader who had a partition.
func (c *GroupConfig) rebalancesAs() Assignor {
	switch {
	case c.Assign == nil:
		return c.Assignor
	case c.Cooperative:
		return CooperativeSticky
	}
	return Sticky
}

// assignByFunc returns the partitions that GroupConfig.Assign gives to each member. more reports that some of them are held
// back until their owners have revoked them (KIP-429).
func (m *classicMember) assignByFunc(members []assignor.Member) (given [][]TopicPartition, more bool) {
	partitions := m.subscribedPartitions(members)
	wanted := m.cfg.Assign(subscribers(members, partitions), partitions)
	given = make([][]TopicPartition, len(members))
	for i, to := range members {
		for _, p := range wanted[to.ID] {
			mustRevoke := func(o assignor.Member) bool { return o.ID != to.ID && slices.Contains(o.Owned, p) }
			if m.cfg.Cooperative && slices.ContainsFunc(members, mustRevoke) {
				more = true
			} else {
				given[i] = append(given[i], p)
			}
		}
		slices.SortStableFunc(given[i], ByTopic)
	}
	return given, more
}

// subscribedPartitions returns the partitions of all topics of the members, sorted.
func (m *classicMember) subscribedPartitions(members []assignor.Member) (partitions []TopicPartition) {
	var topics []string
	for _, o := range members {
		topics = append(topics, o.Topics...)
	}
	slices.Sort(topics)
	for _, t := range slices.Compact(topics) {
		for p := range m.partitionsOf(t) {
			partitions = append(partitions, TopicPartition{Topic: t, Partition: p})
		}
	}
	return partitions
}

// subscribers returns the input of an AssignFunc. A member that has missed a generation still claims its old partitions, so
// the newest claim counts.
func subscribers(members []assignor.Member, partitions []TopicPartition) []Subscriber {
	free := map[TopicPartition]bool{}
	for _, p := range partitions {
		free[p] = true
	}
	newestFirst := func(a, b assignor.Member) int {
		return cmp.Compare(max(b.Generation, b.Assigned), max(a.Generation, a.Assigned))
	}
	var list []Subscriber
	for _, o := range slices.SortedStableFunc(slices.Values(members), newestFirst) {
		s := Subscriber{ID: o.ID, InstanceID: o.Instance, Topics: o.Topics}
		for _, p := range o.Owned {
			if free[p] && slices.Contains(o.Topics, p.Topic) {
				s.Owned, free[p] = append(s.Owned, p), false
			}
		}
		list = append(list, s)
	}
	slices.SortStableFunc(list, func(a, b Subscriber) int {
		return cmp.Or(cmp.Compare(a.InstanceID, b.InstanceID), cmp.Compare(a.ID, b.ID))
	})
	return list
}
