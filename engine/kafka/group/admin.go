package group

import (
	"cmp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Describe returns one group of a DescribeGroups response of that version.
func (c *Coordinator) Describe(id string, version int16) kmsg.DescribeGroupsResponseGroup {
	r := kmsg.NewDescribeGroupsResponseGroup()
	r.Group = id
	g, err := asKind[*classicGroup](classicKind, id, c.committedState().group(id))
	if err != nil {
		// Its state is Dead. Before version 6 this was not an error (KIP-1043).
		if r.State = "Dead"; version >= 6 {
			r.ErrorCode, r.ErrorMessage = err.fields()
		}
		return r
	}
	r.State, r.ProtocolType = g.state(), g.protocolType
	if g.phase == stable {
		r.Protocol = g.protocol
	}
	for _, m := range g.members {
		to := kmsg.NewDescribeGroupsResponseGroupMember()
		to.MemberID, to.InstanceID, to.ClientID, to.ClientHost = m.id, m.instance, m.client.ID, m.client.Host
		to.ProtocolMetadata, to.MemberAssignment = []byte{}, m.assignment
		if g.phase == stable {
			to.ProtocolMetadata = m.metadata(g.protocol)
		}
		r.Members = append(r.Members, to)
	}
	return r
}

// List returns the groups that match the filters of a ListGroups request, sorted by name. An
// empty filter matches all groups. Filters ignore upper and lower case.
func (c *Coordinator) List(req *kmsg.ListGroupsRequest) []kmsg.ListGroupsResponseGroup {
	passes := func(filter []string, s string, tidy func(string) string) bool {
		return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return strings.EqualFold(tidy(f), s) })
	}
	asIs := func(s string) string { return s }
	var list []kmsg.ListGroupsResponseGroup
	state := c.committedState()
	for _, id := range state.groupIDs() {
		g := state.group(id)
		if passes(req.StatesFilter, g.state(), strings.TrimSpace) && passes(req.TypesFilter, g.kind().name, asIs) {
			r := kmsg.NewListGroupsResponseGroup()
			r.Group, r.ProtocolType, r.GroupState, r.GroupType = id, g.protocolKind(), g.state(), g.kind().name
			list = append(list, r)
		}
	}
	return list
}

// Delete deletes a group without members, with its committed offsets.
func (c *Coordinator) Delete(id string, done func(code int16)) {
	owner, ok := c.groups[id].(stateOwner)
	if !ok || !c.groups[id].empty() {
		c.deleteRecords(id, done)
		return
	}
	owner.deleteState(c, func(code int16) {
		if code != 0 {
			done(code)
			return
		}
		c.deleteRecords(id, done)
	})
}

func (c *Coordinator) deleteRecords(id string, done func(code int16)) {
	g := c.groups[id]
	if g == nil || !g.empty() {
		refusal := nonEmptyGroup
		if g == nil {
			refusal = groupNotFound
		}
		c.whenCommitted(func(code int16) { done(cmp.Or(code, refusal)) })
		return
	}
	r := removal{why: removedByRequest}
	r.addOffsets(id, c.offsets.byGroup[id].partitions())
	r.records = append(r.records, g.tombstones()...)
	if code := c.writeRemoval(r, done); code != 0 {
		done(code)
	}
}

// validateOffsetDelete checks whether offsets of a group may be deleted. If the group has
// members, the coordinator must be able to determine their subscriptions.
func (c *Coordinator) validateOffsetDelete(id string) int16 {
	if id == "" {
		return invalidGroup
	}
	g := c.groups[id]
	switch {
	case g == nil || !g.kind().commits:
		return groupNotFound
	case g.kind() == classicKind && !g.empty() && g.protocolKind() != consumerType:
		return nonEmptyGroup
	}
	return 0
}
