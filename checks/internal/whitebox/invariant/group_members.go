package invariant

import (
	"slices"

	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// groupState is a group as its coordinator on one node reports it.
type groupState struct {
	node       int
	id         string
	epoch      int32 // leader epoch of the coordinator's partition
	generation int32
	members    []string
	kip848     bool // consumer group (KIP-848): each member has its own epoch
	membership
}

func (c *Checker) groupOn(n int, id string) *groupState {
	return xslices.FindOrAdd(&c.groups, groupState{node: n, id: id, epoch: -1}, func(g *groupState) bool { return g.node == n && g.id == id })
}

// onFormed stores a new generation, and checks G8 if the group is a classic one.
func (c *Checker) onFormed(n int, f *view.GroupFormed) {
	g := c.groupOn(n, f.Group)
	*g = groupState{node: n, id: f.Group, epoch: f.LeaderEpoch, generation: f.Generation, kip848: f.Assigns, membership: g.membership}
	if f.Loaded && !f.Assigns {
		c.onPhase(n, f.Group, phaseStable)
	}
	if !f.Assigns {
		c.joined(n, g, f)
	}
	g.members = xslices.Map(f.Members, func(m view.GroupMember) string { return m.ID })
}

func (c *Checker) onMemberRemoved(n int, f *view.GroupMemberRemoved) {
	g := c.groupOn(n, f.Group)
	g.lastChange, c.member(f.Group, f.ID).removed = c.now, c.now
	g.members = slices.DeleteFunc(g.members, func(id string) bool { return id == f.ID })
	if f.By != "" {
		g.members = append(g.members, f.By)
	}
}
