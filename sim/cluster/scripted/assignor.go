package scripted

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim"
)

// assign calls the caller's assignor, and ends the run if its result is wrong. The other checks of these rules would notice
// that much later, or only as an endless rebalance, and would blame the coordinator.
func (l *groupProgram) assign(members []client.Subscriber, partitions []client.TopicPartition) map[string][]client.TopicPartition {
	copies := xslices.Map(members, func(m client.Subscriber) client.Subscriber {
		m.Topics = slices.Clone(m.Topics)
		return m
	})
	a := assignment{members: members, partitions: partitions}
	callUser("assignor", func() { a.given = l.g.cfg.Assign(copies, slices.Clone(partitions)) })
	if rule, flaw := a.flaw(); rule != "" {
		reason := fmt.Sprintf("its assignor for group %s %s. It returned %v", l.g.Group(), flaw, a)
		l.node.Cluster.Fail(sim.Violation{Rule: rule, Node: l.h.Node(), Incarnation: l.h.Incarnation(), Reason: reason})
	}
	return a.given
}

// assignment is the input and the result of an assignor.
type assignment struct {
	members    []client.Subscriber
	partitions []client.TopicPartition
	given      map[string][]client.TopicPartition
}

// flaw returns the first rule that the result violates, and how. Both are empty for a valid result.
func (a assignment) flaw() (rule, text string) {
	owners := map[client.TopicPartition]string{}
	for _, id := range slices.Sorted(maps.Keys(a.given)) {
		member := xslices.Find(a.members, func(m *client.Subscriber) bool { return m.ID == id })
		for _, p := range a.given[id] {
			gave := "gave " + p.String() + " to "
			switch {
			case member == nil:
				return "G1", fmt.Sprintf("%s%q, which is not the ID of a member", gave, id)
			case !slices.Contains(member.Topics, p.Topic):
				return "G1", gave + id + ", which has not subscribed to that topic"
			case !slices.Contains(a.partitions, p):
				return "G1", gave + id + ", but that partition does not exist"
			case owners[p] == id:
				return "G1", gave + id + " twice"
			case owners[p] != "":
				return "G2", gave + "both " + owners[p] + " and " + id
			}
			owners[p] = id
		}
	}
	if left := xslices.Filter(a.partitions, func(p client.TopicPartition) bool { return owners[p] == "" }); len(left) > 0 {
		return "G3", "left out " + strings.Join(xslices.Map(left, client.TopicPartition.String), ", ") + ", which no member would read"
	}
	return "", ""
}

// String lists the partitions of each member.
func (a assignment) String() string {
	return strings.Join(xslices.Map(a.members, func(m client.Subscriber) string {
		return fmt.Sprintf("%v for %s", xslices.Map(a.given[m.ID], client.TopicPartition.String), m.ID)
	}), ", ")
}
