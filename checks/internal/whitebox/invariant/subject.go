package invariant

import (
	"trial/checks"
	"trial/engine"
	"trial/engine/kafka/view"
)

// subject is what is being checked. Violations are about it.
type subject struct {
	node       int32
	fact       engine.Fact // nil outside of OnFact
	group, txn string      // set where the fact does not name them
	value      checks.Value
}

// complete adds the node, the group and the fact that are being checked to a violation.
func (c *Checker) complete(v *checks.Violation) {
	s := &c.subject
	named := v.Node
	v.Group, v.Txn, v.Node, v.Value = s.group, s.txn, s.node, s.value
	if s.fact == nil {
		return
	}
	v.Fact = s.fact.FactName()
	switch f := s.fact.(type) {
	case view.PartitionRegistered, view.BrokerRegistered:
		v.Node = named // every node reports committed metadata, and the first one did not cause it
	default:
		if v.Group == "" {
			v.Group = groupOf(f)
		}
	}
}

func groupOf(f engine.Fact) string {
	switch f := f.(type) {
	case view.GroupFormed:
		return f.Group
	case view.GroupPendingMemberRemoved:
		return f.Group
	case view.GroupAssigned:
		return f.Group
	case view.GroupJoinReceived:
		return f.Group
	case view.GroupRebalanceStarted:
		return f.Group
	case view.GroupMemberRemoved:
		return f.Group
	case view.GroupOffsetsRemoved:
		return f.Group
	case view.GroupMemberChanged:
		return f.Group
	case view.GroupMemberConfirmed:
		return f.Group
	case view.GroupOffsetsFetched:
		return f.Group
	case view.GroupWriteConfirmed:
		return f.Group
	}
	return ""
}

// failAs reports a violation that is not about the fact that is being checked.
func (c *Checker) failAs(s subject, rule *checks.Rule, format string, args ...any) {
	was := c.subject
	c.subject = s
	rule.Fail(-1, c.now, nil, format, args...)
	c.subject = was
}
