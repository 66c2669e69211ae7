package group

import (
	"maps"
	"slices"

	"trial/engine/kafka/coord"
)

// previousValues contains the previous values for all records that are not committed yet. With
// them, reads see the committed state and need not wait, even while a follower does not respond
// (CoordinatorRuntime.scheduleReadOperation).
type previousValues struct {
	offsets map[groupPartition][]previousValue[*offset]
	groups  map[string][]previousValue[group]
	changes []change // of offsets and groups, in the order of the log
}

// previousValue is a value that was valid until the record at an offset.
type previousValue[T any] struct {
	until int64
	value T
}

type change struct {
	offset  int64
	key     groupPartition
	isGroup bool
}

func newPreviousValues() previousValues {
	return previousValues{offsets: map[groupPartition][]previousValue[*offset]{}, groups: map[string][]previousValue[group]{}}
}

// savePreviousOffset stores the committed offset of a partition before the record at offset at
// changes it.
func (c *Coordinator) savePreviousOffset(at int64, e groupPartition) {
	if at < c.log.Committed() {
		return
	}
	var now *offset
	if po := c.offsets.get(e.group, e.tp); po != nil {
		now = po.committed
	}
	c.previous.offsets[e] = append(c.previous.offsets[e], previousValue[*offset]{at, now})
	c.previous.changes = append(c.previous.changes, change{at, e, false})
}

// savePreviousGroup stores a group before a batch changes it. For a classic group only its
// existence is stored: its members are only in memory, and reads see them in their current
// state.
func (c *Coordinator) savePreviousGroup(e *coord.Entry, id string) {
	list := c.previous.groups[id]
	if e.Offset < c.log.Committed() || len(list) > 0 && list[len(list)-1].until >= e.Batch {
		return
	}
	was := c.groups[id]
	switch g := was.(type) {
	case managedGroup:
		was = g.clone()
	case *classicGroup:
		if e.Value == nil { // a tombstone: the group is about to lose its members
			gone := *g
			was = &gone
		}
	}
	c.previous.groups[id] = append(list, previousValue[group]{e.Offset, was})
	c.previous.changes = append(c.previous.changes, change{e.Offset, groupPartition{group: id}, true})
}

// commit deletes the previous values for records that are now committed.
func (p *previousValues) commit(end int64) {
	for len(p.changes) > 0 && p.changes[0].offset < end {
		if first := p.changes[0]; first.isGroup {
			shift(p.groups, first.key.group)
		} else {
			shift(p.offsets, first.key)
		}
		p.changes = p.changes[1:]
	}
}

func shift[K comparable, T any](m map[K][]previousValue[T], key K) {
	if m[key] = m[key][1:]; len(m[key]) == 0 {
		delete(m, key)
	}
}

// committedState is the state for reads: the result of all committed records.
type committedState struct{ *Coordinator }

// committedState returns the state for reads.
func (c *Coordinator) committedState() committedState {
	c.previous.commit(c.log.Committed())
	return committedState{c}
}

func (c committedState) group(id string) group {
	if list := c.previous.groups[id]; len(list) > 0 {
		return list[0].value
	}
	return c.groups[id]
}

func (c committedState) groupIDs() []string {
	names := append(c.Coordinator.groupIDs(), slices.Sorted(maps.Keys(c.previous.groups))...)
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(id string) bool { return c.group(id) == nil })
}

// groupOffsets returns the committed offsets of a group.
func (c committedState) groupOffsets(id string) groupOffsets {
	offsets, copied := c.offsets.byGroup[id], false
	for _, ch := range c.previous.changes {
		if ch.isGroup || ch.key.group != id {
			continue
		}
		if !copied {
			offsets, copied = maps.Clone(offsets), true
		}
		if offsets == nil {
			offsets = groupOffsets{}
		}
		offsets[ch.key.tp] = &partitionOffsets{committed: c.previous.offsets[ch.key][0].value}
	}
	return offsets
}
