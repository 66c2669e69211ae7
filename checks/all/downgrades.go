package all

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// downgrades finds the groups whose rebalance was lost. A downgrade stores a stable classic group without the member that has left,
// and starts the rebalance only in memory (GroupMetadataManager.convertToClassicGroup). If another coordinator loads the group
// before the members notice, the partitions of that member have no owner until the next rebalance.
type downgrades struct {
	groups map[string]*conversion
	lost   []lostRebalance
}

// conversion is the state of a group that has been a consumer group, until its next classic generation.
type conversion struct {
	downgraded bool
	generation int32 // of the downgrade
}

type lostRebalance struct {
	group    string
	from, to clock.Instant
}

func (d *downgrades) onFact(at clock.Instant, f engine.Fact) {
	switch f := f.(type) {
	case view.GroupAssigned:
		if c := d.groups[f.Group]; c == nil || !c.downgraded || f.Generation > c.generation {
			d.reset(at, f.Group, f.Assigns)
		}
	case view.GroupFormed:
		switch c := d.groups[f.Group]; {
		case f.Assigns:
			d.reset(at, f.Group, true)
		case c == nil || !f.Loaded:
		case !c.downgraded: // a downgrade looks like a load
			*c = conversion{true, f.Generation}
		default:
			d.lost = append(d.lost, lostRebalance{f.Group, at, clock.Never})
		}
	}
}

// reset handles an assignment of all partitions.
func (d *downgrades) reset(at clock.Instant, group string, consumerGroup bool) {
	for i := range d.lost {
		if l := &d.lost[i]; l.group == group {
			l.to = min(l.to, at)
		}
	}
	delete(d.groups, group)
	if !consumerGroup {
		return
	}
	if d.groups == nil {
		d.groups = map[string]*conversion{}
	}
	d.groups[group] = &conversion{}
}

// LostRebalance reports whether partitions of a group may lack an owner now, because a failover has followed its downgrade.
func (p *Panel) LostRebalance(group string) bool {
	return slices.ContainsFunc(p.downgrades.lost, func(l lostRebalance) bool { return l.group == group && l.to == clock.Never })
}

// NameGroups tells the checkers the group.id of each group number in the history, or "" for an unknown number.
func (p *Panel) NameGroups(id func(number int32) string) { p.groupID = id }

// lostRebalances returns the lost rebalances for the checkers of histories.
func (p *Panel) lostRebalances() (list []checks.MissedAssignment) {
	for _, l := range p.downgrades.lost {
		for _, number := range p.cfg.Migrating {
			if p.groupID != nil && p.groupID(number) == l.group {
				list = append(list, checks.MissedAssignment{Group: number, From: l.from, To: l.to})
			}
		}
	}
	return list
}
