package all

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// downgrades finds the groups whose rebalance was lost. A downgrade stores a stable classic group without the member that has left,
// and starts the rebalance only in memory (GroupMetadataManager.convertToClassicGroup). If another coordinator loads the group
// before the members notice, the partitions of that member have no owner until the next rebalance.
type downgrades struct {
	groups map[string]*conversion
	lost   []checks.Weakness
}

// conversion is the state of a group that has been a consumer group, until its next classic generation.
type conversion struct {
	downgraded bool
	generation int32 // of the downgrade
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
			d.lost = append(d.lost, checks.Weakness{Kind: weakness.LostRebalance, At: at, Until: clock.Never, Group: f.Group})
		}
	}
}

// reset handles an assignment of all partitions.
func (d *downgrades) reset(at clock.Instant, group string, consumerGroup bool) {
	for i := range d.lost {
		if l := &d.lost[i]; l.Group == group {
			l.Until = min(l.Until, at)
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
	return slices.ContainsFunc(p.downgrades.lost, func(w checks.Weakness) bool {
		return w.Group == group && w.Until == clock.Never && p.Excuse(w.Kind, "V7")
	})
}
