package group

import (
	"bytes"

	"trial/clock"
	"trial/engine/kafka/group/assign"
	"trial/engine/timers"
	"trial/internal/data/xslices"
)

// updateTargetAssignment computes the target assignment of the group epoch, if it is due. While topics are not usable,
// it has no tasks.
func (d streamsEdit) updateTargetAssignment() {
	if !d.assignmentDue() {
		return
	}
	ids := d.g.memberIDs()
	threads := xslices.Map(ids, func(id string) assign.Thread {
		t := assign.Thread{Process: d.g.members[id].process}
		t.Active, t.Standby = d.g.members[id].assigned.sorted(activeRole), d.g.members[id].assigned.sorted(standbyRole)
		for _, o := range d.g.memory.progress[id].offsets {
			t.Stored = append(t.Stored, assign.Task{Subtopology: o.SubtopologyID, Index: o.Partition})
		}
		return t
	})
	all, stateful := d.g.memory.layout.tasks()
	for i, got := range assign.Sticky(threads, all, stateful, d.c.env.StreamsSettings(d.g.id).Standbys) {
		target := taskSet{}
		for role, list := range [][]assign.Task{activeRole: got.Active, standbyRole: got.Standby} {
			for _, t := range list {
				target[task{t, role}] = 0
			}
		}
		if had, ok := d.g.target[ids[i]]; !ok || !sameKeys(had, target) {
			d.add(d.g.targetRecord(ids[i], target), ids[i])
		}
	}
	d.completeAssignment(d.c.env.WallMs())
}

// startInitialDelay lets more members join a group that was empty, before its tasks are assigned.
func (c *Coordinator) startInitialDelay(id string, delay clock.Duration) {
	g, ok := c.groups[id].(*streamsGroup)
	if !ok || g.memory.initialDelay.Armed() {
		return
	}
	t := &g.memory.initialDelay
	t.Class, t.Fire = timers.GroupRebalance, func() {
		if !g.empty() && g.memory.layout != nil { // otherwise, and after an error, the next heartbeat assigns
			d := streamsEdit{newEdit(c, g)}
			d.updateTargetAssignment()
			d.write(ignoreResult)
		}
	}
	c.env.SetTimer(t, c.env.Now().Add(delay))
}

// reconcile moves a member towards its target assignment (streams.CurrentAssignmentBuilder). First it revokes tasks.
// Then it enters the epoch of the target, and gets the tasks that are free. A task that only changes its role stays with
// the member all the time, so that its state is kept.
func (d streamsEdit) reconcile(id string, owned map[task]bool) *streamsMember {
	old, m := d.g.members[id], d.g.memberCopy(id)
	if m.state == memberStable && m.epoch == d.g.targetEpoch || m.state == unrevokedPartitions && ownsRevoked(owned, m.revoking) {
		return m
	}
	free, waits := d.g.freeTasks(old)
	m.previousEpoch = m.epoch
	m.assigned, m.revoking = old.keptTasks(d.g.target[id], free)
	if len(m.revoking) > 0 && ownsRevoked(owned, m.revoking) {
		if m.state == unrevokedPartitions { // it has completed one revocation, and begins the next
			m.epoch++
		}
		m.state = unrevokedPartitions
	} else {
		m.epoch, m.state, m.revoking = d.g.targetEpoch, memberStable, nil
		if waits {
			m.state = unreleasedPartitions
		}
		// unordered: it changes a set
		for t, epoch := range free {
			delete(m.assigned, task{t.Task, standbyRole})
			delete(m.assigned, task{t.Task, warmupRole})
			m.assigned[t] = epoch
		}
	}
	if r := d.g.currentRecord(m); !bytes.Equal(r.Value, d.g.currentRecord(old).Value) {
		d.add(r, id)
	}
	return m
}

// keptTasks divides the tasks of a member into those that it keeps for now, and those that it must revoke.
func (m *streamsMember) keptTasks(target, free taskSet) (kept, revoking taskSet) {
	kept, revoking = taskSet{}, taskSet{}
	// unordered: it makes sets
	for t, epoch := range m.assigned {
		if target.has(t.Task, t.role) || target.has(t.Task, activeRole) {
			kept[t] = epoch
			continue
		}
		if revoking[t] = epoch; free.has(t.Task, standbyRole) {
			kept[task{t.Task, standbyRole}] = 0
		}
	}
	return kept, revoking
}

// freeTasks returns the further tasks of a member's target that it may take now. waits says that others are not free.
func (g *streamsGroup) freeTasks(m *streamsMember) (free taskSet, waits bool) {
	free = taskSet{}
	// unordered: it makes a set
	for t := range g.target[m.id] {
		switch {
		case m.assigned.has(t.Task, t.role):
		case g.blocks(m, t):
			waits = true
		case t.role == activeRole:
			free[t] = g.targetEpoch
		default:
			free[t] = 0
		}
	}
	return free, waits
}

// blocks reports whether a member must wait for a task. An active task has one owner. A process has one directory for
// the state of a task, so only one of its threads may have the task in any role.
func (g *streamsGroup) blocks(m *streamsMember, t task) bool {
	// unordered: it only checks whether there is one
	for _, other := range g.members {
		for role := range numRoles {
			conflict := role == activeRole && t.role == activeRole || other.process == m.process
			if conflict && (other.revoking.has(t.Task, role) || other != m && other.assigned.has(t.Task, role)) {
				return true
			}
		}
	}
	return false
}
