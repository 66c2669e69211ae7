package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/engine/timers"
)

// wrongDirs are the replicas of a broker whose log directory in the metadata has been wrong at each heartbeat since
// its last AssignReplicasToDirs request.
type wrongDirs struct {
	incarnation engine.Incarnation
	requests    int
	list        []wrongDir
}

type wrongDir struct {
	p     *partition
	since clock.Instant
}

// assignmentDelay is the time for which a broker may collect assignments, or wait after an error (AssignmentsManager).
const assignmentDelay = clock.Second

// onReplicaDirs checks V12: a broker sends the directory of a replica soon if the metadata has another one (KIP-858).
// Otherwise the controller would move the wrong leaders when a directory fails.
func (c *Checker) onReplicaDirs(n int, f *view.ReplicaDirs) {
	node := &c.nodes[n]
	was := node.wrongDirs
	node.wrongDirs = wrongDirs{incarnation: node.incarnation, requests: f.Requests}
	if f.Waiting || node.Paused || node.stopped { // the deadline also applies after a volume has failed
		return
	}
	if was.incarnation != node.incarnation || was.requests != f.Requests {
		was.list = nil
	}
	for i := range f.Replicas {
		p := c.part(&f.Replicas[i].TP)
		c.r.v12.Evaluated++
		if node.applied <= p.reg.offset || node.hasRightDir(&p.reg, &f.Replicas[i]) {
			continue
		}
		since := c.now
		if k := slices.IndexFunc(was.list, func(w wrongDir) bool { return w.p == p }); k >= 0 {
			since = max(was.list[k].since, p.changedAt, node.Since)
		}
		if node.Overdue(c.now, timers.DirectoryAssignment, since, assignmentDelay) {
			c.r.v12.Fail(-1, c.now, &checks.Subject{Partition: p.name, Node: node.id}, "n%d has not sent the log directory of %s to the controller, although the metadata has had a wrong one since %v",
				node.id, p.name, since)
			since = c.now
		}
		node.wrongDirs.list = append(node.wrongDirs.list, wrongDir{p, since})
	}
}

// hasRightDir reports whether the metadata has a correct log directory for the broker's replica: its current one, the
// target of its move, or any offline directory if the replica is lost.
func (b *node) hasRightDir(reg *registration, r *view.ReplicaDir) bool {
	i := slices.Index(reg.replicas, b.id)
	if !reg.known || i < 0 || i >= len(reg.dirs) {
		return true
	}
	switch dir := reg.dirs[i]; {
	case dir == [16]byte{}:
		return false // unassigned
	case dir == r.Dir, dir == r.Next && !r.Offline:
		return true
	}
	return (r.Offline || r.Corrupt) && b.lacks(reg)
}

// noteAbandonedLog handles an empty log that a broker has opened on a volume. The broker can't see a log on an offline volume.
// So it takes the replica for a new one if the metadata has no directory for it yet, or names this one, for example after a
// cancelled move (Partition.createLogInAssignedDirectoryId). The records are then lost as with their disk.
func (c *Checker) noteAbandonedLog(n int, p *partition, volume int32) {
	r, i := p.rep(n), slices.Index(p.reg.replicas, c.id(n))
	if i < 0 || i >= len(p.reg.dirs) || !slices.Contains(c.nodes[n].offline, r.volume-1) {
		return
	}
	dir := p.reg.dirs[i]
	stale := dir == [16]byte{} || c.disk != nil && bytes.VolumeOf(c.disk, c.id(n), dir) == volume
	if stale && c.f.Excuse(weakness.StaleLogDirectory, "W18") {
		c.note(n, p, checks.Weakness{Kind: weakness.StaleLogDirectory})
		p.removeLost(r, 0, &checks.FaultEvent{Kind: checks.Wipe, At: c.now, Seq: c.firstFault.seq})
		r.wiped, r.synced, r.lostBy.offline = r.wiped || r.lossy, 0, true
	}
}

// leftBehind is a log on an offline volume that its broker has replaced by one on another volume.
type leftBehind struct {
	node      int
	partition string
	volume    int32
}

// noteLeftBehind handles a log that a broker opens on another volume than before. After a repair the broker finds the log that
// it has left behind next to the new one, and may keep either. The old one can't be compared with what was written since.
func (c *Checker) noteLeftBehind(n int, p *partition, f *view.LogOpened) {
	r := p.rep(n)
	switch was := r.volume - 1; {
	case was < 0 || was == f.Volume:
	case slices.Contains(c.nodes[n].offline, was):
		c.leftBehind = append(c.leftBehind, leftBehind{n, p.name, was})
	case f.End > 0 && slices.Contains(c.leftBehind, leftBehind{n, p.name, f.Volume}):
		r.seen, r.log = false, nil
	}
}
