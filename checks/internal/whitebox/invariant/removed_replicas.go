package invariant

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// removedReplica is a replica that was removed from the metadata while its log was open. The broker must delete the
// log.
type removedReplica struct {
	p           *partition
	node        int
	incarnation engine.Incarnation
	since       clock.Instant // when the broker applied the metadata, or last changed the files
	size        int64         // total bytes plus number of files at that time; used to detect changes
}

// deletionSlack is how long a broker may leave the directory of a removed replica unchanged.
const deletionSlack = 5 * clock.Second

// noteRemoved starts the deadline for the deletion when a node applies a partition record that removes its replica. It
// cancels the deadline if the node gets a replica with the same directory name again.
func (c *Checker) noteRemoved(n int, p *partition, f *view.PartitionRegistered) {
	same := func(x removedReplica) bool { return x.node == n && x.p.name == p.name }
	switch {
	case !f.Removed && has(f.Replicas, c.id(n)):
		c.removed = slices.DeleteFunc(c.removed, same)
	case c.disk != nil && n < len(p.reps) && p.reps[n].open && c.nodes[n].dirOf[p.name] == p && !slices.ContainsFunc(c.removed, same):
		c.removed = append(c.removed, removedReplica{p: p, node: n, incarnation: c.nodes[n].incarnation, since: c.now})
	}
}

// tookRole notes that a replica became leader or follower in a partition epoch. If it was removed before that epoch, the
// broker has kept the old log for the new replica, and must not delete it any more.
func (r *replica) tookRole(partitionEpoch int32) {
	if partitionEpoch > r.dismissedEpoch {
		r.begun = max(r.begun, r.dismissed)
	}
}

// checkRemoved checks W25 for removed replicas: a broker renames their directories for deletion
// (ReplicaManager.stopPartitions, LogManager.asyncDelete). It may wait for operations on these files.
func (c *Checker) checkRemoved() {
	kept := c.removed[:0]
	for _, x := range c.removed {
		node := &c.nodes[x.node]
		if !node.up || node.incarnation != x.incarnation || node.ending || node.diskFailed {
			continue
		}
		c.r.w25.Evaluated++
		size := int64(0)
		for _, f := range c.disk.FilesIn(node.id, x.p.name) {
			size += f.Size + 1
		}
		if size != x.size || node.halted() || node.writesSlowly(c.now) {
			x.size, x.since = size, c.now
		}
		switch since := max(x.since, node.since); {
		case size == 0:
		case c.now.Sub(since) <= deletionSlack:
			kept = append(kept, x)
		default:
			c.subject = subject{node: node.id}
			c.r.w25.Fail(-1, c.now, []string{x.p.name, nodeName(node.id)}, "n%d still has its log of %s, although it has known at least since %v that it is no longer a replica",
				node.id, x.p.name, since)
		}
	}
	c.removed = kept
}
